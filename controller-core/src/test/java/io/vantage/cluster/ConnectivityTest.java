package io.vantage.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConnectivityTest {
  private static ReplicaId replica(int number) {
    return new ReplicaId("r" + number);
  }

  @ParameterizedTest(name = "{1} of {0} replicas run, and r{2} stops")
  @CsvSource({
    "3, 3, 3, true",
    "3, 3, 1, false",
    "5, 5, 3, false",
    "5, 4, 3, false",
    "5, 3, 1, true"
  })
  void shouldKnowWhichReplicaIsNeededWhileR1CannotReachR2(
      int members, int running, int stopping, boolean isNeeded) {
    Connectivity connectivity =
        new Connectivity(
            IntStream.rangeClosed(1, running).mapToObj(ConnectivityTest::replica).toList(),
            List.of(new Connectivity.Cut(replica(1), replica(2))));

    assertThat(connectivity.isNeededAsBridge(replica(stopping), members)).isEqualTo(isNeeded);
  }
}
