package io.vantage.testbed.experiment;

import com.google.common.primitives.Doubles;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Formats results as text tables that are 80 characters wide. */
final class EvaluationTable {
  private static final String LEGEND =
      """
      ±      95 % confidence interval of the difference from native (native: its mean)
      gain%  reduction of the mean delay compared with native
      paper  the gain in the SEER paper, if the paper has measured this case
      share  the gain as a share of the oracle's, if the oracle gains at least 1 %
      moves  leader changes per partition and hour
      pause  seconds without a leader per partition and hour""";

  /**
   * The gains in percent that the SEER paper reports for Internet2 (arXiv 2104.01355, section VI).
   */
  private static final Map<String, Double> PAPER_GAINS =
      Map.of(
          "delay 7 seer-en", 23.4,
          "delay 7 seer-ann", 18.9,
          "delay 7 seer-ols", 11.3,
          "cpu 3 seer-en", 6.25,
          "cpu 5 seer-en", 17.1,
          "cpu 7 seer-en", 32.07,
          "limit 7 seer-en", 23.9,
          "limit 7 seer-ann", 15.2,
          "limit 7 seer-ols", 5.4);

  private EvaluationTable() {}

  /** Renders the rows of a {@link Cell}, which is one combination of parameters. */
  static String of(CellResult result) {
    ResultRow first = result.rows().get(0);
    List<Long> seeds = result.cell().seeds();
    StringBuilder table =
        new StringBuilder(
            "%s, %s, %d replicas, %s, requests from %s, %s\n"
                .formatted(
                    first.topology(),
                    first.scenario(),
                    first.replicas(),
                    first.partitions().equals("single") ? "one partition" : "regional partitions",
                    first.requests(),
                    seeds.size() == 1
                        ? "seed " + seeds.get(0)
                        : "seeds " + seeds.get(0) + "-" + seeds.get(seeds.size() - 1)));
    table.append(
        "  strategy             mean ms     ±    p50    p99 gain% paper share moves pause\n");
    for (ResultRow row : result.rows()) {
      table.append(
          String.format(
              Locale.ROOT,
              "  %-20s %7.2f %5s %6.1f %6.1f %5.1f %5s %5s %5.0f %5s\n",
              row.strategy(),
              row.meanMs(),
              formatIfKnown("%.2f", row.ci95Ms()),
              row.p50Ms(),
              row.p99Ms(),
              row.gainPercent(),
              formatIfKnown("%.1f", paperGain(row)),
              formatIfKnown("%.0f%%", row.oracleSharePercent()),
              row.transfersPerHour(),
              formatIfKnown("%.1f", row.unavailableMsPerHour() / 1e3)));
    }
    return table + verdict(result);
  }

  /** Compares the two best strategies, seed by seed. Returns nothing if that is not possible. */
  private static String verdict(CellResult result) {
    List<ResultRow> best =
        result.compared().stream()
            .filter(row -> !List.of(Trial.BEST_FIXED, Trial.ORACLE).contains(row.strategy()))
            .sorted(Comparator.comparingDouble(ResultRow::meanMs))
            .toList();
    int seeds = result.cell().seeds().size();
    if (best.size() < 2 || seeds < 2) {
      return "";
    }
    double[] leads = new double[seeds];
    Arrays.setAll(leads, i -> best.get(1).seedMeansMs().get(i) - best.get(0).seedMeansMs().get(i));
    double lead = best.get(1).meanMs() - best.get(0).meanMs();
    double uncertainty = CellResult.halfWidth(leads);
    return String.format(
        Locale.ROOT,
        "  %s is %.2f ± %.2f ms ahead of %s, which %s\n",
        best.get(0).strategy(),
        lead,
        uncertainty,
        best.get(1).strategy(),
        lead > uncertainty ? "is significant" : "may be chance");
  }

  private static double paperGain(ResultRow row) {
    boolean isInPaper = row.topology().equals("internet2") && row.partitions().equals("single");
    String key = row.scenario() + " " + row.replicas() + " " + row.strategy();
    return isInPaper ? PAPER_GAINS.getOrDefault(key, Double.NaN) : Double.NaN;
  }

  private static String formatIfKnown(String format, double value) {
    return Double.isNaN(value) ? "" : String.format(Locale.ROOT, format, value);
  }

  /** Renders all cells, followed by the notes. */
  static String all(List<CellResult> results) {
    return results.stream().map(result -> of(result) + "\n").collect(Collectors.joining())
        + notes(results);
  }

  /**
   * Returns the legend of the columns. If there are several networks, it adds the distribution of
   * the gains over them.
   */
  static String notes(List<CellResult> results) {
    boolean many = results.stream().map(each -> each.cell().topology()).distinct().count() > 1;
    return many ? LEGEND + "\n\n" + overNetworks(results) : LEGEND;
  }

  private static String overNetworks(List<CellResult> results) {
    Map<String, List<Double>> gains = new LinkedHashMap<>();
    for (CellResult result : results) {
      for (ResultRow row : result.compared()) {
        String key = "  %-7s %2d %-20s".formatted(row.scenario(), row.replicas(), row.strategy());
        gains.computeIfAbsent(key, k -> new ArrayList<>()).add(row.gainPercent());
      }
    }
    StringBuilder table =
        new StringBuilder("Gain in % over networks\n")
            .append(" ".repeat(33))
            .append(" count    min    p25 median    p75    max\n");
    gains.forEach(
        (key, values) -> {
          double[] sorted = Doubles.toArray(values);
          Arrays.sort(sorted);
          table.append("%s  %5d".formatted(key, sorted.length));
          for (double share : new double[] {0, 0.25, 0.5, 0.75, 1}) {
            double gain = CellResult.quantile(sorted, share);
            table.append(String.format(Locale.ROOT, " %6.1f", gain));
          }
          table.append('\n');
        });
    return table.toString();
  }
}
