package io.vantage.seer.measurement;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;

/**
 * Counts events and returns them per second and key, as exponential moving averages. These are
 * linear: while the events of a key move from one replica to another, the sum over both stays the
 * same. {@link #count} is thread-safe; all other methods belong to one thread.
 */
final class Rates<K> {
  private static final double TIME_CONSTANT_MILLIS = 5_000;
  private static final double MIN_RATE = 1e-3;

  private final Map<K, LongAdder> counts = new ConcurrentHashMap<>();
  private final Map<K, Double> averages = new HashMap<>();
  private double weight;
  private double takenAt = Double.NaN;

  void count(K key) {
    LongAdder counter = counts.get(key);
    if (counter == null) {
      counter = counts.computeIfAbsent(key, id -> new LongAdder());
    }
    counter.increment();
  }

  /** Returns whether there was no event since the last call of {@link #perSecond}. */
  boolean isQuiet() {
    return counts.values().stream().allMatch(count -> count.sum() == 0);
  }

  void forget(K key) {
    counts.remove(key);
    averages.remove(key);
  }

  Map<K, Double> perSecond(double nowMillis) {
    return perSecond(nowMillis, key -> true);
  }

  /**
   * Returns the rates. The events since the last call count as spread over the time since then; the
   * first call only starts the clock.
   *
   * @param counted keys whose events since the last call count
   */
  Map<K, Double> perSecond(double nowMillis, Predicate<K> counted) {
    double elapsed = nowMillis - takenAt;
    if (Double.isNaN(elapsed)) {
      counts.clear();
      takenAt = nowMillis;
    } else if (elapsed > 0) {
      double kept = Math.exp(-elapsed / TIME_CONSTANT_MILLIS);
      weight = kept * weight + 1 - kept;
      averages.replaceAll((key, average) -> kept * average);
      counts.forEach(
          (key, count) -> {
            long events = count.sumThenReset();
            if (counted.test(key)) {
              averages.merge(key, (1 - kept) * events * 1_000 / elapsed, Double::sum);
            }
          });
      averages.values().removeIf(average -> average < MIN_RATE);
      takenAt = nowMillis;
    }
    Map<K, Double> rates = new HashMap<>();
    averages.forEach((key, average) -> rates.put(key, average / weight));
    return rates;
  }
}
