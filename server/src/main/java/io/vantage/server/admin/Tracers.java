package io.vantage.server.admin;

import static java.util.stream.Collectors.toSet;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import com.google.common.util.concurrent.Uninterruptibles;
import io.vantage.apps.policy.RuleList;
import io.vantage.apps.segments.Segments;
import io.vantage.apps.verification.PacketTracer;
import io.vantage.apps.verification.Trace;
import io.vantage.model.DatapathId;
import io.vantage.model.counters.Counters;
import io.vantage.model.counters.FlowCounters;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.GatewayMode;
import io.vantage.northbound.DesiredRules;
import io.vantage.server.api.ApiException;
import io.vantage.server.apps.AppControl;
import io.vantage.server.apps.BuiltInApps;
import io.vantage.server.apps.supervisor.DesiredApp;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Creates the packet tracers for traces and for tests of policies. */
public record Tracers(ReplicatedState state, AppControl apps, RulesOnSwitches onSwitches) {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final Duration ROLLOUT_TIMEOUT = Duration.ofSeconds(8);
  private static final int MANY_RULES = 2_000;

  /**
   * Returns a tracer for the desired rules. Under an external controller, those are the rules on
   * the switches.
   */
  public PacketTracer ofDesiredRules() {
    return GatewayMode.isOn(state.view())
        ? ofRulesOnSwitches(/* fresh= */ true)
        : PacketTracer.ofDesiredRules(state.view(), anAppForwards())
            .withCrashed(apps.droppingPackets());
  }

  /**
   * Returns a tracer for the rules on the switches. For a switch with many rules, it uses the last
   * reading unless {@code fresh} is set.
   */
  public PacketTracer ofRulesOnSwitches(boolean fresh) {
    Predicate<DatapathId> isSmall = dpid -> state.view().flowCount(dpid) < MANY_RULES;
    ReadAhead<List<FlowCounters>> rules =
        new ReadAhead<>(
            Sets.filter(state.topology().connected(), isSmall::test),
            batch ->
                Maps.transformValues(
                    onSwitches.read(batch, /* wantsFresh= */ true).bySwitch(), Counters::items),
            dpid -> onSwitches.read(Set.of(dpid), fresh || isSmall.test(dpid)).on(dpid).toList());
    return PacketTracer.ofSwitches(
            state.view(),
            anAppForwards(),
            dpid ->
                rules.of(dpid).stream()
                    .filter(FlowCounters::isFullyDecoded)
                    .map(flow ->
                        flow.rule().toBuilder()
                            .owner(apps.local.asAdded(flow.rule()).owner())
                            .build()))
        .withCrashed(apps.droppingPackets());
  }

  /** Returns whether a running app may forward the packets that match no rule. */
  private boolean anAppForwards() {
    return !remoteForwarders().isEmpty()
        || apps.list().entrySet().stream()
            .filter(app -> app.getValue().run())
            .anyMatch(app ->
                !app.getValue().isBuiltIn()
                    || BuiltInApps.create(app.getKey()).isFallbackPacketHandler());
  }

  /** Returns the remote apps that receive packets. A trace cannot follow what they do. */
  public List<String> remoteForwarders() {
    return GatewayMode.isOn(state.view()) ? List.of("gateway") : apps.remote.takingPackets();
  }

  /** Returns the running apps whose code a trace does not know. */
  List<String> foreignApps() {
    return Stream.concat(
            remoteForwarders().stream(),
            Maps.filterValues(apps.list(), app -> app.run() && !app.isBuiltIn()).keySet().stream()
                .filter(app -> !apps.strategies().contains(app)))
        .toList();
  }

  boolean isStopped(String app) {
    DesiredApp desired = apps.list().get(app);
    return desired != null && !desired.run();
  }

  /** Returns why a packet is lost, with advice if the firewall drops a reply. */
  String causeOf(Trace lost, boolean isReply) {
    boolean isDenied =
        Streams.findLast(lost.steps().stream())
            .map(Trace.Step::rule)
            .filter(rule -> rule.drops() && RuleList.isPolicyRule(rule))
            .isPresent();
    return lost.reason()
        + (isReply && isDenied ? " (put 'allow reply' first to let replies pass)" : "");
  }

  /**
   * Returns a tracer for the policies. If segments are being changed, it first waits until that
   * change is complete.
   */
  public PacketTracer ofPolicies() {
    long deadline = System.nanoTime() + ROLLOUT_TIMEOUT.toNanos();
    while (Segments.isChanging(state.view()) && apps.list().get(Segments.NAME).run()) {
      if (System.nanoTime() - deadline >= 0) {
        throw ApiException.timeout(
            "the switches have not confirmed a change of segments yet. Try again");
      }
      Uninterruptibles.sleepUninterruptibly(POLL_INTERVAL);
    }
    return PacketTracer.ofDesiredRules(state.view(), /* hasForwardingApp= */ true)
        .withCrashed(apps.droppingPackets());
  }

  /** Returns a warning for each stopped app whose rules are still in force. */
  public List<String> stoppedAppWarnings() {
    Set<String> owners =
        state.topology().switches().keySet().stream()
            .flatMap(dpid -> DesiredRules.rulesOn(state.view(), dpid))
            .filter(rule -> !rule.hasTimeout())
            .map(FlowRule::owner)
            .collect(toSet());
    return Maps.filterValues(apps.list(), app -> !app.run()).keySet().stream()
        .filter(owners::contains)
        .map(
            app -> "app " + app + " is stopped. The rules that it has left apply, not its settings")
        .toList();
  }
}
