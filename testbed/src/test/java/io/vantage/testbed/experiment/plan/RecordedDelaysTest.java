package io.vantage.testbed.experiment.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vantage.testbed.topology.Sites;
import io.vantage.testbed.topology.Topologies;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecordedDelaysTest {
  private static final String HEADER = "time_s,from,to,rtt_ms\n";
  private final Sites sites = new Sites(Topologies.of("abilene"));
  private final int[] replicas = {sites.named("Denver"), sites.named("New York")};

  @ParameterizedTest
  @CsvSource({"-1, 20", "1, 5", "1.9, 5", "2, 50", "100, 20"})
  void shouldHoldEachValueUntilTheNextAndBeginWithTheMedian(double seconds, double oneWayMillis) {
    RecordedDelays recorded =
        RecordedDelays.parse(
            "a.csv",
            HEADER + "3,Denver,New York,40\n1,\"New York\",Denver,10\r\n\n2, Denver, New York, 100",
            sites);

    double[][] delays = recorded.delaysTo(sites, replicas, seconds);

    assertThat(new double[] {delays[0][1], delays[1][0], delays[2 + replicas[0]][1]})
        .containsOnly(oneWayMillis);
    assertThat(delays[2 + sites.named("Seattle")][0])
        .isEqualTo(sites.delay(sites.named("Seattle"), replicas[0]));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "1,s1,s2 | four values",
        "1,s1,Atlantis,5 | no site",
        "-1,s1,s2,5 | time_s",
        "1,s1,s2,NaN | rtt_ms",
        "0,s2,s1,5 | already"
      })
  void shouldNameTheLineOfAnError(String row, String message) {
    assertThatThrownBy(() -> RecordedDelays.parse("a.csv", HEADER + "0,s1,s2,5\n" + row, sites))
        .hasMessageContainingAll("a.csv, line 3", message);
  }

  @Test
  void shouldRefuseOtherColumns() {
    assertThatThrownBy(() -> RecordedDelays.parse("a.csv", "a,b,c,d\n0,s1,s2,5", sites))
        .hasMessageContaining(HEADER.strip());
  }
}
