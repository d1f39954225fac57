package io.vantage.seer.measurement;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.model.DatapathId;
import io.vantage.seer.measurement.Telemetry.SwitchReading;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SwitchReportSelectorTest {
  private final SwitchReportSelector news = new SwitchReportSelector();
  private final Map<DatapathId, Double> rtts = new HashMap<>();

  private List<SwitchReading> next() {
    return news.of(rtts, Map.of());
  }

  private void measure(int switches, double rttMillis) {
    for (int id = 1; id <= switches; id++) {
      rtts.put(new DatapathId(id), rttMillis);
    }
  }

  @Test
  void shouldReportAtOnceWhatIsNewOrHasChanged() {
    measure(40, 10);
    assertThat(next()).hasSize(40);
    next();
    rtts.put(new DatapathId(40), 12.0);

    assertThat(next()).contains(new SwitchReading(new DatapathId(40), 12, 0));
  }

  @Test
  void shouldReportEverySwitchInTurnThoughNothingChanges() {
    measure(40, 10);
    next();
    Set<DatapathId> reported = new HashSet<>();
    for (int telemetry = 0; telemetry < SwitchReportSelector.MESSAGES_PER_CYCLE; telemetry++) {
      List<SwitchReading> readings = next();
      assertThat(readings).hasSize(40 / SwitchReportSelector.MESSAGES_PER_CYCLE);
      readings.forEach(reading -> reported.add(reading.dpid()));
    }
    assertThat(reported).hasSize(40);
  }

  @Test
  void shouldForgetNobodyWhenThereIsMoreNewsThanRoom() {
    int many = 20 * SwitchReportSelector.MAX_SWITCHES;
    Set<DatapathId> reported = new HashSet<>();
    for (int telemetry = 1; telemetry <= 20; telemetry++) {
      measure(many, 10 * telemetry);
      List<SwitchReading> readings = next();
      assertThat(readings).hasSize(SwitchReportSelector.MAX_SWITCHES);
      readings.forEach(reading -> reported.add(reading.dpid()));
    }
    assertThat(reported).hasSize(many);
  }
}
