package io.vantage.apps;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;
import io.vantage.kit.Fabric;
import io.vantage.model.DatapathId;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Purpose;
import io.vantage.network.NetworkCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A purpose is only a label, so no built-in app may decide anything by it. {@link CompositionTest}
 * checks the same for the apps of users.
 */
@Tag("slow")
class PurposesTest {
  private static final int CHANGES = 6;

  /** The number of flow-mods reveals a wrong rule that an app has corrected again. */
  private record Outcome(Set<FlowRule> rules, int flowMods) {}

  static IntStream seeds() {
    return IntStream.range(0, Integer.getInteger("networks", 4));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void shouldGiveTheSwitchesTheSameRulesWithRandomPurposes(int seed) {
    Random random = new Random(seed);
    Purpose.Kind[] kinds = Purpose.Kind.values();

    List<Outcome> outcomes =
        outcomesOfChanges(
            seed, _ -> new Purpose(kinds[random.nextInt(kinds.length)], "" + random.nextInt()));

    List<Outcome> expected = outcomesOfChanges(seed, UnaryOperator.identity());
    for (int i = 0; i < CHANGES; i++) {
      assertThat(Sets.symmetricDifference(outcomes.get(i).rules, expected.get(i).rules)).isEmpty();
      assertThat(outcomes.get(i).flowMods).isEqualTo(expected.get(i).flowMods);
    }
  }

  /** Replaces all stored purposes just before each change, so that the apps react with these. */
  private static List<Outcome> outcomesOfChanges(int seed, UnaryOperator<Purpose> replace) {
    List<Outcome> outcomes = new ArrayList<>();
    AtomicInteger flowMods = new AtomicInteger();
    try (RandomNetwork network = new RandomNetwork(seed)) {
      network.fabric.afterEachRule(flowMods::incrementAndGet);
      for (int i = 0; i < CHANGES; i++) {
        network.rules().stream()
            .map(rule -> rule.toBuilder().purpose(replace.apply(rule.purpose())).build())
            .collect(Collectors.groupingBy(FlowRule::dpid))
            .forEach((dpid, rules) ->
                network.fabric.network().apply(new NetworkCommand.AddFlows(dpid, rules)));
        var _ = network.change();
        network.fabric.advance(Duration.ofSeconds(5));
        outcomes.add(new Outcome(permanentRulesOnSwitches(network.fabric), flowMods.get()));
      }
    }
    return outcomes;
  }

  private static Set<FlowRule> permanentRulesOnSwitches(Fabric fabric) {
    return fabric.network().view().topology().switches().keySet().stream()
        .map(DatapathId::value)
        .flatMap(dpid -> fabric.rules(dpid).stream())
        .filter(rule -> !rule.hasTimeout())
        .map(rule -> rule.toBuilder().purpose(Purpose.NONE).build())
        .collect(Collectors.toSet());
  }
}
