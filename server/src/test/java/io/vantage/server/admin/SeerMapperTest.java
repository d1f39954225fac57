package io.vantage.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.cluster.ReplicaId;
import io.vantage.seer.elector.SeerStatus;
import io.vantage.seer.placement.Load;
import io.vantage.seer.placement.Observation;
import io.vantage.seer.placement.TrackRecord;
import io.vantage.seer.placement.VantageSettings;
import io.vantage.seer.placement.Waits;
import io.vantage.server.api.Json;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class SeerMapperTest {
  private static final ReplicaId R1 = new ReplicaId("r1");
  private static final ReplicaId R2 = new ReplicaId("r2");
  private static final ReplicaId R3 = new ReplicaId("r3");

  @Test
  void shouldGiveNoRoundTripTimeToAReplicaThatDoesNotAnswer() throws IOException {
    JsonNode rtts = status(5).at("/replicas/0/replicaRttMs");

    assertThat(rtts.path("r2").asDouble()).isEqualTo(1.5);
    assertThat(rtts.path("r3").isNull()).isTrue();
  }

  @Test
  void shouldClaimNoSavingsInTheFirstMinutes() throws IOException {
    assertThat(status(4).at("/trackRecord/savedPercent").isNull()).isTrue();
    assertThat(status(5).at("/trackRecord/savedPercent").asDouble()).isEqualTo(10);
  }

  @Test
  void shouldShowTheObjective() throws IOException {
    assertThat(status(5).path("sites")).hasToString("[[\"r1\",\"r2\"],[\"r3\"]]");
    assertThat(status(5).path("p99BoundMs").asDouble()).isEqualTo(50);
  }

  /** Returns the status after some minutes of measurements. */
  private static JsonNode status(int minutes) throws IOException {
    Map<ReplicaId, Double> rtts = Map.of(R2, 1.5, R3, 10_000.0);
    Observation observation =
        new Observation(
            R1, 0, new Load(0, 0, 0), Waits.NONE, rtts, Map.of(), Map.of(), Map.of(), Map.of());
    TrackRecord record =
        new TrackRecord(
            0, 2, 0, 100, 10, new TrackRecord.Minutes(minutes, 2_000, 20, 200), Map.of());
    SeerStatus status =
        new SeerStatus(
            R1,
            "vantage",
            true,
            1,
            0,
            List.of(observation),
            List.of(),
            Set.of(),
            new TreeMap<>(),
            Optional.of(record),
            new VantageSettings(1, 0, List.of(Set.of(R2, R1), Set.of(R3)), 2, 50),
            new SeerStatus.Counters(0, 0, 0, ""));
    return new JsonMapper()
        .readTree(Json.write(SeerMapper.status(status, Optional.empty(), List.of())));
  }
}
