package io.vantage.apps;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.cluster.fake.FakeCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The apps may hear of each command alone, of many at once, or only of their net effect. */
@Tag("slow")
class BatchingTest {
  static IntStream seeds() {
    return IntStream.range(0, Integer.getInteger("networks", 6));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void shouldDeliverTheSamePacketsWithAnyBatching(int seed) {
    assertThat(deliveries(seed, cluster -> cluster.batchRandomly(new Random(seed))))
        .isNotEmpty()
        // The delay of commits can decide a race, for example for an address, so both have one.
        .isEqualTo(deliveries(seed, cluster -> cluster.commitSlowly(Duration.ofMillis(10))));
  }

  private static List<String> deliveries(int seed, Consumer<FakeCluster> setUp) {
    try (RandomNetwork network = new RandomNetwork(seed)) {
      setUp.accept(network.fabric.network().cluster());
      List<String> all = new ArrayList<>();
      for (int i = 0; i < 4; i++) {
        all.add(network.change());
        network.fabric.advance(Duration.ofSeconds(5));
        all.addAll(network.exchange());
      }
      return all;
    }
  }
}
