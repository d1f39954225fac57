package io.vantage.kit;

import io.vantage.model.DatapathId;
import io.vantage.model.rule.FailureCause;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.GroupEntry;
import io.vantage.model.rule.MeterEntry;
import io.vantage.network.Egress;
import io.vantage.network.Network;
import io.vantage.network.NetworkCommand.Report;
import io.vantage.network.NetworkCommand.ReportFlows;
import io.vantage.network.NetworkCommand.ReportGroups;
import io.vantage.network.NetworkCommand.ReportMeters;
import io.vantage.network.NetworkEvent;
import io.vantage.northbound.DesiredRules;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Gives switches the rules and groups that are desired, and reports what they say to that. Follows
 * events as its {@link Fabric} does.
 */
final class Programming {
  private final Network network;
  private final Function<DatapathId, FakeSwitch> switches;
  private final Set<DatapathId> refusing = new HashSet<>();
  private final Map<DatapathId, Egress> egresses = new HashMap<>();
  private boolean confirming = true;
  private final Map<DatapathId, Integer> capacities = new HashMap<>();
  private long changesLeft = Long.MAX_VALUE;

  /** The changes that each stalled switch has yet to get. */
  private final Map<DatapathId, List<Runnable>> stalled = new HashMap<>();

  Runnable afterEachRule = () -> {};

  Programming(Network network, Function<DatapathId, FakeSwitch> switches) {
    this.network = network;
    this.switches = switches;
  }

  /** Switches answer from here on, or do not. */
  void confirm(boolean answering) {
    confirming = answering;
  }

  /** A switch refuses rules, or takes them again. */
  void refuse(DatapathId dpid, boolean refuses) {
    if (refuses) {
      refusing.add(dpid);
    } else {
      refusing.remove(dpid);
      // A real master sends a rule again that has failed for lack of room.
      for (FlowEntry entry :
          network.view().flows(dpid, each -> each.cause() == FailureCause.REJECTED_TEMPORARILY)) {
        follow(
            new NetworkEvent.FlowChanged(
                NetworkEvent.Change.PUT,
                new FlowEntry(
                    entry.rule(), FlowState.PENDING_ADD, FailureCause.NONE, "", entry.revision())));
      }
    }
  }

  void stopAfter(int changes) {
    changesLeft = changes;
  }

  boolean isConnected() {
    return changesLeft > 0;
  }

  void stall(DatapathId dpid) {
    stalled.putIfAbsent(dpid, new ArrayList<>());
  }

  void resume(DatapathId dpid) {
    Optional.ofNullable(stalled.remove(dpid)).ifPresent(changes -> changes.forEach(Runnable::run));
  }

  /** Returns whether the switch is stalled, and keeps the change for later if it is. */
  private boolean defers(DatapathId dpid, Runnable change) {
    return stalled.containsKey(dpid) && stalled.get(dpid).add(change);
  }

  void limit(DatapathId dpid, int rules) {
    capacities.put(dpid, rules);
  }

  private boolean isFull(FakeSwitch sw, FlowRule rule) {
    return capacities.containsKey(sw.dpid())
        && sw.rules().stream().filter(other -> !other.key().equals(rule.key())).count()
            >= capacities.get(sw.dpid());
  }

  /** Rewrites rules and groups for another egress. */
  void followEgress(DatapathId id) {
    if (!isConnected()) {
      return;
    }
    Egress before = egress(id);
    Egress now = Egress.of(network.view(), id);
    egresses.put(id, now);
    FakeSwitch sw = switches.apply(id);
    List<FlowRule> rules = new ArrayList<>(sw.tableMissRules());
    rules.removeIf(rule -> network.view().flow(rule.key()).isPresent());
    DesiredRules.rulesOn(network.view(), id).forEach(rules::add);
    for (FlowRule rule : rules) {
      if (!now.apply(rule).equals(before.apply(rule))) {
        sw.program(now.apply(rule), true);
        afterEachRule.run();
      }
    }
    // A group can go only when no other one refers to it any more.
    network.view().groups(id).stream()
        .sorted(Comparator.comparing(entry -> entry.state() == FlowState.PENDING_REMOVE))
        .forEach(entry ->
            sw.program(now.apply(entry.group()), entry.state() != FlowState.PENDING_REMOVE));
  }

  private Egress egress(DatapathId id) {
    return egresses.getOrDefault(id, Egress.NONE);
  }

  void follow(NetworkEvent.MeterChanged changed) {
    MeterEntry entry = changed.entry();
    boolean wanted =
        changed.change() == NetworkEvent.Change.PUT && entry.state() != FlowState.PENDING_REMOVE;
    switches.apply(entry.meter().dpid()).program(entry.meter(), wanted);
    if (confirming && changed.change() == NetworkEvent.Change.PUT) {
      report(entry.meter().id(), entry.revision(), entry.state(), Optional.empty())
          .ifPresent(each -> network.submit(new ReportMeters(entry.meter().dpid(), List.of(each))));
    }
  }

  void follow(NetworkEvent.FlowChanged flow) {
    if (!isConnected() || defers(flow.entry().rule().dpid(), () -> follow(flow))) {
      return;
    }
    FlowEntry entry = flow.entry();
    FlowRule rule = entry.rule();
    FakeSwitch sw = switches.apply(rule.dpid());
    Optional<String> refusal =
        refusing.contains(rule.dpid()) || isFull(sw, rule)
            ? Optional.of("table full")
            : sw.refusal(rule);
    boolean put = flow.change() == NetworkEvent.Change.PUT;
    if (!put || entry.state() != FlowState.ADDED) {
      boolean wanted = put && entry.state() == FlowState.PENDING_ADD && refusal.isEmpty();
      sw.program(egress(rule.dpid()).apply(rule), wanted);
      changesLeft--;
      afterEachRule.run();
    }
    if (confirming && put) {
      report(rule.key(), entry.revision(), entry.state(), refusal)
          .ifPresent(each -> network.submit(new ReportFlows(rule.dpid(), List.of(each))));
    }
  }

  /** A rule has ended on its switch: nobody desires it any more. */
  void expired(FlowRule rule) {
    network
        .view()
        .flow(rule.key())
        .filter(entry -> entry.rule().equals(rule))
        .ifPresent(entry -> {
          var gone = Report.removed(rule.key(), entry.revision());
          network.submit(new ReportFlows(rule.dpid(), List.of(gone)));
        });
  }

  void follow(NetworkEvent.GroupChanged changed) {
    GroupEntry entry = changed.entry();
    Group group = entry.group();
    if (!isConnected() || defers(group.dpid(), () -> follow(changed))) {
      return;
    }
    changesLeft--;
    boolean wanted =
        changed.change() == NetworkEvent.Change.PUT && entry.state() != FlowState.PENDING_REMOVE;
    switches.apply(group.dpid()).program(egress(group.dpid()).apply(group), wanted);
    if (confirming && changed.change() == NetworkEvent.Change.PUT) {
      report(group.id(), entry.revision(), entry.state(), Optional.empty())
          .ifPresent(each -> network.submit(new ReportGroups(group.dpid(), List.of(each))));
    }
  }

  /** What a switch says of something that is desired; nothing if it has said it already. */
  private static <K> Optional<Report<K>> report(
      K key, long revision, FlowState state, Optional<String> refusal) {
    return switch (state) {
      case PENDING_ADD ->
          Optional.of(
              refusal
                  .map(reason ->
                      Report.failed(
                          key,
                          revision,
                          reason.equals("table full")
                              ? FailureCause.REJECTED_TEMPORARILY
                              : FailureCause.REJECTED,
                          reason))
                  .orElseGet(() -> Report.added(key, revision)));
      case PENDING_REMOVE -> Optional.of(Report.removed(key, revision));
      case ADDED, FAILED -> Optional.empty();
    };
  }
}
