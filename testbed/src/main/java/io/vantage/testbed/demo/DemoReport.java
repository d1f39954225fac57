package io.vantage.testbed.demo;

/**
 * The results of a demo in which every step succeeded. {@code --json} prints these fields.
 *
 * @param emulated whether the switches were emulated instead of Open vSwitch
 * @param links number of links between switches
 * @param pings number of pings before and after the crash, all of which were answered
 * @param retriedPings number of those that needed a second attempt
 * @param failoverMs longest time for which a client waited after the leader was killed
 * @param flowRules number of acknowledged flow rules, all of which survived the crash
 */
record DemoReport(
    boolean emulated,
    int switches,
    int links,
    int hosts,
    long pings,
    long retriedPings,
    Move move,
    double failoverMs,
    int flowRules) {
  private static final int BAR_WIDTH = 40;

  /**
   * A leader transfer by SEER, with the median response times around it.
   *
   * @param reason SEER's own explanation
   * @param reactionMs time from the start of the delay until the new leader was in place
   * @param requests number of packet-ins and flow rules meanwhile, none of which failed
   */
  record Move(
      String partition,
      String from,
      String to,
      String reason,
      double reactionMs,
      double normalMs,
      double delayedMs,
      double movedMs,
      int requests) {}

  /** Returns the summary as text. */
  String summary() {
    return """
    The controller's response time:
    %s
    %s
    %s
    SEER moved the leader by itself, and none of %d packet-ins and REST requests failed.
    The network survived the crash of a leader, and lost no flow rule. %s\
    """
        .formatted(
            bar("at the start", move.normalMs),
            bar("with the delay", move.delayedMs),
            bar("after SEER's move", move.movedMs),
            move.requests,
            retriedPings == 0
                ? "No ping was lost."
                : retriedPings + " of " + pings + " pings needed a second attempt.");
  }

  private String bar(String label, double millis) {
    double longest = Math.max(move.delayedMs, move.normalMs);
    int length = (int) Math.ceil(BAR_WIDTH * millis / longest);
    return "  %-18s %4.0f ms  %s".formatted(label, millis, "#".repeat(length));
  }
}
