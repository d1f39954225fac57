package io.vantage.apps.intent;

import static io.vantage.apps.intent.Samples.PACKET;
import static io.vantage.apps.intent.Samples.SELECTOR;
import static io.vantage.apps.intent.Samples.compile;
import static io.vantage.apps.intent.Samples.hostAt;
import static io.vantage.apps.intent.Samples.hostId;
import static io.vantage.apps.intent.Samples.hostToHost;
import static io.vantage.apps.intent.Samples.id;
import static io.vantage.apps.intent.Samples.installed;
import static io.vantage.apps.intent.Samples.multiPoint;
import static io.vantage.apps.intent.Samples.packet;
import static io.vantage.apps.intent.Samples.pointToPoint;
import static io.vantage.apps.intent.Samples.protectedFrom;
import static io.vantage.path.TestConstraints.withBandwidthMbps;
import static io.vantage.path.TestConstraints.withMaxLatency;
import static io.vantage.path.TopologyBuilder.host;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vantage.apps.intent.Compilation.Failed;
import io.vantage.apps.intent.Compilation.Installable;
import io.vantage.apps.intent.IntentStatus.Route;
import io.vantage.apps.intent.RuleWalk.Outcome;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.model.MacAddress;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.network.topology.HostKey;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.RuleChanges;
import io.vantage.path.Abilene;
import io.vantage.path.Constraints;
import io.vantage.path.Path;
import io.vantage.path.PathPair;
import io.vantage.path.Reservations;
import io.vantage.path.TopologyBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;

class IntentCompilerTest {
  private static Link firstLink(Route route) {
    return route.path().links().get(0);
  }

  @Test
  void shouldLeadPacketsFromIngressToEgressAndNowhereElse() {
    Topology topology = Abilene.builder().build();
    for (int from = 1; from <= Abilene.SWITCHES; from++) {
      for (int to = 1; to <= Abilene.SWITCHES; to++) {
        if (from != to) {
          RuleWalk walk = new RuleWalk(topology);
          walk.install(installed(pointToPoint(from, to), topology));

          assertThat(walk.send(host(from), PACKET)).isEqualTo(Outcome.leftBy(host(to)));
          assertThat(walk.send(host(to), PACKET).misses()).containsExactly(host(to));
          assertThat(walk.send(host(from), MatchField.ARP).misses()).containsExactly(host(from));
        }
      }
    }
  }

  @Test
  void shouldLeadFromPortToPortOfOneSwitch() {
    TopologyBuilder builder = new TopologyBuilder(1);
    ConnectPoint other = builder.free(new DatapathId(1));
    Topology topology = builder.build();
    Intent intent =
        new Intent.PointToPoint(id(1), host(1), other, SELECTOR, Constraints.NONE, true);

    Installable found = installed(intent, topology);

    assertThat(found.groups()).isEmpty();
    assertThat(found.routes().get(0).backup()).isEmpty();
    assertThat(found.routes().get(0).unprotected()).isEmpty();
    assertThat(new RuleWalk(topology).install(found).send(host(1), PACKET))
        .isEqualTo(Outcome.leftBy(other));
  }

  @Test
  void shouldMarkItsRulesAndGroups() {
    Installable found =
        installed(
            new Intent.PointToPoint(id(7), host(1), host(11), SELECTOR, Constraints.NONE, true),
            Abilene.builder().build());

    assertThat(found.rules())
        .allSatisfy(rule -> {
          assertThat(rule.owner()).isEqualTo(Intent.OWNER);
          assertThat(rule.priority()).isEqualTo(50 + SELECTOR.fields().size());
          assertThat(rule.cookie()).isEqualTo(7);
          assertThat(rule.match().get(Field.IN_PORT)).isPresent();
        });
    assertThat(found.groups()).extracting(Group::owner).containsOnly(Intent.OWNER);
    assertThat(found.groups()).extracting(Group::id).containsOnly(0x8000_0007);
  }

  @RepeatedTest(100)
  void shouldServeOnWhenTheFirstLinkOfAProtectedIntentFails(RepetitionInfo repetition) {
    Random random = new Random(repetition.getCurrentRepetition());
    Topology topology = TopologyBuilder.random(random, 10, 26).build();
    for (int to = 2; to <= 10; to++) {
      if (compile(protectedFrom(1, to), topology) instanceof Installable found) {
        RuleWalk walk = new RuleWalk(topology).install(found);
        Route route = found.routes().get(0);
        assertThat(walk.send(host(1), PACKET)).isEqualTo(Outcome.leftBy(host(to)));
        if (route.backup().isPresent()) {
          Link second = route.backup().get().links().get(0);
          assertThat(walk.cut(firstLink(route)).send(host(1), PACKET))
              .as("seed %d, to %d, first link cut", repetition.getCurrentRepetition(), to)
              .isEqualTo(Outcome.leftBy(host(to)));
          assertThat(walk.cut(second).send(host(1), PACKET).lost()).containsExactly(host(1));
          assertThat(walk.mend().cut(second).send(host(1), PACKET))
              .isEqualTo(Outcome.leftBy(host(to)));
        } else {
          assertThat(route.unprotected()).isNotEmpty();
          assertThat(found.groups()).isEmpty();
        }
      }
    }
  }

  @Test
  void shouldKeepPrimaryAndBackupApartOnASwitchThatTheyShare() {
    TopologyBuilder waist = new TopologyBuilder(3);
    waist.link(1, 2);
    waist.link(1, 2);
    waist.link(2, 3);
    waist.link(2, 3);
    Topology topology = waist.build();

    Installable found = installed(protectedFrom(1, 3), topology);
    Route route = found.routes().get(0);
    RuleWalk walk = new RuleWalk(topology).install(found);

    assertThat(new PathPair(route.path(), route.backup().orElseThrow()).disjoint())
        .isEqualTo(PathPair.Disjoint.LINKS);
    assertThat(walk.send(host(1), PACKET)).isEqualTo(Outcome.leftBy(host(3)));
    assertThat(walk.cut(firstLink(route)).cut(route.path().links().get(1)).send(host(1), PACKET))
        .isEqualTo(Outcome.leftBy(host(3)));
  }

  @Test
  void shouldWatchTheFirstPortsInAFastFailoverGroup() {
    TopologyBuilder builder = new TopologyBuilder(2);
    Link first = builder.link(1, 2);
    Link second = builder.link(1, 2);

    Installable found = installed(protectedFrom(1, 2), builder.build());

    int one = first.from().port();
    int two = second.from().port();
    assertThat(found.groups())
        .containsExactly(
            new Group(
                new DatapathId(1),
                0x8000_0001,
                Group.Type.FAST_FAILOVER,
                List.of(
                    new Group.Bucket(0, one, List.of(new Action.Output(one))),
                    new Group.Bucket(0, two, List.of(new Action.Output(two)))),
                Intent.OWNER));
  }

  @Test
  void shouldDoWithoutAGroupOnOpenFlow10AndKeepTheBackupReady() {
    TopologyBuilder builder = new TopologyBuilder(4).version(1, OpenFlowVersion.OF_1_0);
    Link first = builder.link(1, 2);
    builder.link(2, 4);
    builder.link(1, 3);
    builder.link(3, 4);
    Topology whole = builder.build();
    Installable before = installed(protectedFrom(1, 4), whole);
    RuleWalk walk = new RuleWalk(whole).install(before).cut(first);

    Installable after = installed(protectedFrom(1, 4), builder.cut(first).build());
    RuleChanges change = ChangePlan.between(before.desired(), after).get(0);

    assertThat(before.groups()).extracting(Group::dpid).containsExactly(new DatapathId(2));
    assertThat(before.rules()).hasSize(6);
    assertThat(walk.send(host(1), PACKET).exits()).isEmpty();
    assertThat(change.missing().rules())
        .as("only the ingress has to change")
        .extracting(rule -> rule.dpid().value())
        .containsExactly(1L);
    walk.steps(change).forEach(Runnable::run);
    assertThat(walk.send(host(1), PACKET)).isEqualTo(Outcome.leftBy(host(4)));
  }

  @Test
  void shouldStayWithOnePathAndSayWhyWhenThereIsNoSecond() {
    TopologyBuilder builder = new TopologyBuilder(2);
    Link link = builder.link(1, 2);
    Topology topology = builder.build();

    Installable found = installed(protectedFrom(1, 2), topology);

    assertThat(found.routes().get(0).path().links()).containsExactly(link);
    assertThat(found.routes().get(0).unprotected())
        .startsWith("no two link-disjoint paths lead from switch");
    assertThat(new RuleWalk(topology).install(found).send(host(1), PACKET))
        .isEqualTo(Outcome.leftBy(host(2)));
  }

  @Test
  void shouldReserveOnPathAndBackup() {
    TopologyBuilder builder = new TopologyBuilder(2);
    Link first = builder.link(1, 2);
    Link second = builder.link(1, 2);
    Topology topology = builder.build();
    Constraints some = withBandwidthMbps(Constraints.NONE, 600);

    Installable found = installed(protectedFrom(1, 2, some), topology);

    assertThat(found.reservations()).isEqualTo(Reservations.on(List.of(first, second), 600));
    assertThat(compile(pointToPoint(1, 2, some), topology, found.reservations()))
        .hasFieldOrPropertyWithValue(
            "reason", "600 Mbit/s were requested, but at most 400 are left");
  }

  @Test
  void shouldReportWhyAnIntentCannotBeMet() {
    TopologyBuilder builder = new TopologyBuilder(3);
    builder.link(1, 2);
    builder.put(hostAt(1, host(1))).put(hostAt(2, host(1)));
    Topology topology = builder.build();

    assertThat(compile(pointToPoint(1, 3), topology))
        .isEqualTo(
            new Failed("no links lead from switch 0000000000000001 to switch 0000000000000003"));
    assertThat(compile(hostToHost(1, 3, Constraints.NONE, true), topology))
        .isEqualTo(new Failed("host 00:00:00:00:00:03 is not known"));
    assertThat(compile(hostToHost(1, 2, Constraints.NONE, true), topology))
        .isEqualTo(new Failed("both hosts are at port " + host(1)));
    assertThat(
            compile(
                multiPoint(Set.of(host(1)), Set.of(host(2), host(3)), Constraints.NONE), topology))
        .isInstanceOf(Failed.class);
    Failed slow =
        (Failed)
            compile(pointToPoint(1, 2, withMaxLatency(Constraints.NONE, Duration.ZERO)), topology);
    assertThat(slow.reason())
        .isEqualTo("a latency of at most 0.0 ms was requested, but the best path has 1.0 ms");
  }

  @Test
  void shouldConnectTwoHostsInBothDirectionsOverTheSameCables() {
    TopologyBuilder builder =
        Abilene.builder().put(hostAt(1, host(Abilene.SEATTLE))).put(hostAt(2, host(9)));
    Topology topology = builder.build();

    Installable found = installed(hostToHost(1, 2, Constraints.NONE, true), topology);
    RuleWalk walk = new RuleWalk(topology).install(found);
    Route there = found.routes().get(0);
    Route back = found.routes().get(1);

    assertThat(back.path()).isEqualTo(there.path().reversed());
    assertThat(back.backup()).isEqualTo(there.backup().map(Path::reversed)).isPresent();
    assertThat(found.groups())
        .extracting(group -> group.dpid().value())
        .hasSize(2 * there.path().links().size())
        .contains((long) Abilene.SEATTLE, 9L);
    assertThat(walk.send(host(1), packet(1, 2))).isEqualTo(Outcome.leftBy(host(9)));
    assertThat(walk.send(host(9), packet(2, 1))).isEqualTo(Outcome.leftBy(host(1)));
    assertThat(walk.send(host(1), packet(1, 3)).misses()).containsExactly(host(1));
    assertThat(walk.cut(firstLink(there)).send(host(1), packet(1, 2)))
        .isEqualTo(Outcome.leftBy(host(9)));
    assertThat(walk.mend().cut(firstLink(back)).send(host(9), packet(2, 1)))
        .isEqualTo(Outcome.leftBy(host(1)));
  }

  /** A switch with a table for each stage removes the tag itself. */
  @Test
  void shouldRemoveAPriorityTagWhereItsFirstSwitchDoesNot() {
    TopologyBuilder builder = new TopologyBuilder(2).version(1, OpenFlowVersion.OF_1_0);
    Link link = builder.link(1, 2);
    builder.put(hostAt(1, host(1))).put(hostAt(2, host(2)));

    Installable found = installed(hostToHost(1, 2, Constraints.NONE, false), builder.build());

    List<FlowRule> untagging =
        found.rules().stream()
            .filter(rule -> rule.match().fields().contains(MatchField.PRIORITY_TAGGED))
            .toList();
    assertThat(untagging).hasSize(1);
    FlowRule rule = untagging.get(0);
    assertThat(rule.dpid()).isEqualTo(link.from().dpid());
    assertThat(rule.match().fields()).contains(Field.IN_PORT.is(host(1).port()));
    assertThat(rule.actions())
        .containsExactly(new Action.PopVlan(), new Action.Output(link.from().port()));
  }

  @Test
  void shouldLeaveToASwitchOfOthersByTheNearestPort() {
    TopologyBuilder builder = new TopologyBuilder(2);
    Link across = builder.link(1, 2);
    builder.put(hostAt(1, across.from())).put(hostAt(2, host(2)));
    Topology topology = builder.build();

    Installable found = installed(hostToHost(2, 1, Constraints.NONE, false), topology);

    RuleWalk walk = new RuleWalk(topology).install(found);
    assertThat(found.rules()).extracting(FlowRule::dpid).containsOnly(across.to().dpid());
    assertThat(walk.send(across.to(), packet(1, 2))).isEqualTo(Outcome.leftBy(host(2)));
  }

  @Test
  void shouldFindAWayBackOfItsOwnWhereTheCablesOfTheWayThereAreFull() {
    TopologyBuilder builder = new TopologyBuilder(2);
    Link first = builder.link(1, 2);
    Link second = builder.link(1, 2);
    builder.put(hostAt(1, host(1))).put(hostAt(2, host(2)));
    Topology topology = builder.build();
    Reservations busy = Reservations.on(List.of(first.reversed()), 900);
    Intent intent = hostToHost(1, 2, withBandwidthMbps(Constraints.NONE, 500), false);

    Installable found = installed(compile(intent, topology, busy));

    assertThat(found.routes())
        .extracting(route -> route.path().links().get(0))
        .containsExactly(first, second.reversed());
    assertThat(found.reservations())
        .isEqualTo(Reservations.on(List.of(first, second.reversed()), 500));
  }

  @RepeatedTest(60)
  void shouldConnectHostsOnAnyNetwork(RepetitionInfo repetition) {
    Random random = new Random(repetition.getCurrentRepetition());
    TopologyBuilder builder = TopologyBuilder.random(random, 9, 20);
    builder.put(hostAt(1, host(1)));
    builder.put(hostAt(2, host(2 + random.nextInt(8))));
    Topology topology = builder.build();
    ConnectPoint other = topology.hosts().get(1).location();
    if (compile(hostToHost(1, 2, Constraints.NONE, random.nextBoolean()), topology)
        instanceof Installable found) {
      RuleWalk walk = new RuleWalk(topology).install(found);

      assertThat(walk.send(host(1), packet(1, 2))).isEqualTo(Outcome.leftBy(other));
      assertThat(walk.send(other, packet(2, 1))).isEqualTo(Outcome.leftBy(host(1)));
    }
  }

  @RepeatedTest(60)
  void shouldReachEachEgressOnceAndComeFromEachIngress(RepetitionInfo repetition) {
    Random random = new Random(repetition.getCurrentRepetition());
    TopologyBuilder builder = new TopologyBuilder(9);
    for (int next = 2; next <= 9; next++) {
      builder.link(1 + random.nextInt(next - 1), next);
    }
    for (int more = 0; more < 9; more++) {
      int from = 1 + random.nextInt(8);
      builder.link(from, from + 1);
    }
    Set<ConnectPoint> leaves = new TreeSet<>();
    for (int leaf = 2; leaf <= 9; leaf++) {
      leaves.add(host(leaf));
      if (random.nextBoolean()) {
        leaves.add(builder.free(new DatapathId(leaf)));
      }
    }
    leaves.add(builder.free(new DatapathId(1)));
    Topology topology = builder.build();
    Constraints some = withBandwidthMbps(Constraints.NONE, 10);

    Installable out = installed(multiPoint(Set.of(host(1)), leaves, some), topology);
    assertThat(new RuleWalk(topology).install(out).send(host(1), PACKET))
        .isEqualTo(Outcome.leftBy(leaves));
    assertThat(out.reservations().mbps().values()).hasSize(8).containsOnly(10L);

    Installable in = installed(multiPoint(leaves, Set.of(host(1)), some), topology);
    RuleWalk walk = new RuleWalk(topology).install(in);
    assertThat(leaves)
        .allSatisfy(leaf -> assertThat(walk.send(leaf, PACKET)).isEqualTo(Outcome.leftBy(host(1))));
    assertThat(in.reservations().mbps().values()).hasSize(8).containsOnly(10L);
  }

  @Test
  void shouldCompileTheSameOnEveryReplica() {
    Intent intent = protectedFrom(Abilene.SEATTLE, Abilene.WASHINGTON);

    assertThat(compile(intent, Abilene.builder().build()))
        .isEqualTo(compile(intent, Abilene.builder().build()));
  }

  @Test
  void shouldRefuseIntentsThatMakeNoSense() {
    Match withPort = Match.of(Field.IN_PORT.is(1));

    assertThatThrownBy(() -> pointToPoint(1, 1))
        .hasMessageContaining("differ from the ingress port");
    assertThatThrownBy(() ->
            new Intent.PointToPoint(id(1), host(1), host(2), withPort, Constraints.NONE, false))
        .hasMessageContaining("must not contain in_port");
    assertThatThrownBy(() -> hostToHost(1, 1, Constraints.NONE, false))
        .hasMessageContaining("differ from the first host");
    assertThatThrownBy(() ->
            new Intent.HostToHost(
                id(1), hostId(1), new HostKey(new MacAddress(2), 5), Constraints.NONE, false))
        .hasMessageContaining("on the VLAN of the first host");
    assertThatThrownBy(
            () -> multiPoint(Set.of(host(1), host(2)), Set.of(host(3), host(4)), Constraints.NONE))
        .hasMessageContaining("must be a single port");
    assertThatThrownBy(
            () -> multiPoint(Set.of(host(1)), Set.of(host(1), host(2)), Constraints.NONE))
        .hasMessageContaining("must not contain an ingress port");
    assertThatThrownBy(() -> id(0)).hasMessageContaining("not in 1..");
  }

  @RepeatedTest(100)
  void shouldKeepProtectedHostsConnectedWhicheverLinkFails(RepetitionInfo repetition) {
    TopologyBuilder builder = new TopologyBuilder(10);
    Random random = new Random(repetition.getCurrentRepetition());
    IntStream.rangeClosed(1, 10).forEach(sw -> builder.link(sw, sw % 10 + 1));
    random.ints(2, 1, 6).forEach(sw -> builder.link(sw, sw + 2 + random.nextInt(3)));
    int far = 2 + random.nextInt(9);
    Topology topology = builder.put(hostAt(1, host(1))).put(hostAt(2, host(far))).build();
    RuleWalk walk =
        new RuleWalk(topology)
            .install(installed(hostToHost(1, 2, Constraints.NONE, true), topology));

    for (Link link : topology.links()) {
      walk.mend().cut(link);
      assertThat(walk.send(host(1), packet(1, 2)))
          .as("without %s", link)
          .isEqualTo(Outcome.leftBy(host(far)));
      assertThat(walk.send(host(far), packet(2, 1)))
          .as("without %s", link)
          .isEqualTo(Outcome.leftBy(host(1)));
    }
  }
}
