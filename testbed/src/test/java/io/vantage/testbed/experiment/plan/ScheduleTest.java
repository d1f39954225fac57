package io.vantage.testbed.experiment.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ScheduleTest {
  private static Schedule schedule(Map<String, ?> options, long seed) {
    return Schedule.of(ExperimentFile.read(Optional.empty(), options, warning -> {}).get(0), seed);
  }

  @Test
  void shouldDependOnTheSeedAloneAndHaveTheRequestedRate() {
    Schedule schedule = schedule(Map.of("rate", 100), 1);

    assertThat(schedule.requests())
        .isEqualTo(schedule(Map.of("rate", 100), 1).requests())
        .isNotEqualTo(schedule(Map.of("rate", 100), 2).requests());
    assertThat(schedule.requests().size() - schedule.firstMeasured()).isBetween(2_800, 3_200);
  }

  @Test
  void shouldDisturbOneReplicaAtATimeWithinThePapersRange() {
    List<Injection> injections = schedule(Map.of("scenario", "cpu"), 1).injections();

    assertThat(injections)
        .filteredOn(Injection::disturbs)
        .hasSize(6)
        .allMatch(each -> each.value() >= 0.7 && each.value() <= 0.9);
    for (int i = 1; i < injections.size(); i += 2) {
      assertThat(injections.get(i).disturbs()).isFalse();
      assertThat(injections.get(i - 1).isReplacedBy(injections.get(i))).isTrue();
    }
  }

  @Test
  void shouldSendMostFromAHotSpotAndNothingFromAFailedSwitch() {
    List<Map<String, String>> events =
        List.of(
            Map.of("at", "0", "hot-spot", "s5"),
            Map.of("at", "10s", "fail", "s5"),
            Map.of("at", "20s", "restore", "s5"));

    List<Schedule.Request> requests =
        schedule(Map.of("topology", "ring,30", "events", events), 1).requests();

    assertThat(
            requests.stream()
                .filter(each -> each.seconds() > 20)
                .mapToInt(each -> Math.abs(each.source() - 4) <= 1 ? 1 : 0)
                .average()
                .orElseThrow())
        .isBetween(0.75, 0.9);
    assertThat(requests)
        .noneMatch(each -> each.source() == 4 && each.seconds() > 10 && each.seconds() < 20);
  }
}
