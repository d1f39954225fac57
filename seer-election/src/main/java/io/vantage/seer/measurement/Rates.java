package io.vantage.seer.measurement;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;

/**
 * Counts events by key, and returns their rates per second as exponential moving averages. The
 * averages are linear, so the sum over two replicas stays the same when a key's events move from
 * one to the other. {@link #count} is thread-safe, and all other methods are confined to one
 * thread.
 */
final class Rates<K> {
  private static final double TIME_CONSTANT_MILLIS = 5_000;
  private static final double MIN_RATE = 1e-3;

  private final Map<K, LongAdder> counts = new ConcurrentHashMap<>();
  private final Map<K, Double> averages = new HashMap<>();

  /**
   * The total weight of all intervals so far. Dividing by it corrects the averages for having
   * started at 0.
   */
  private double weight;

  private double lastReadMillis = Double.NaN;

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
   * Returns the rates. The events since the last call are treated as evenly spread over that time.
   * The first call only starts the clock.
   *
   * @param counted selects the keys whose new events are counted
   */
  Map<K, Double> perSecond(double nowMillis, Predicate<K> counted) {
    double elapsed = nowMillis - lastReadMillis;
    if (Double.isNaN(elapsed)) {
      counts.clear();
      lastReadMillis = nowMillis;
    } else if (elapsed > 0) {
      double decay = Math.exp(-elapsed / TIME_CONSTANT_MILLIS);
      weight = decay * weight + 1 - decay;
      averages.replaceAll((key, average) -> decay * average);
      counts.forEach((key, count) -> {
        long events = count.sumThenReset();
        if (counted.test(key)) {
          averages.merge(key, (1 - decay) * events * 1_000 / elapsed, Double::sum);
        }
      });
      averages.values().removeIf(average -> average < MIN_RATE);
      lastReadMillis = nowMillis;
    }
    Map<K, Double> rates = new HashMap<>();
    averages.forEach((key, average) -> rates.put(key, average / weight));
    return rates;
  }
}
