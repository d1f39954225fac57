package io.vantage.testbed.experiment.plan;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Ordering;
import com.google.common.primitives.Doubles;
import io.vantage.testbed.topology.Sites;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.commons.text.StringTokenizer;
import org.jgrapht.alg.util.UnorderedPair;

/**
 * Round-trip times that were measured between sites. They replace the delays of the topology for
 * the messages of replicas. Each value holds in both directions until the next one for the same
 * sites. Before its first value, a pair of sites has its median.
 *
 * @param rttMillis the round-trip times by pair of sites, and by seconds since the end of the
 *     warm-up
 * @param seconds the times at which any value changes
 */
public record RecordedDelays(
    Map<UnorderedPair<Integer, Integer>, NavigableMap<Double, Double>> rttMillis,
    NavigableSet<Double> seconds) {
  public static final RecordedDelays NONE = new RecordedDelays(Map.of(), new TreeSet<>());

  /** The time at which every pair of sites has its median. */
  public static final double BEFORE_START = Double.NEGATIVE_INFINITY;

  private static final List<String> COLUMNS = List.of("time_s", "from", "to", "rtt_ms");
  private static final double MAX_RTT_MILLIS = 10_000;

  /**
   * Parses a file in CSV, whose rows may have any order.
   *
   * @param name the name of the file, for error messages
   * @throws IllegalArgumentException if a line is invalid. The message names that line.
   */
  static RecordedDelays parse(String name, String text, Sites sites) {
    // Spreadsheets begin the file with a byte order mark.
    List<String> lines = text.replace("\uFEFF", "").stripTrailing().lines().toList();
    checkArgument(
        lines.size() > 1 && cells(lines.get(0)).equals(COLUMNS),
        "%s must have the line %s, and below it at least one row such as 0.5,Paris,Rome,23.1",
        name,
        String.join(",", COLUMNS));
    RecordedDelays delays = new RecordedDelays(new LinkedHashMap<>(), new TreeSet<>());
    for (int i = 1; i < lines.size(); i++) {
      try {
        if (!lines.get(i).isBlank()) {
          delays.add(cells(lines.get(i)), sites);
        }
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException(
            "%s, line %d: %s".formatted(name, i + 1, e.getMessage()), e);
      }
    }
    delays
        .rttMillis
        .values()
        .forEach(series ->
            series.put(
                BEFORE_START,
                Ordering.natural().sortedCopy(series.values()).get((series.size() - 1) / 2)));
    return delays;
  }

  private static List<String> cells(String line) {
    return StringTokenizer.getCSVInstance(line).getTokenList();
  }

  private void add(List<String> cells, Sites sites) {
    checkArgument(
        cells.size() == COLUMNS.size(),
        "a row needs the four values %s",
        String.join(",", COLUMNS));
    double time = number("time_s", cells.get(0), ExperimentFile.MAX_SECONDS);
    int from = sites.named(cells.get(1));
    int to = sites.named(cells.get(2));
    checkArgument(from != to, "from and to must be different sites");
    Double before =
        rttMillis
            .computeIfAbsent(UnorderedPair.of(from, to), first -> new TreeMap<>())
            .put(time, number("rtt_ms", cells.get(3), MAX_RTT_MILLIS));
    checkArgument(
        before == null,
        "these sites already have a value at this time. One row covers both directions");
    seconds.add(time);
  }

  private static double number(String column, String text, double max) {
    Double value = Doubles.tryParse(text);
    checkArgument(
        value != null && value >= 0 && value <= max,
        "%s must be a number from 0 to %s, not '%s'",
        column,
        (long) max,
        text);
    return Math.abs(value); // -0 is a different key.
  }

  /** Returns the one-way delays at a time, in the form of {@link Sites#delaysTo}. */
  public double[][] delaysTo(Sites sites, int[] replicaSites, double atSeconds) {
    double[][] delays = sites.delaysTo(replicaSites);
    for (int end = 0; end < delays.length; end++) {
      int site = end < replicaSites.length ? replicaSites[end] : end - replicaSites.length;
      for (int replica = 0; replica < replicaSites.length; replica++) {
        NavigableMap<Double, Double> series =
            rttMillis.get(UnorderedPair.of(site, replicaSites[replica]));
        if (series != null) {
          delays[end][replica] = series.floorEntry(atSeconds).getValue() / 2;
        }
      }
    }
    return delays;
  }

  public boolean isEmpty() {
    return rttMillis.isEmpty();
  }
}
