package io.vantage.apps;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.topology.Topology;
import java.time.Duration;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * If all apps have declared their inputs, a full recomputation never changes a rule. The
 * reconcilers make one every five seconds: those on the masters in second 5, and those on the
 * leader in second 6.
 */
@Tag("slow")
class DeclaredInputsTest {
  static IntStream seeds() { // Seed 40 has found two missing inputs.
    return IntStream.range(40, 40 + Integer.getInteger("networks", 10));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void shouldLeaveNothingToAFullRecomputation(int seed) {
    try (RandomNetwork network = new RandomNetwork(seed)) {
      network.fabric.advance(Duration.ofMillis(1050));
      for (int i = 0; i < 6; i++) {
        String change = network.change();
        network.fabric.advance(Duration.ofMillis(3900));
        Topology before = network.fabric.network().view().topology();
        Set<FlowRule> incremental = network.rules();
        network.fabric.advance(Duration.ofMillis(1100));

        // An unused address may expire in just this second.
        if (network.fabric.network().view().topology() == before) {
          assertThat(Sets.symmetricDifference(incremental, network.rules())).as(change).isEmpty();
        }
        assertThat(incremental).noneMatch(rule -> rule.purpose().text().isEmpty());
        var _ = network.exchange();
      }
    }
  }
}
