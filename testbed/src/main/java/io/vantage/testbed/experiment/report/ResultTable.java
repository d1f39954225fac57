package io.vantage.testbed.experiment.report;

import com.google.common.collect.Iterables;
import io.vantage.testbed.experiment.plan.Experiment;
import io.vantage.testbed.experiment.run.ExperimentResult;
import io.vantage.testbed.experiment.run.ExperimentResult.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Formats results as text tables that are 80 characters wide. */
public final class ResultTable {
  /** Explains the columns. */
  public static final String LEGEND =
      """
      ±      95 % confidence interval of the difference from the row with *
      gain   reduction of the mean response time, compared with the row with *
      share  the gain as a share of the oracle's, if there is something to gain
      moves  changes of leaders in an average run, after the warm-up\
      """;

  private static final String ROW = "  %-18s %9s %7s %8s %8s %7s %6s %6s";

  private ResultTable() {}

  /** Returns the table of one experiment. */
  public static String of(ExperimentResult result) {
    Experiment experiment = result.experiment();
    List<Long> seeds = experiment.seeds();
    List<Row> rows = result.rows();
    List<String> lines = new ArrayList<>();
    lines.add(
        "%s, %s %s a second, %s"
            .formatted(
                experiment.title(),
                number(
                    experiment.load().perSecond() < 1 ? "%.2f" : "%.0f",
                    experiment.load().perSecond()),
                experiment.load().usesSwitches() ? experiment.load().kind() : "requests of clients",
                seeds.size() == 1
                    ? "seed " + seeds.get(0)
                    : "seeds " + seeds.get(0) + "-" + Iterables.getLast(seeds)));
    lines.add("replicas in " + rows.get(0).sites());
    lines.add(ROW.formatted("strategy", "mean ms", "±", "p50", "p99", "gain", "share", "moves"));
    rows.forEach(row -> lines.add(line(row)));
    for (Row row : rows) {
      if (row.movedSwitches() > 0) {
        lines.add(
            "  "
                + row.strategy()
                + number(
                    " left %.1f switches in another partition, on average", row.movedSwitches()));
      }
      if (row.unanswered() > 0) {
        lines.add(
            "  "
                + row.strategy()
                + number(
                    " left %.1f requests unanswered in one run, so its true times are longer",
                    row.unanswered()));
      }
    }
    if (seeds.size() > 1) {
      experiment.strategies().stream()
          .filter(name -> !name.equals(experiment.reference()))
          .forEach(name -> lines.add(verdict(result, name)));
    }
    return String.join("\n", lines) + "\n";
  }

  private static String line(Row row) {
    boolean isReference = row.strategy().equals(row.reference());
    return ROW.formatted(
            row.strategy() + (isReference ? " *" : ""),
            number("%.2f", row.meanMs()),
            isReference ? "" : number("%.2f", row.ci95Ms()),
            number("%.1f", row.p50Ms()),
            number("%.1f", row.p99Ms()),
            isReference ? "" : number("%.1f%%", row.gainPercent()),
            isReference ? "" : number("%.0f%%", row.oracleSharePercent()),
            number("%.1f", row.moves()))
        .stripTrailing();
  }

  /** Compares a strategy with the reference row, seed by seed. */
  private static String verdict(ExperimentResult result, String strategy) {
    Row row = result.row(strategy);
    double lead = result.row(row.reference()).meanMs() - row.meanMs();
    return String.format(
        Locale.ROOT,
        "  %s is %.2f ± %.2f ms %s than %s, which %s",
        strategy,
        Math.abs(lead),
        row.ci95Ms(),
        lead < 0 ? "slower" : "faster",
        row.reference(),
        Math.abs(lead) > row.ci95Ms() ? "is significant" : "may be chance");
  }

  /** Formats a number. An unknown one is left out. */
  public static String number(String format, double value) {
    return Double.isFinite(value) ? String.format(Locale.ROOT, format, value) : "";
  }
}
