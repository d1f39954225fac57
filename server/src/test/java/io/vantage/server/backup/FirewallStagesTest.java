package io.vantage.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.network.store.DesiredState;
import io.vantage.runtime.apps.Apps;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FirewallStagesTest {
  private static final List<String> PACKETS = List.of("a", "b", "c");

  /** A line has a verdict and the packets that it selects. */
  private static boolean allows(List<String> lines, String packet) {
    return lines.stream()
        .filter(line -> line.split(" ", -1)[1].contains(packet))
        .findFirst()
        .orElse("allow")
        .startsWith("allow");
  }

  private static List<String> randomList(Random random) {
    List<String> selections = List.of("a", "b", "c", "ab", "bc", "abc");
    return Stream.generate(
            () -> (random.nextBoolean() ? "allow " : "deny ") + selections.get(random.nextInt(6)))
        .limit(random.nextInt(6))
        .toList();
  }

  @Test
  void shouldDenyWhateverEitherListDenies() {
    Random random = new Random(1);
    for (int i = 0; i < 5000; i++) {
      List<String> before = randomList(random);
      List<String> after = randomList(random);
      List<String> both = FirewallStages.denialsOfBoth(before, after);

      assertThat(PACKETS)
          .as("%s and %s give %s", before, after, both)
          .allMatch(it -> !allows(both, it) || (allows(before, it) && allows(after, it)));
    }
  }

  private static DesiredState state(String route, String rules) {
    Map<String, String> configuration =
        Map.of("route", route, Apps.settingsKey("acl"), "{\"rules\":[" + rules + "]}");
    return new DesiredState(List.of(), List.of(), List.of(), List.of(), Map.of(), configuration);
  }

  private static List<DesiredState> stages(DesiredState current, DesiredState target) {
    return FirewallStages.between(current, target, _ -> true).stream().distinct().toList();
  }

  @Test
  void shouldDenyBeforeOtherChangesAndAllowAfterThem() {
    String one = "\"deny dst=10.0.0.1\"";
    String two = "\"deny dst=10.0.0.2\"";

    assertThat(stages(state("old", one), state("new", two)))
        .containsExactly(
            state("old", one + "," + two), state("new", one + "," + two), state("new", two));
    assertThat(stages(state("old", ""), state("new", two)))
        .containsExactly(state("old", two), state("new", two));
    assertThat(stages(state("same", one), state("same", two))).containsExactly(state("same", two));
  }
}
