package io.vantage.testbed.experiment;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Iterables;
import com.google.common.primitives.Doubles;
import io.vantage.testbed.experiment.Injection.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The injections of a run. The same trace is replayed for every strategy.
 *
 * <p>A trace file has the header {@code time_s,kind,replica,value}, followed by one injection per
 * line. The kinds are {@code delay_ms}, {@code cpu_percent} (the share that other processes use)
 * and {@code limit_percent} (the share that the replica may use). Empty lines and lines that begin
 * with {@code #} are ignored.
 *
 * @param injections the injections in chronological order
 * @param endSeconds the time after which no more requests arrive
 */
record InjectionTrace(List<Injection> injections, double endSeconds) {
  private static final String HEADER = "time_s,kind,replica,value";
  private static final int LAST_SECOND = 3_600;

  /**
   * Returns the times in nanoseconds at which the conditions change. Interval k lasts from boundary
   * k to the next one. The time before the first boundary is the warm-up, which is not evaluated.
   */
  long[] boundaries() {
    return injections.isEmpty()
        ? new long[] {0}
        : injections.stream()
            .mapToLong(injection -> (long) (injection.timeSeconds() * 1e9))
            .distinct()
            .toArray();
  }

  /**
   * Parses a trace file.
   *
   * @param name the name of the file, for error messages
   * @param replicas the number of replicas, which are named r1, r2 and so on
   * @param tailSeconds how long the run continues after the last injection
   * @throws IllegalArgumentException if a line is invalid. The message names the file and the line.
   */
  static InjectionTrace parse(String name, List<String> lines, int replicas, double tailSeconds) {
    List<Injection> injections = new ArrayList<>();
    boolean hasHeader = false;
    int line = 0;
    try {
      for (String text : lines) {
        line++;
        String content = text.strip();
        if (content.isEmpty() || content.startsWith("#")) {
          continue;
        }
        if (hasHeader) {
          Injection next = injection(content.split(",", -1), replicas);
          Injection last = Iterables.getLast(injections, next);
          checkArgument(last.timeSeconds() <= next.timeSeconds(), "times must not decrease");
          injections.add(next);
        }
        hasHeader = hasHeader || content.replace(" ", "").equals(HEADER);
        checkArgument(hasHeader, "the header must be '%s'", HEADER);
      }
      checkArgument(hasHeader, "the header must be '%s'", HEADER);
      checkArgument(!injections.isEmpty(), "there must be at least one injection");
      return new InjectionTrace(
          injections, Iterables.getLast(injections).timeSeconds() + tailSeconds);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "trace file '%s', line %d: %s".formatted(name, Math.max(1, line), e.getMessage()), e);
    }
  }

  private static Injection injection(String[] fields, int replicas) {
    checkArgument(fields.length == 4, "there must be 4 fields, not %s", fields.length);
    double time = number("time_s", fields[0], 0, LAST_SECOND);
    String word = fields[1].strip();
    int number = Stream.of(Kind.values()).map(Kind::toString).toList().indexOf(word);
    checkArgument(
        number >= 0, "kind must be delay_ms, cpu_percent or limit_percent, not '%s'", word);
    Kind kind = Kind.values()[number];
    String id = fields[2].strip();
    int replica = IntStream.rangeClosed(1, replicas).mapToObj(r -> "r" + r).toList().indexOf(id);
    checkArgument(replica >= 0, "replica must be one of r1 to r%s, not '%s'", replicas, id);
    double value = number("a " + kind, fields[3], kind.min, kind.max) / kind.scale;
    return new Injection(time, kind, replica, value);
  }

  private static double number(String what, String field, int min, int max) {
    Double value = Doubles.tryParse(field.strip());
    checkArgument(
        value != null && value >= min && value <= max,
        "%s must be a number from %s to %s, not '%s'",
        what,
        min,
        max,
        field.strip());
    return value;
  }
}
