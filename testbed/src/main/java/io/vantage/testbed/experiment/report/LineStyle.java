package io.vantage.testbed.experiment.report;

import java.util.List;
import java.util.Map;

/**
 * The style of a line, which is the same for a strategy or replica in every chart. The colours are
 * Okabe and Ito's palette for colour-blind readers, without yellow, which is too faint for a line.
 *
 * @param colour an HTML colour
 * @param dash an SVG dash pattern, or "none"
 */
record LineStyle(String colour, String dash) {
  private static final Map<String, LineStyle> STRATEGIES =
      Map.of(
          "native",
          new LineStyle("#888888", "7 3"),
          "nearest",
          new LineStyle("#000000", "4 3"),
          "rtt-only",
          new LineStyle("#e69f00", "2 2"),
          "seer-ols",
          new LineStyle("#cc79a7", "9 3 2 3"),
          "seer-en",
          new LineStyle("#56b4e9", "5 2"),
          "seer-ann",
          new LineStyle("#009e73", "12 3"),
          "vantage",
          new LineStyle("#0072b2", "none"),
          "best-fixed",
          new LineStyle("#444444", "3 1"),
          "oracle",
          new LineStyle("#d55e00", "9 2 2 2 2 2"));

  private static final List<String> REPLICAS =
      List.of("#0072b2", "#e69f00", "#009e73", "#cc79a7", "#56b4e9", "#d55e00", "#000000");
  private static final List<String> OWN_STRATEGIES =
      List.of("#009e73", "#cc79a7", "#e69f00", "#d55e00", "#56b4e9");
  private static final List<String> DASHES = List.of("1 3", "8 2", "3 1", "6 2 1 2");

  /**
   * Returns the style of a strategy or a replica. A variant such as {@code seer-en-p0} has the
   * colour of its base strategy.
   */
  static LineStyle of(String strategy) {
    if (strategy.matches("r[1-9]\\d?")) {
      return new LineStyle(colour(Integer.parseInt(strategy.substring(1)) - 1), "none");
    }
    String base = strategy.replaceFirst("(seer-[a-z]+)-.*", "$1");
    if (!STRATEGIES.containsKey(base)) {
      return new LineStyle(
          OWN_STRATEGIES.get(Math.floorMod(strategy.hashCode(), OWN_STRATEGIES.size())), "none");
    }
    String colour = STRATEGIES.get(base).colour();
    String dash = DASHES.get(Math.floorMod(strategy.hashCode(), DASHES.size()));
    return STRATEGIES.getOrDefault(strategy, new LineStyle(colour, dash));
  }

  /** Returns the colour of a replica, numbered from 0. */
  static String colour(int replica) {
    return REPLICAS.get(replica % REPLICAS.size());
  }
}
