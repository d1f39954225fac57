package io.vantage.apps.policy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Ordering;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RuleListTest {
  private static final int LINES = 1000;

  @ParameterizedTest
  @CsvSource({"front, 50", "middle, 60", "end, 2", "anywhere, 4"})
  void shouldKeepTheOrderAndMostPrioritiesWhereverLinesAreInserted(String where, int mostPerLine) {
    Random random = new Random(1);
    List<Integer> list = new ArrayList<>();
    int changed = 0;
    for (int size = 0; size < LINES; size++) {
      list.add(
          switch (where) {
            case "front" -> 0;
            case "middle" -> size / 2;
            case "end" -> size;
            default -> random.nextInt(size + 1);
          },
          0);
      int[] before = list.stream().mapToInt(Integer::intValue).toArray();
      int[] after = RuleList.priorities(before);
      for (int at = 0; at < after.length; at++) {
        changed += after[at] == before[at] ? 0 : 1;
      }
      list = new ArrayList<>(Arrays.stream(after).boxed().toList());
      assertThat(list)
          .matches(Ordering.<Integer>natural().reverse()::isStrictlyOrdered, "descending");
      assertThat(after[0]).isLessThanOrEqualTo(30_000);
      assertThat(after[size]).isGreaterThan(20_000);
    }

    assertThat(changed)
        .as("renumbering all lines would make it 500 per line")
        .isLessThan(mostPerLine * LINES);
  }
}
