package io.vantage.apps.intent;

import static io.vantage.apps.intent.Samples.PACKET;
import static io.vantage.apps.intent.Samples.compile;
import static io.vantage.apps.intent.Samples.hostAt;
import static io.vantage.apps.intent.Samples.hostToHost;
import static io.vantage.apps.intent.Samples.installed;
import static io.vantage.apps.intent.Samples.multiPoint;
import static io.vantage.apps.intent.Samples.packet;
import static io.vantage.apps.intent.Samples.pointToPoint;
import static io.vantage.apps.intent.Samples.protectedFrom;
import static io.vantage.path.TestConstraints.avoiding;
import static io.vantage.path.TopologyBuilder.host;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.apps.intent.Compilation.Installable;
import io.vantage.apps.intent.IntentStatus.Route;
import io.vantage.apps.intent.RuleWalk.Outcome;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.DesiredRules;
import io.vantage.northbound.RuleChanges;
import io.vantage.path.Constraints;
import io.vantage.path.TopologyBuilder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;

class ChangePlanTest {
  private static final int SWITCHES = 9;
  private static final int CABLES = 24;
  private static final int SEEDS = 150;

  /** Constraints that make for another path now and then. */
  private static Constraints some(Random random, Topology topology) {
    Constraints constraints = Constraints.NONE;
    for (int i = random.nextInt(6); i > 0; i--) {
      List<Link> links = List.copyOf(topology.links());
      constraints = avoiding(constraints, links.get(random.nextInt(links.size())));
    }
    return random.nextInt(3) == 0
        ? avoiding(constraints, new DatapathId(2 + random.nextInt(SWITCHES - 2)))
        : constraints;
  }

  /** Goes from one to the other in single steps, shuffled within a stage; checks after each. */
  private static void walk(
      RuleWalk walk, Installable before, Installable after, Random random, Runnable check) {
    walk.install(before);
    check.run();
    for (RuleChanges stage : ChangePlan.between(before.desired(), after)) {
      List<Runnable> steps = walk.steps(stage);
      assertThat(steps).isNotEmpty();
      Collections.shuffle(steps, random);
      for (Runnable step : steps) {
        step.run();
        check.run();
      }
    }
    assertThat(walk.rules()).isEqualTo(Set.copyOf(after.rules()));
    assertThat(walk.groups()).isEqualTo(Set.copyOf(after.groups()));
  }

  /** Goes from one drawn intent to the next if both can be met. */
  private static void walk(
      Topology topology, Random random, Supplier<Intent> intents, Consumer<RuleWalk> check) {
    Compilation before = compile(intents.get(), topology);
    Compilation after = compile(intents.get(), topology);
    if (before instanceof Installable from && after instanceof Installable to) {
      RuleWalk walk = new RuleWalk(topology);
      walk(walk, from, to, random, () -> check.accept(walk));
    }
  }

  @RepeatedTest(SEEDS)
  void shouldLoseNoPacketWhileAPathChanges(RepetitionInfo repetition) {
    Random random = new Random(repetition.getCurrentRepetition());
    Topology topology = TopologyBuilder.random(random, SWITCHES, CABLES).build();
    walk(
        topology,
        random,
        () ->
            random.nextBoolean()
                ? protectedFrom(1, SWITCHES, some(random, topology))
                : pointToPoint(1, SWITCHES, some(random, topology)),
        walk ->
            assertThat(walk.send(host(1), PACKET))
                .as("seed %d", repetition.getCurrentRepetition())
                .isEqualTo(Outcome.leftBy(host(SWITCHES))));
  }

  @RepeatedTest(SEEDS)
  void shouldStayProtectedWhileAPathChanges(RepetitionInfo repetition) {
    Random random = new Random(repetition.getCurrentRepetition());
    Topology topology = TopologyBuilder.random(random, SWITCHES, CABLES).build();
    Compilation before = compile(protectedFrom(1, SWITCHES, some(random, topology)), topology);
    Compilation after = compile(protectedFrom(1, SWITCHES, some(random, topology)), topology);
    if (before instanceof Installable from
        && after instanceof Installable to
        && !from.groups().isEmpty()
        && !to.groups().isEmpty()) {
      RuleWalk walk = new RuleWalk(topology);
      walk(
          walk,
          from,
          to,
          random,
          () -> {
            for (Route route : List.of(from.routes().get(0), to.routes().get(0))) {
              walk.mend().cut(route.path().links().get(0));
              assertThat(walk.send(host(1), PACKET))
                  .as("seed %d", repetition.getCurrentRepetition())
                  .isEqualTo(Outcome.leftBy(host(SWITCHES)));
            }
          });
    }
  }

  @RepeatedTest(SEEDS)
  void shouldLoseNoPacketOfEitherHostWhileTheirPathsChange(RepetitionInfo repetition) {
    Random random = new Random(repetition.getCurrentRepetition());
    TopologyBuilder builder = TopologyBuilder.random(random, SWITCHES, CABLES);
    builder.put(hostAt(1, host(1))).put(hostAt(2, host(SWITCHES)));
    Topology topology = builder.build();
    walk(
        topology,
        random,
        () -> hostToHost(1, 2, some(random, topology), random.nextBoolean()),
        walk -> {
          assertThat(walk.send(host(1), packet(1, 2))).isEqualTo(Outcome.leftBy(host(SWITCHES)));
          assertThat(walk.send(host(SWITCHES), packet(2, 1))).isEqualTo(Outcome.leftBy(host(1)));
        });
  }

  @RepeatedTest(SEEDS)
  void shouldLoseNoPacketFromManyToOneWhilePathsChange(RepetitionInfo repetition) {
    Random random = new Random(repetition.getCurrentRepetition());
    Topology topology = TopologyBuilder.random(random, SWITCHES, 2 * CABLES).build();
    Set<ConnectPoint> sources = Set.of(host(2), host(3), host(4), host(5));
    walk(
        topology,
        random,
        () -> multiPoint(sources, Set.of(host(1)), some(random, topology)),
        walk ->
            assertThat(sources)
                .allSatisfy(source ->
                    assertThat(walk.send(source, PACKET)).isEqualTo(Outcome.leftBy(host(1)))));
  }

  /**
   * Two trees can hold one cable with different ports behind it: then an egress may miss a packet,
   * or get it twice, while rules change. Otherwise none does; and no packet ever circles or leaves
   * by another port.
   */
  @RepeatedTest(SEEDS)
  void shouldNeverCircleWhileATreeChanges(RepetitionInfo repetition) {
    Random random = new Random(repetition.getCurrentRepetition());
    Topology topology = TopologyBuilder.random(random, SWITCHES, 2 * CABLES).build();
    Set<ConnectPoint> leaves = new TreeSet<>(Set.of(host(2), host(3), host(4), host(5)));
    Compilation before =
        compile(multiPoint(Set.of(host(1)), leaves, some(random, topology)), topology);
    Compilation after =
        compile(multiPoint(Set.of(host(1)), leaves, some(random, topology)), topology);
    if (before instanceof Installable from && after instanceof Installable to) {
      boolean entryOnly = changesOnlyItsEntry(from, to);
      RuleWalk walk = new RuleWalk(topology);
      walk(
          walk,
          from,
          to,
          random,
          () -> {
            Outcome outcome = walk.send(host(1), PACKET);
            assertThat(leaves).containsAll(outcome.exits());
            assertThat(outcome.misses()).isEmpty();
            if (entryOnly) {
              assertThat(outcome).isEqualTo(Outcome.leftBy(leaves));
            }
          });
      assertThat(walk.send(host(1), PACKET)).isEqualTo(Outcome.leftBy(leaves));
    }
  }

  @Test
  void shouldHaveCasesOfEachKindAmongItsSeeds() {
    int inTheMiddle = 0;
    int ofGroups = 0;
    for (int seed = 1; seed <= SEEDS; seed++) {
      Random random = new Random(seed);
      Topology topology = TopologyBuilder.random(random, SWITCHES, CABLES).build();
      Compilation before = compile(protectedFrom(1, SWITCHES, some(random, topology)), topology);
      Compilation after = compile(protectedFrom(1, SWITCHES, some(random, topology)), topology);
      if (before instanceof Installable from && after instanceof Installable to) {
        inTheMiddle += changesOnlyItsEntry(from, to) ? 0 : 1;
        boolean bothHaveGroups = !from.groups().isEmpty() && !to.groups().isEmpty();
        ofGroups += bothHaveGroups && !from.groups().equals(to.groups()) ? 1 : 0;
      }
    }

    assertThat(inTheMiddle).as("rules changed in place on the way").isGreaterThan(SEEDS / 10);
    assertThat(ofGroups).as("groups changed in place").isGreaterThan(SEEDS / 10);
  }

  private static boolean changesOnlyItsEntry(Installable from, Installable to) {
    Set<Object> keys = new HashSet<>();
    from.rules().forEach(rule -> keys.add(rule.key()));
    return to.rules().stream()
        .filter(rule -> keys.contains(rule.key()) && !from.rules().contains(rule))
        .allMatch(rule -> rule.dpid().value() == 1);
  }

  @Test
  void shouldInstallTheIngressLastAndRemoveAllAtTheEnd() {
    TopologyBuilder builder = new TopologyBuilder(3);
    builder.link(1, 2);
    builder.link(2, 3);
    builder.link(1, 3);
    Installable found = installed(protectedFrom(1, 3), builder.build());

    List<RuleChanges> stages = ChangePlan.between(DesiredRules.NOTHING, found);

    assertThat(stages).hasSize(3);
    assertThat(stages).allMatch(stage -> stage.stale().equals(DesiredRules.NOTHING));
    assertThat(stages.get(0).missing().groups()).isEqualTo(found.groups());
    assertThat(stages.get(1).missing().rules())
        .extracting(rule -> rule.dpid().value())
        .doesNotContain(1L);
    assertThat(stages.get(2).missing().rules())
        .extracting(rule -> rule.dpid().value())
        .containsExactly(1L);
    assertThat(ChangePlan.between(found.desired(), Installable.NOTHING))
        .containsExactly(new RuleChanges(DesiredRules.NOTHING, found.desired()));
  }

  @RepeatedTest(20)
  void shouldNotCircleWhereTheNewWayTakesCablesOfTheOldInAnotherOrder(RepetitionInfo repetition) {
    // Old: 1-2-3-4-5-6; new: 1-4-5-2-3-6. Were 5 changed before 3, packets would circle.
    TopologyBuilder builder = new TopologyBuilder(6);
    builder.link(2, 3);
    builder.link(4, 5);
    Constraints old = Constraints.NONE;
    Constraints now = Constraints.NONE;
    for (int[] ends : new int[][] {{1, 4}, {5, 2}, {3, 6}}) {
      old = avoiding(old, builder.link(ends[0], ends[1]));
    }
    for (int[] ends : new int[][] {{1, 2}, {3, 4}, {5, 6}}) {
      now = avoiding(now, builder.link(ends[0], ends[1]));
    }
    Topology topology = builder.build();
    RuleWalk walk = new RuleWalk(topology);

    walk(
        walk,
        installed(pointToPoint(1, 6, old), topology),
        installed(pointToPoint(1, 6, now), topology),
        new Random(repetition.getCurrentRepetition()),
        () -> assertThat(walk.send(host(1), PACKET)).isEqualTo(Outcome.leftBy(host(6))));
  }

  @Test
  void shouldChangeNothingIfNothingDiffers() {
    TopologyBuilder builder = new TopologyBuilder(2);
    builder.link(1, 2);
    Installable found = installed(pointToPoint(1, 2), builder.build());

    assertThat(ChangePlan.between(found.desired(), found)).isEmpty();
    assertThat(ChangePlan.between(DesiredRules.NOTHING, Installable.NOTHING)).isEmpty();
  }

  @Test
  void shouldChangeSharedSwitchesFromTheEgressBackwards() {
    // Old: 1-2-3-4-5 by the first cables; new: 2-3 and 4-5 by the second ones.
    TopologyBuilder builder = new TopologyBuilder(5);
    builder.link(1, 2);
    Link old23 = builder.link(2, 3);
    builder.link(2, 3);
    builder.link(3, 4);
    Link old45 = builder.link(4, 5);
    builder.link(4, 5);
    Topology topology = builder.build();
    Installable before = installed(pointToPoint(1, 5), topology);
    Installable after =
        installed(pointToPoint(1, 5, avoiding(avoiding(Constraints.NONE, old23), old45)), topology);

    List<List<Long>> changed = new ArrayList<>();
    for (RuleChanges stage : ChangePlan.between(before.desired(), after)) {
      if (!stage.missing().rules().isEmpty()) {
        changed.add(
            stage.missing().rules().stream().map(rule -> rule.dpid().value()).sorted().toList());
      }
    }

    assertThat(changed).containsExactly(List.of(3L, 5L), List.of(4L), List.of(2L));
  }
}
