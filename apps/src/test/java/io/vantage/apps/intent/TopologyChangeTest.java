package io.vantage.apps.intent;

import static io.vantage.apps.intent.Samples.PACKET;
import static io.vantage.apps.intent.Samples.SELECTOR;
import static io.vantage.apps.intent.Samples.compile;
import static io.vantage.apps.intent.Samples.hostAt;
import static io.vantage.apps.intent.Samples.hostToHost;
import static io.vantage.apps.intent.Samples.id;
import static io.vantage.apps.intent.Samples.pointToPoint;
import static io.vantage.apps.intent.Samples.protectedFrom;
import static io.vantage.path.TopologyBuilder.host;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.apps.intent.Compilation.Installable;
import io.vantage.apps.intent.RuleWalk.Outcome;
import io.vantage.model.Link;
import io.vantage.model.OpenFlowVersion;
import io.vantage.network.topology.Topology;
import io.vantage.path.Constraints;
import io.vantage.path.TopologyBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class TopologyChangeTest {
  /** 1-2-3 and, apart from that, 4 with 1 by a cable of its own. */
  private final TopologyBuilder builder = new TopologyBuilder(4);

  private final Link first = builder.link(1, 2);
  private final Link second = builder.link(2, 3);
  private final Link aside = builder.link(1, 4);

  private static boolean affects(Intent intent, Topology before, Topology after) {
    return new TopologyChange(before, after).affects(intent, compile(intent, before));
  }

  @Test
  void shouldConcernIntentsWhosePathHasLostALinkSwitchOrPort() {
    Topology whole = builder.build();

    assertThat(affects(pointToPoint(1, 3), whole, builder.cut(second).build())).isTrue();
    assertThat(affects(pointToPoint(1, 2), whole, builder.build())).isFalse();
    Topology without4 = builder.connected(4, false).build();
    assertThat(affects(pointToPoint(1, 4), whole, without4)).isTrue();
    assertThat(affects(pointToPoint(1, 2), whole, without4)).isFalse();
    Topology portDown = builder.up(first.to(), false).build();
    assertThat(affects(pointToPoint(1, 2), whole, portDown)).isTrue();
    Topology hostDown = builder.up(host(1), false).build();
    assertThat(affects(pointToPoint(1, 2), whole, hostDown)).isTrue();
  }

  @Test
  void shouldConcernAnIntentThatHasLostItsBackup() {
    Link third = builder.link(1, 2);
    Topology whole = builder.build();
    Topology without = builder.cut(third).build();

    assertThat(affects(protectedFrom(1, 2), whole, without)).isTrue();
    assertThat(affects(pointToPoint(1, 2), whole, without)).isFalse();
  }

  @Test
  void shouldConcernIntentsThatLackSomethingWhenSomethingComes() {
    Topology small = builder.cut(second).build();
    builder.link(2, 4);
    Topology more = builder.build();

    assertThat(affects(pointToPoint(1, 3), small, more)).as("failed").isTrue();
    assertThat(affects(protectedFrom(1, 2), small, more)).as("unprotected").isTrue();
    assertThat(affects(pointToPoint(1, 2), small, more)).as("content").isFalse();
  }

  @Test
  void shouldConcernIntentsBetweenHostsThatCameMovedOrWent() {
    builder.put(hostAt(1, host(1)));
    Intent intent = hostToHost(1, 2, Constraints.NONE, false);
    Topology alone = builder.build();
    Topology both = builder.put(hostAt(2, host(2))).build();
    Topology moved = builder.put(hostAt(2, host(3))).build();
    Topology third = builder.put(hostAt(3, host(4))).build();

    assertThat(affects(intent, alone, both)).isTrue();
    assertThat(affects(intent, both, moved)).isTrue();
    assertThat(affects(intent, both, alone)).isTrue();
    assertThat(affects(intent, moved, third)).isFalse();
  }

  @Test
  void shouldConcernIntentsWhosePortsAreSlowerOrOnASwitchOfAnotherVersion() {
    Topology whole = builder.build();
    Topology faster = builder.speed(first.to(), 10_000_000).build();
    Topology slower = builder.speed(first.from(), 100_000).build();
    Topology older = builder.version(2, OpenFlowVersion.OF_1_0).build();

    assertThat(affects(pointToPoint(1, 2), whole, faster)).isFalse();
    assertThat(affects(pointToPoint(1, 2), faster, slower)).isTrue();
    assertThat(affects(pointToPoint(1, 4), faster, slower)).isFalse();
    assertThat(affects(pointToPoint(1, 2), slower, older)).isTrue();
    assertThat(affects(pointToPoint(1, 4), slower, older)).isFalse();
    assertThat(affects(pointToPoint(1, 4), older, builder.cut(aside).build())).isTrue();
  }

  @Tag("slow")
  @RepeatedTest(20)
  void shouldLeaveAloneWhatStillWorksAndFindWhatDoesNot(RepetitionInfo repetition) {
    Random random = new Random(repetition.getCurrentRepetition());
    TopologyBuilder mesh = TopologyBuilder.random(random, 30, 90);
    Topology whole = mesh.build();
    List<Compiled> intents = new ArrayList<>();
    for (int number = 1; number <= 200; number++) {
      int from = 1 + random.nextInt(29);
      Intent intent =
          new Intent.PointToPoint(
              id(number),
              host(from),
              host(from + 1 + random.nextInt(30 - from)),
              SELECTOR,
              Constraints.NONE,
              random.nextBoolean());
      intents.add(new Compiled(intent, compile(intent, whole)));
    }
    Link cut = mesh.links().get(random.nextInt(mesh.links().size()));
    Topology less = mesh.cut(cut).build();

    Set<IntentId> affected = affected(new TopologyChange(whole, less), intents);

    assertThat(affected).hasSizeLessThan(intents.size() / 2);
    for (Compiled each : intents) {
      Intent.PointToPoint intent = (Intent.PointToPoint) each.intent();
      if (each.compilation().isComplete()) {
        Installable installed = each.compilation().desiredState();
        RuleWalk walk = new RuleWalk(whole).install(installed).cut(cut);
        boolean uses =
            installed.routes().get(0).links().anyMatch(Set.of(cut, cut.reversed())::contains);
        assertThat(affected.contains(intent.id())).isEqualTo(uses);
        if (!uses) {
          assertThat(walk.send(intent.ingress(), PACKET))
              .isEqualTo(Outcome.leftBy(intent.egress()));
        }
      } else {
        assertThat(affected).as("it may find what it lacks").contains(intent.id());
      }
    }
    assertThat(affected(new TopologyChange(less, whole), intents))
        .as("what comes back concerns those only that lack something")
        .isEqualTo(
            intents.stream()
                .filter(each -> !each.compilation().isComplete())
                .map(each -> each.intent().id())
                .collect(Collectors.toSet()));
  }

  private record Compiled(Intent intent, Compilation compilation) {}

  private static Set<IntentId> affected(TopologyChange change, List<Compiled> intents) {
    return intents.stream()
        .filter(each -> change.affects(each.intent(), each.compilation()))
        .map(each -> each.intent().id())
        .collect(Collectors.toSet());
  }
}
