package io.vantage.openflow.role;

import com.google.common.collect.Lists;
import io.vantage.concurrent.Async;
import io.vantage.concurrent.Backoff;
import io.vantage.model.DatapathId;
import io.vantage.model.Port;
import io.vantage.model.SwitchInfo;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.ClosedSwitch;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkCommand.RemoveLink;
import io.vantage.network.NetworkCommand.UpdatePorts;
import io.vantage.network.store.NetworkCommands;
import io.vantage.network.topology.Topology;
import io.vantage.openflow.flow.BaseRules;
import io.vantage.openflow.session.SwitchContext;
import io.vantage.southbound.SwitchChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports a switch, its ports and its {@link BaseRules} to the replicated state while this replica
 * is the master. Otherwise it only remembers the ports, so that it can report them when it becomes
 * the master. Confined to the switch's event loop.
 *
 * <p>It compares what it knows with the local view, and proposes the difference until both agree.
 * So the next {@link #check} corrects a lost proposal or an outdated command that marked the switch
 * as disconnected.
 */
public final class SwitchReporter {
  private static final Logger LOG = LoggerFactory.getLogger(SwitchReporter.class);

  /** The maximum number of ports in one command. A switch may have ten thousand. */
  private static final int PORTS_PER_COMMAND = 500;

  /** Maximum number of proposals in flight. */
  private static final int MAX_IN_FLIGHT = 100;

  private static final int MAX_PORT_UPDATES_IN_FLIGHT = 4;

  private final SwitchContext context;
  private final SwitchInfo sw;

  private final List<FlowRule> baseRules;
  private final Map<Integer, Port> ports = new TreeMap<>(Integer::compareUnsigned);
  private final Backoff backoff = new Backoff(Duration.ofMillis(50), Duration.ofSeconds(2));

  private boolean reportAll;
  private boolean proposalsInFlight;
  private boolean checkScheduled;

  public SwitchReporter(
      SwitchContext context, SwitchInfo sw, List<Port> ports, List<FlowRule> baseRules) {

    this.context = context;
    this.sw = sw.withConnected(true);
    this.baseRules = baseRules;
    ports.forEach(port -> this.ports.put(port.number(), port));
  }

  /** Reports the switch with all its ports. Call it when this replica becomes the master. */
  public void start() {
    reportAll = true;
    check();
  }

  /**
   * Records a new or changed port. Returns false if the port is ignored because the switch has too
   * many.
   */
  public boolean portChanged(Port port) {
    if (ports.size() >= SwitchChannel.MAX_PORTS && !ports.containsKey(port.number())) {
      return false;
    }
    if (!port.equals(ports.put(port.number(), port))) {
      checkSoon();
    }
    return true;
  }

  public void portRemoved(int number) {
    if (ports.remove(number) != null) {
      checkSoon();
    }
  }

  /**
   * Schedules one check for all port changes that arrive together, because a check scans all ports.
   */
  private void checkSoon() {
    if (!checkScheduled) {
      checkScheduled = true;
      context.run(() -> {
        checkScheduled = false;
        check();
      });
    }
  }

  /** Returns the ports as the switch last reported them. */
  public List<Port> ports() {
    return List.copyOf(ports.values());
  }

  /** Proposes the changes that the view lacks. It must also be called periodically. */
  public void check() {
    if (!context.isMaster() || proposalsInFlight) {
      return;
    }
    Topology topology = context.network().view().topology();
    List<NetworkCommand> changes = changes(topology);
    if (changes.isEmpty()) {
      return;
    }
    proposalsInFlight = true;
    reportAll = false;
    int limit = changes.get(0) instanceof UpdatePorts ? MAX_PORT_UPDATES_IN_FLIGHT : MAX_IN_FLIGHT;
    List<RemoveLink> afterwards = linksIntoDownPorts(topology);
    context.whenDone(
        commit(changes.stream().limit(limit)).thenCompose(_ -> commit(afterwards.stream())),
        applied -> {
          backoff.reset();
          proceed();
        },
        error -> {
          LOG.warn("Report of switch {} failed: {}", sw.id(), error.toString());
          reportAll = true;
          context.after(backoff.next(), this::proceed);
        });
  }

  private CompletableFuture<?> commit(Stream<? extends NetworkCommand> commands) {
    return Async.allOf(commands.map(context::commit).toList());
  }

  private void proceed() {
    proposalsInFlight = false;
    check();
  }

  /**
   * Removes the links into ports that have gone down, so that they do not return with their ports.
   * That must come after the report of the ports, because a port that is up without a link may be a
   * host's port, whose detour the apps do not trust. Until then, the topology hides these links.
   */
  private List<RemoveLink> linksIntoDownPorts(Topology topology) {
    return topology.linksTo(sw.id()).stream()
        .filter(link -> ports.containsKey(link.to().port()) && !ports.get(link.to().port()).up())
        .map(RemoveLink::new)
        .toList();
  }

  /**
   * Removes the links into deleted or replaced ports, and the hosts at replaced ones. That must
   * come first, because the old ports are unknown once the new ones are reported. The switch at the
   * other end of a link cannot do it, because it may be gone for ever.
   */
  private List<NetworkCommand> leftoversOfOldPorts(Topology topology) {
    List<NetworkCommand> removals = new ArrayList<>();
    topology.linksTo(sw.id()).stream()
        .filter(link ->
            !ports.containsKey(link.to().port()) || isReplaced(topology.ports().get(link.to())))
        .forEach(link -> removals.add(new RemoveLink(link)));
    topology.portsOf(sw.id()).stream()
        .filter(this::isReplaced)
        .flatMap(port -> topology.hostsAt(port.connectPoint()).stream())
        .forEach(host -> removals.add(new NetworkCommand.RemoveHost(host)));
    return removals;
  }

  private boolean isReplaced(Port stored) {
    return stored != null
        && !ports.getOrDefault(stored.number(), stored).mac().equals(stored.mac());
  }

  private List<NetworkCommand> changes(Topology topology) {
    DatapathId id = sw.id();
    List<NetworkCommand> changes = leftoversOfOldPorts(topology);
    if (!changes.isEmpty()) {
      return changes;
    }
    boolean known = sw.equals(topology.switches().get(id));
    boolean hasManyPorts = ports.size() > PORTS_PER_COMMAND;
    if (!known || (reportAll && !hasManyPorts)) {
      // A list of ports replaces all ports. An empty list keeps the old ports, which are then
      // updated in parts.
      changes.add(new NetworkCommand.ConnectSwitch(sw, hasManyPorts ? List.of() : ports()));
    }
    if (!known) {
      changes.addAll(NetworkCommands.removeFlows(BaseRules.obsolete(context.network().view(), sw)));
    }
    List<FlowRule> missing = BaseRules.missing(context.network().view(), baseRules);
    if (!topology.switches().containsKey(id)) {
      missing.addAll(0, ClosedSwitch.untilPoliciesArrive(context.network().view(), id));
    }
    if (!missing.isEmpty()) {
      changes.add(new NetworkCommand.AddFlows(id, missing));
    }
    if (!changes.isEmpty()) {
      return changes;
    }
    Map<Integer, Port> stored = new TreeMap<>();
    topology.portsOf(id).forEach(port -> stored.put(port.number(), port));
    List<Port> changed = new ArrayList<>(ports.values());
    changed.removeIf(port -> port.equals(stored.get(port.number())));
    stored.keySet().removeAll(ports.keySet());
    List<Integer> removed = List.copyOf(stored.keySet());
    Lists.partition(changed, PORTS_PER_COMMAND)
        .forEach(part -> changes.add(new UpdatePorts(id, part, List.of())));
    Lists.partition(removed, PORTS_PER_COMMAND)
        .forEach(part -> changes.add(new UpdatePorts(id, List.of(), part)));
    return changes;
  }
}
