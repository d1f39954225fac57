package io.vantage.testbed.experiment.plan;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Iterables;
import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;

/**
 * The jitter of a real link, as recorded by {@code ping}. It is replayed by time rather than per
 * message, so that all strategies see the same delays at the same times.
 *
 * @param extraMillis for each ping, half the difference between its round-trip time and the
 *     shortest one
 */
public record RecordedJitter(List<Double> extraMillis) {
  public static final RecordedJitter NONE = new RecordedJitter(List.of(0.0));

  /** The time for which each value applies, which is the interval of {@code ping -i 0.2}. */
  public static final Duration STEP = Duration.ofMillis(200);

  private static final Pattern ROUND_TRIP = Pattern.compile("time=(\\d{1,6}(?:\\.\\d+)?) ?ms");

  /**
   * Parses the output of {@code ping}. Lines without a round-trip time are ignored.
   *
   * @param name the name of the file, for error messages
   * @throws IllegalArgumentException if there are fewer than two times
   */
  static RecordedJitter parse(String name, String text) {
    List<Double> times =
        ROUND_TRIP.matcher(text).results().map(time -> Double.valueOf(time.group(1))).toList();
    checkArgument(
        times.size() >= 2,
        "jitter file '%s' must be the output of ping, with at least two times such as 'time=12.3 ms'",
        name);
    double fastest = Collections.min(times);
    return new RecordedJitter(times.stream().map(time -> (time - fastest) / 2).toList());
  }

  /**
   * Returns an endless sequence of delays for one link, one per {@link #STEP}, starting at a random
   * position.
   */
  public Iterator<Double> replay(RandomGenerator random) {
    int first = random.nextInt(extraMillis.size());
    return Iterables.skip(Iterables.cycle(extraMillis), first).iterator();
  }
}
