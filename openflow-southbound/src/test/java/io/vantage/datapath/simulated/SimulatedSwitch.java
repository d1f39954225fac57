package io.vantage.datapath.simulated;

import io.vantage.datapath.SwitchErrors;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.SwitchDescription;
import io.vantage.model.counters.FlowCounters;
import io.vantage.model.counters.FlowRemoved;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.southbound.SwitchChannel.Role;
import io.vantage.southbound.SwitchChannel.RoleReply;
import io.vantage.southbound.SwitchError;
import io.vantage.southbound.SwitchListener;
import io.vantage.southbound.SwitchMessage;
import io.vantage.southbound.SwitchRefusedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * A switch of any OpenFlow version, that records all requests. Tests make it refuse, slow or
 * forgetful.
 */
public final class SimulatedSwitch extends PlainSwitch {
  private final OpenFlowVersion version;
  private final List<String> requests = new ArrayList<>();
  private Function<FlowRule, Optional<SwitchError>> refusal = rule -> Optional.empty();
  private UnaryOperator<FlowRule> display = rule -> rule;
  private UnaryOperator<FlowRule> adaptation = rule -> rule;
  private int maxGroups = Integer.MAX_VALUE;
  private boolean listsRulesOnly;
  private boolean listsNothing;
  private boolean hasNoSlaves;
  private Duration perMessage = Duration.ZERO;
  private CompletableFuture<Void> work = CompletableFuture.completedFuture(null);

  public SimulatedSwitch(
      ScheduledExecutorService time, long id, OpenFlowVersion version, int ports) {
    super(time, id, ports);
    this.version = version;
  }

  public OpenFlowVersion version() {
    return version;
  }

  /** Makes the switch take this long for each message that changes it, one after the other. */
  public void installSlowly(Duration each) {
    perMessage = each;
  }

  @Override
  void runAfterEarlierChanges(int changes, Runnable request) {
    if (perMessage.isZero()) {
      request.run();
      return;
    }
    CompletableFuture<Void> before = work;
    CompletableFuture<Void> done = new CompletableFuture<>();
    work = done;
    Runnable step =
        () -> {
          request.run();
          done.complete(null);
        };
    long nanos = changes * perMessage.toNanos();
    before.thenRun(() -> time.schedule(step, nanos, TimeUnit.NANOSECONDS));
  }

  /** Sets the number of tables that the switch reports when it connects. */
  public void limitTables(int number) {
    tables = number;
  }

  /** Sets the number of groups that the switch has room for. */
  public void limitGroups(int number) {
    maxGroups = number;
  }

  /** Breaks one direction of a cable: frames sent out of the port are lost. */
  public void breakOutgoing(int port) {
    cables.remove(port);
  }

  /** Makes a port drop the outgoing frames whose payload is larger than this many bytes. */
  public void setMtu(int port, int bytes) {
    mtus.put(port, bytes);
  }

  public SimulatedChannel connect(SwitchListener listener) {
    SimulatedChannel channel = new SimulatedChannel(this, listener, time);
    attach(channel);
    return channel;
  }

  @Override
  public void connect(SwitchListener listener, ScheduledExecutorService loop) {
    attach(new SimulatedChannel(this, listener, loop));
  }

  public boolean isConnectedTo(SwitchListener listener) {
    return byListener.containsKey(listener);
  }

  /** Makes the switch refuse rules. */
  public void refuse(Function<FlowRule, Optional<SwitchError>> rule) {
    refusal = rule;
  }

  /** Sets the generation ID, as if another cluster had been master before. */
  public void showGeneration(long value) {
    roles.setGeneration(value);
  }

  /** Makes the switch report rules in a different form than it received them. */
  public void display(UnaryOperator<FlowRule> form) {
    display = form;
  }

  /** Makes the switch turn rules into others that it can install, whether to add or to delete. */
  public void adapt(UnaryOperator<FlowRule> form) {
    adaptation = form;
  }

  /** Makes the switch answer who asks for the role of a slave that it is an equal. */
  public void haveNoSlaves() {
    hasNoSlaves = true;
  }

  /** Makes the switch refuse to report which groups and meters it has. */
  public void listRulesOnly() {
    listsRulesOnly = true;
  }

  @Override
  List<Integer> listed(Map<Integer, ?> resources) {
    if (listsRulesOnly) {
      throw new SwitchRefusedException(SwitchErrors.BAD_MULTIPART);
    }
    return super.listed(resources);
  }

  /** Makes the switch refuse to report which rules it has, until further notice. */
  public void listNothing(boolean now) {
    listsNothing = now;
  }

  @Override
  List<FlowCounters> statistics() {
    if (listsNothing) {
      throw new SwitchRefusedException(SwitchErrors.BAD_MULTIPART);
    }
    return datapath.rules().stream()
        .map(rule -> new FlowCounters(display.apply(rule), 7, 700, 1000))
        .toList();
  }

  /** Makes the switch one on which the policies work. Call it before the switch connects. */
  public void haveExtensions() {
    description = new SwitchDescription("", "Emulated switch", "", "", "");
  }

  public int ruleCount() {
    return datapath.ruleCount();
  }

  public long generation() {
    return roles.generation();
  }

  public Set<Integer> groups() {
    return new LinkedHashSet<>(datapath.groups().keySet());
  }

  /** Returns all requests since the last call. */
  public List<String> requests() {
    List<String> result = List.copyOf(requests);
    requests.clear();
    return result;
  }

  /** Returns the roles by connection, in the order of connecting. */
  public List<Role> roles() {
    return roles.all().stream().flatMap(each -> roles.of(each).stream()).toList();
  }

  /** Deletes all rules, like {@code ovs-ofctl del-flows}. */
  public void deleteAllFlows() {
    flows().keySet().forEach(key -> remove(key, FlowRemoved.Reason.DELETE));
  }

  /** Loses a rule without notifying any controller. */
  public void loseFlow(FlowKey key) {
    var _ = datapath.lose(key);
  }

  public void expire(FlowKey key) {
    remove(key, FlowRemoved.Reason.IDLE_TIMEOUT);
  }

  /** Removes a rule, if it is there, and claims this reason. */
  public void remove(FlowKey key, FlowRemoved.Reason reason) {
    datapath.lose(key).ifPresent(rule -> notifyRemoved(rule, reason));
  }

  public void putForeign(FlowRule rule) {
    datapath.execute(new SwitchMessage.FlowMod(SwitchMessage.FlowMod.Command.ADD, rule, true));
  }

  @Override
  RoleReply changeRole(PlainChannel from, RoleReply wanted) {
    Role role = wanted.role();
    requests.add(role + (role == Role.NO_CHANGE ? "" : " " + wanted.generation()));
    RoleReply reply = super.changeRole(from, wanted);
    return hasNoSlaves && role == Role.SLAVE
        ? super.changeRole(from, new RoleReply(Role.EQUAL, 0))
        : reply;
  }

  @Override
  Optional<SwitchError> execute(SwitchMessage message) {
    if (message instanceof SwitchMessage.FlowMod mod) {
      return change(mod);
    }
    return message instanceof SwitchMessage.GroupMod mod ? change(mod) : super.execute(message);
  }

  private Optional<SwitchError> change(SwitchMessage.FlowMod mod) {
    FlowRule rule = adaptation.apply(mod.rule().withoutOwner());
    requests.add(mod.command() + " " + rule.priority());
    if (mod.command() != SwitchMessage.FlowMod.Command.DELETE) {
      Optional<SwitchError> refused = refusal.apply(rule);
      if (refused.isPresent()) {
        return refused;
      }
    }
    return super.execute(new SwitchMessage.FlowMod(mod.command(), rule, mod.notifyRemoval()));
  }

  private Optional<SwitchError> change(SwitchMessage.GroupMod mod) {
    requests.add("group " + mod.command() + " " + mod.group().id());
    boolean isFull =
        mod.command() == SwitchMessage.Command.ADD
            && groups().size() == maxGroups
            && !groups().contains(mod.group().id());
    return isFull ? Optional.of(SwitchErrors.OUT_OF_GROUPS) : super.execute(mod);
  }
}
