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
 * The injections of a run, recorded once and replayed identically for every strategy.
 *
 * <p>As text: a header line {@code time_s,kind,replica,value}, then one injection per line. Kinds:
 * {@code delay_ms}, {@code cpu_percent} (share that others use), {@code limit_percent} (share that
 * the replica may use). Empty lines and lines that begin with {@code #} are ignored.
 *
 * @param injections in chronological order
 * @param endSeconds no request arrives later
 */
record InjectionTrace(List<Injection> injections, double endSeconds) {
  private static final String HEAD = "time_s,kind,replica,value";
  private static final int LAST_SECOND = 3_600;

  /**
   * Returns the times at which conditions change: interval k lasts from the k-th of them to the
   * next. The time before the first is warm-up, which is not evaluated.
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
   * Parses a trace.
   *
   * @param name name of the file, for messages
   * @param replicas number of replicas, whose names are r1, r2, ...
   * @param tailSeconds how long the run continues after the last injection
   * @throws IllegalArgumentException with file, line and rule
   */
  static InjectionTrace parse(String name, List<String> lines, int replicas, double tailSeconds) {
    List<Injection> injections = new ArrayList<>();
    boolean headed = false;
    int line = 0;
    try {
      for (String text : lines) {
        line++;
        String content = text.strip();
        if (content.isEmpty() || content.startsWith("#")) {
          continue;
        }
        if (headed) {
          Injection next = injection(content.split(",", -1), replicas);
          Injection last = Iterables.getLast(injections, next);
          checkArgument(last.timeSeconds() <= next.timeSeconds(), "times must not go back");
          injections.add(next);
        }
        headed = headed || content.replace(" ", "").equals(HEAD);
        checkArgument(headed, "the head must be '%s'", HEAD);
      }
      checkArgument(headed, "the head must be '%s'", HEAD);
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
    double value = number("a " + kind, fields[3], kind.least, kind.most) / kind.scale;
    return new Injection(time, kind, replica, value);
  }

  private static double number(String what, String field, int least, int most) {
    Double value = Doubles.tryParse(field.strip());
    checkArgument(
        value != null && value >= least && value <= most,
        "%s must be a number from %s to %s, not '%s'",
        what,
        least,
        most,
        field.strip());
    return value;
  }
}
