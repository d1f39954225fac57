package io.vantage.seer.placement;

import static io.vantage.seer.placement.TestCluster.replica;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ObservationTest {
  private final TestCluster cluster = new TestCluster(3).rtts(10);

  @ParameterizedTest
  @ValueSource(doubles = {Double.NaN, -1, Double.NEGATIVE_INFINITY, Double.POSITIVE_INFINITY, 1e9})
  void shouldDropASingleImpossibleRtt(double rtt) {
    cluster.rtt(1, 2, rtt);

    assertThat(cluster.observation(1, 5).replicaRtts()).isEqualTo(Map.of(replica(3), 10.0));
  }

  @ParameterizedTest
  @ValueSource(doubles = {Double.NaN, -0.1, Double.NEGATIVE_INFINITY})
  void shouldNotBeSoundWithALoadThatMakesNoSense(double cpu) {
    cluster.cpu.put(replica(1), cpu);

    assertThat(cluster.observation(1, 5).isValid()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(doubles = {Double.NaN, Double.POSITIVE_INFINITY})
  void shouldNotBeSoundWithoutATime(double at) {
    assertThat(cluster.observation(1, at).isValid()).isFalse();
  }

  @Test
  void shouldTakeALoadAboveOneForOne() {
    cluster.cpu.put(replica(1), 1.3);

    assertThat(cluster.observation(1, 5).load().cpu()).isEqualTo(1);
  }
}
