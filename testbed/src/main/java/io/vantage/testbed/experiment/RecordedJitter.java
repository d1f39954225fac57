package io.vantage.testbed.experiment;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Iterables;
import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;

/**
 * The variation of a real link's delay, as {@code ping} has recorded it. It is replayed by the
 * clock, not by the message, so that all strategies meet the same delays at the same times.
 *
 * @param extraMillis for each ping, half of what it took longer than the fastest one
 */
record RecordedJitter(List<Double> extraMillis) {
  static final RecordedJitter NONE = new RecordedJitter(List.of(0.0));

  /** How long each value lasts: the interval of {@code ping -i 0.2}. */
  static final Duration STEP = Duration.ofMillis(200);

  private static final Pattern ROUND_TRIP = Pattern.compile("time=(\\d{1,6}(?:\\.\\d+)?) ?ms");

  /**
   * Parses the output of {@code ping}; lines without a round-trip time are ignored.
   *
   * @param name name of the file, for messages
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

  /** Returns the values of one link, a {@link #STEP} apart: from a random one on, without end. */
  Iterator<Double> replay(RandomGenerator random) {
    int first = random.nextInt(extraMillis.size());
    return Iterables.skip(Iterables.cycle(extraMillis), first).iterator();
  }
}
