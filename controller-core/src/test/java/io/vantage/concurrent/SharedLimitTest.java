package io.vantage.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class SharedLimitTest {
  private final AtomicLong now = new AtomicLong();
  private final SharedLimit limit = new SharedLimit(100, Duration.ofNanos(10), now::get);
  private final List<String> evicted = new ArrayList<>();

  private SharedLimit.Usage holding(String name, long amount) {
    SharedLimit.Usage usage = limit.open(() -> evicted.add(name));
    assertThat(usage.trySetAmount(amount)).isTrue();
    return usage;
  }

  @Test
  void shouldEvictWhoeverHasStalledLongestAndNoMoreThanNeeded() {
    SharedLimit.Usage busy = holding("busy", 50);
    SharedLimit.Usage first = holding("first", 20);
    now.set(1);
    holding("second", 20);
    now.set(20);
    busy.recordProgress();

    holding("new", 25);

    assertThat(evicted).containsExactly("first");
    assertThat(first.trySetAmount(1)).isFalse();
  }

  @Test
  void shouldEvictTheLargestIfNobodyHasStalled() {
    holding("small", 10);
    holding("large", 85);

    holding("new", 10);

    assertThat(evicted).containsExactly("large");
  }

  @Test
  void shouldRefuseANewcomerThatIsAsLargeAsThoseThatMakeProgress() {
    holding("first", 40);
    SharedLimit.Usage second = holding("second", 40);

    assertThat(limit.open(() -> evicted.add("third")).trySetAmount(40)).isFalse();
    second.close();
    holding("fourth", 60);

    assertThat(evicted).isEmpty();
  }

  @Test
  void shouldLetASingleHolderExceedTheLimit() {
    holding("alone", 500);

    assertThat(evicted).isEmpty();
  }
}
