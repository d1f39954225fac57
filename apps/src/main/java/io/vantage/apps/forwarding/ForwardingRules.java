package io.vantage.apps.forwarding;

import com.google.common.collect.Sets;
import io.vantage.apps.forwarding.plan.ForwardingPlan;
import io.vantage.apps.forwarding.plan.SwitchSetup;
import io.vantage.apps.forwarding.plan.Transition;
import io.vantage.apps.forwarding.protection.DetourRules;
import io.vantage.apps.support.RuleDemand;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.Link;
import io.vantage.model.SwitchInfo;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.Egress;
import io.vantage.network.ProtectedPorts;
import io.vantage.network.topology.HostKey;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.DesiredRules;
import io.vantage.northbound.OwnRules;
import io.vantage.northbound.RuleSteps;
import io.vantage.northbound.Step;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * Turns a {@link Transition} into flow rules and groups.
 *
 * @param isNeeded tests whether a packet has just missed a rule that is installed only on demand
 */
record ForwardingRules(
    OwnRules stored,
    Transition transition,
    OtherApps others,
    RuleDemand demand,
    BiPredicate<DatapathId, HostKey> isNeeded)
    implements RuleSteps {

  @Override
  public Step<DesiredRules> forSwitch(SwitchInfo sw) {
    Step<SwitchSetup> setup = transition.setUp(sw);
    Step<Boolean> dropsStrayTags = transition.dropsStrayTags(sw);
    return new Step<>(
        DesiredRules.union(
            List.of(
                dropsStrayTags.value() ? commonToDetours(sw) : DesiredRules.NOTHING,
                detours(sw, setup.value()),
                tables(sw, setup.value()))),
        Sets.union(setup.waits(), dropsStrayTags.waits()));
  }

  private DesiredRules commonToDetours(SwitchInfo sw) {
    ForwardingPlan plan = transition.plan;
    List<Link> cables =
        plan.topology.linksFrom(sw.id()).stream()
            .filter(plan.snapshot.detours().cables::contains)
            .toList();
    return DetourRules.common(sw.id(), cables, stored.owner());
  }

  private DesiredRules detours(SwitchInfo sw, SwitchSetup setup) {
    ForwardingPlan plan = transition.plan;
    return new DesiredRules(
        plan.hasDetours(sw) ? plan.snapshot.detours().rulesOn(sw.id()) : List.of(),
        List.of(),
        setup.groups().stream().map(each -> DetourRules.group(each, stored.owner())).toList());
  }

  private DesiredRules tables(SwitchInfo sw, SwitchSetup setup) {
    if (setup.roles().isEmpty()) {
      return DesiredRules.NOTHING;
    }
    ForwardingPlan plan = transition.plan;
    List<FloodPort> ports =
        plan.topology.portsOf(sw.id()).stream()
            .filter(port -> setup.roles().containsKey(port.number()))
            .map(port -> new FloodPort(port, setup.roles().get(port.number())))
            .toList();
    Set<Integer> withEgress = Egress.of(stored.view(), sw.id()).ports();
    List<FlowRule> rules =
        new ArrayList<>(
            FloodRules.of(
                sw,
                ports,
                outputsOf(sw),
                port -> others.segments().all().isEmpty() || withEgress.contains(port)));
    rules.addAll(new SourceRules(sw).common(plan, others.virtualAddresses().all()));
    if (setup.floodsUnknownHosts()) {
      rules.addAll(FloodRules.forUnknownReceivers(sw, ports));
    }
    if (plan.snapshot.multipath() && plan.graph.hasLoops && sw.hasOvsExtensions()) {
      rules.add(DestinationRules.fragmentsToController(sw));
    }
    return DesiredRules.of(rules);
  }

  private IntFunction<Action> outputsOf(SwitchInfo sw) {
    return port ->
        transition.usesGroup(sw, new ConnectPoint(sw.id(), port))
            ? ProtectedPorts.output(port)
            : new Action.Output(port);
  }

  @Override
  public Step<List<FlowRule>> forHost(SwitchInfo sw, HostKey key) {
    Topology topology = transition.plan.topology;
    FlowKey ruleKey = ForwardingLayout.ruleTo(sw, key).build().key();
    Optional<Host> host =
        topology
            .hostSeenFrom(sw.id(), key)
            .filter(known -> demand.wants(ruleKey, known, isNeeded.test(sw.id(), key), stored));
    int timeout = host.map(known -> demand.timeoutSeconds(sw.id(), known)).orElse(0);
    boolean awaitsGuard = host.filter(known -> others.awaitsGuard(sw.id(), known)).isPresent();
    Step<Optional<List<Integer>>> route = transition.route(sw, key, host);
    List<FlowRule> rules = new ArrayList<>();
    // On demand, these go when the route expires. So they must not be there without it.
    host.filter(any -> timeout == 0 || route.value().isPresent())
        .ifPresent(known -> rules.addAll(new SourceRules(sw).of(known, topology)));
    route
        .value()
        .map(ports -> DestinationRules.of(sw, key, awaitsGuard ? List.of() : ports, outputsOf(sw)))
        .ifPresent(rule -> rules.add(rule.idleTimeoutSeconds(timeout).build()));
    return new Step<>(rules, awaitsGuard ? Set.of() : route.waits());
  }

  @Override
  public Collection<HostKey> hostsOn(SwitchInfo sw) {
    Stream<HostKey> withRules =
        stored
            .on(sw.id(), rule -> rule.hasTimeout() || !demand.isTooLarge())
            .flatMap(rule -> ForwardingLayout.destinationOf(rule).stream());
    List<Host> known = demand.isTooLarge() ? List.of() : transition.plan.topology.hosts();
    return Stream.concat(known.stream().map(HostKey::of), withRules).toList();
  }

  @Override
  public boolean mayHaveHosts(DatapathId dpid) {
    return demand.mayHaveHosts(dpid);
  }
}
