package io.vantage.apps.forwarding.plan;

import static io.vantage.apps.forwarding.plan.SmallNetwork.Knowledge.BOTH_PORTS_DOWN;
import static io.vantage.apps.forwarding.plan.SmallNetwork.Knowledge.ONE_PORT_DOWN;
import static io.vantage.apps.forwarding.plan.SmallNetwork.Knowledge.ONE_WAY;
import static io.vantage.apps.forwarding.plan.SmallNetwork.Knowledge.SILENT;
import static io.vantage.apps.forwarding.plan.SmallNetwork.Knowledge.WORKING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import io.vantage.apps.facts.Detour;
import io.vantage.apps.forwarding.plan.SmallNetwork.Knowledge;
import io.vantage.apps.forwarding.plan.Switches.Progress;
import io.vantage.apps.forwarding.plan.Switches.Rules;
import io.vantage.apps.forwarding.protection.Cables;
import io.vantage.apps.forwarding.protection.Detours;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.model.SwitchInfo;
import io.vantage.network.topology.HostKey;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.Step;
import io.vantage.path.SpanningTree;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Lets each link of each small network fail and return, and visits every state that the switches
 * can pass through: their masters decide, commit and get confirmations in any order. No state may
 * loop or double a frame.
 *
 * <p>No delay is relied on, with one exception: the news about the link changes only while no
 * commit is on its way. That is what {@link Transition#FORWARD_DELAY} is for.
 *
 * <p>Networks that differ only in the numbers of their switches are tried once, because the numbers
 * only break ties. {@code -DallNumberings} tries them all. {@code -DfiveSwitches} tries networks of
 * five switches, which takes minutes, or about an hour with all numberings.
 */
class TransitionTest {
  @Test
  void shouldNeverLoopOrDoubleAFrameWithThreeSwitches() {
    shouldNeverLoopOrDoubleAFrame(/* switches= */ 3, /* maxDoubledLinks= */ 1);
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("sizes")
  void shouldNeverLoopOrDoubleAFrame(int switches, int maxDoubledLinks) {
    SmallNetwork.all(switches, maxDoubledLinks)
        .filter(network -> Boolean.getBoolean("allNumberings") || network.standsForItsShape())
        .forEach(TransitionTest::tryEachLink);
  }

  private static List<Arguments> sizes() {
    return Boolean.getBoolean("fiveSwitches")
        ? List.of(arguments(5, 0))
        : List.of(arguments(2, 1), arguments(3, 3), arguments(4, 1));
  }

  private static void tryEachLink(SmallNetwork network) {
    Set<Detour> detours = network.detours();
    for (Link cable : network.cables()) {
      boolean hasDetour = detours.stream().anyMatch(each -> each.link().equals(cable));
      for (boolean protection : hasDetour ? List.of(true, false) : List.of(true)) {
        Change change = new Change(network, cable, detours, protection);
        Switches start = change.converge(Switches.withoutRules(network));
        for (Switches failed : change.explore(start, List.of(ONE_PORT_DOWN, BOTH_PORTS_DOWN))) {
          if (protection && hasDetour) {
            assertThat(roles(failed))
                .as("%s leaves the tree alone", change)
                .isEqualTo(roles(start));
          }
          change.explore(failed, List.of(SILENT, ONE_WAY, WORKING));
        }
        change.explore(start, List.of(ONE_WAY, SILENT));
      }
    }
  }

  private static List<Map<Integer, PortRole>> roles(Switches switches) {
    return Lists.transform(switches.all(), sw -> sw.confirmed().setup().roles());
  }

  /** The changes of one cable. */
  private static final class Change {
    private final SmallNetwork network;
    private final Link cable;
    private final Set<Detour> published;
    private final boolean protection;
    private final Map<Knowledge, Detours> detours = new EnumMap<>(Knowledge.class);
    private final Map<List<Object>, ForwardingPlan> plans = new HashMap<>();

    private final Map<State, List<Rules>> decisions = new HashMap<>();

    /** A state of the switches, and what the controller knows. */
    private record State(Switches switches, Knowledge knowledge) {}

    Change(SmallNetwork network, Link cable, Set<Detour> published, boolean protection) {
      this.published = published;
      this.network = network;
      this.cable = cable;
      this.protection = protection;
    }

    /**
     * All delays are over. So a bypassed link leaves the tree as soon as one of its ports is up.
     */
    private Transition transition(Switches switches, Knowledge knowledge) {
      Detours known =
          detours.computeIfAbsent(
              knowledge,
              first ->
                  new Detours(published, new Cables(network.topology(cable, knowledge), Set.of())));
      Topology topology = known.cables.topology();
      SpanningTree.InUse inUse = Snapshot.inUse(topology, known, switches, any -> true);
      ForwardingPlan plan =
          plans.computeIfAbsent(
              List.of(knowledge, inUse),
              first ->
                  new ForwardingPlan(
                      new Snapshot(
                          topology,
                          Set.of(),
                          Map.of(),
                          known,
                          inUse,
                          true,
                          protection,
                          true,
                          Set.of())));
      ChangeTimes times = ChangeTimes.longBefore(0);
      return new Transition(
          plan,
          switches,
          port -> true,
          knowledge == ONE_PORT_DOWN ? times : times.after(plan, plan, switches, times.treeNanos()),
          0);
    }

    /**
     * The groups of the other cables are left out, because they only pass frames to their ports.
     */
    private Step<Rules> decide(Transition transition, SwitchInfo sw) {
      Step<SwitchSetup> step = transition.setUp(sw);
      Step<Optional<List<Integer>>> route =
          transition.route(sw, HostKey.of(network.host()), Optional.of(network.host()));
      int port = cable.from().port();
      SwitchSetup setup =
          new SwitchSetup(
              step.value().roles(),
              step.value().groups().stream().filter(group -> group.port().port() == port).toList(),
              step.value().floodsUnknownHosts());
      boolean usesGroup =
          transition.usesGroup(sw, new ConnectPoint(sw.id(), port))
              && (setup.roles().get(port) == PortRole.TREE
                  || route.value().equals(Optional.of(List.of(port))));
      return new Step<>(
          Rules.of(setup, route.value(), usesGroup), Sets.union(step.waits(), route.waits()));
    }

    /** Lets the switches take their steps in turn. */
    Switches converge(Switches start) {
      Switches switches = start;
      for (SwitchInfo sw : transition(start, WORKING).plan.topology.switches().values()) {
        switches =
            switches.with(sw.id(), new Progress(decide(transition(switches, WORKING), sw).value()));
      }
      return switches.equals(start) ? start : converge(switches);
    }

    /** Checks all states on the way, and returns those in which the switches come to rest. */
    List<Switches> explore(Switches start, List<Knowledge> news) {
      List<Switches> atRest = new ArrayList<>();
      Set<State> seen = new HashSet<>();
      Deque<State> open = new ArrayDeque<>(List.of(new State(start, news.get(0))));
      while (!open.isEmpty()) {
        State state = open.pop();
        List<Rules> decided =
            decisions.computeIfAbsent(
                new State(state.switches.visible(), state.knowledge), this::checkAndDecide);
        List<State> next = new ArrayList<>();
        for (int i = 0; i < network.size(); i++) {
          DatapathId dpid = new DatapathId(i + 1);
          advance(state.switches.of(dpid), decided.get(i))
              .ifPresent(progress ->
                  next.add(new State(state.switches.with(dpid, progress), state.knowledge)));
        }
        int later = news.indexOf(state.knowledge) + 1;
        if (later < news.size()
            && state.switches.all().stream().noneMatch(Progress::isCommitting)) {
          next.add(new State(state.switches, news.get(later)));
        }
        if (next.isEmpty()) {
          assertFinal(state.switches, transition(state.switches, state.knowledge));
          atRest.add(state.switches);
        }
        next.stream().filter(seen::add).forEach(open::push);
      }
      assertThat(atRest).as("%s comes to rest", this).isNotEmpty();
      return atRest;
    }

    private List<Rules> checkAndDecide(State state) {
      Transition transition = transition(state.switches, state.knowledge);
      assertSafe(state.switches, transition);
      return transition.plan.topology.switches().values().stream()
          .map(sw ->
              state.switches.of(sw.id()).isConfirming()
                  ? Rules.NONE
                  : decide(transition, sw).value())
          .toList();
    }

    /** A switch gets its next change only after it has confirmed the previous one. */
    private static Optional<Progress> advance(Progress sw, Rules decision) {
      if (sw.isCommitting()) {
        return Optional.of(new Progress(sw.confirmed(), sw.decided(), sw.decided()));
      } else if (sw.isConfirming()) {
        return Optional.of(new Progress(sw.stored()));
      }
      return Optional.of(decision)
          .filter(rules -> !rules.equals(sw.stored()))
          .map(rules -> new Progress(sw.confirmed(), sw.stored(), rules));
    }

    private void assertSafe(Switches switches, Transition transition) {
      Map<DatapathId, SwitchInfo> all = transition.plan.topology.switches();
      for (DatapathId sender : all.keySet()) {
        ConnectPoint ingress = new ConnectPoint(sender, SmallNetwork.EDGE_PORT);
        int broadcasts = switches.broadcastCopies(ingress, network.host().location().dpid());
        int unicasts =
            switches.unicastCopies(
                ingress, dpid -> transition.portsWithoutRule(all.get(dpid), network.host()));
        if (broadcasts > 1 || unicasts > 1) {
          throw new AssertionError(
              "%s: %d broadcasts and %d unicasts from %s in %s"
                  .formatted(this, broadcasts, unicasts, sender, switches.all()));
        }
      }
    }

    private void assertFinal(Switches switches, Transition transition) {
      ForwardingPlan plan = transition.plan;
      DatapathId receiver = network.host().location().dpid();
      for (SwitchInfo sw : plan.topology.switches().values()) {
        assertThat(decide(transition, sw).waits())
            .as("%s: switch %s in %s", this, sw.id(), switches.all())
            .isEmpty();
        assertThat(switches.of(sw.id()).confirmed().route().orElse(List.of()))
            .as("%s", this)
            .isEqualTo(plan.nextHops(sw, network.host()));
        if (!sw.id().equals(receiver) && plan.topology.areJoined(sw.id(), receiver)) {
          assertThat(
                  switches.broadcastCopies(
                      new ConnectPoint(sw.id(), SmallNetwork.EDGE_PORT), receiver))
              .as("%s", this)
              .isOne();
        }
      }
    }

    @Override
    public String toString() {
      return "the link %s in %s, %s protection"
          .formatted(cable, network, protection ? "with" : "without");
    }
  }
}
