package io.vantage.testbed.demo;

import io.vantage.testbed.lab.LabNetwork.PingReport;
import java.util.stream.Stream;

/**
 * The results of a demo that has run to its end. {@code --json} prints these fields.
 *
 * @param emulated whether the switches were emulated instead of Open vSwitch
 * @param links number of links between switches
 * @param failoverMs longest time for which a client waited after the leader was killed
 * @param flowRules number of acknowledged flow rules, all of which survived the crash
 */
record DemoReport(
    boolean emulated,
    int switches,
    int links,
    int hosts,
    Pings pings,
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

  /**
   * What the hosts saw. No lost ping was repeated.
   *
   * @param atStart one ping between each pair of hosts
   * @param duringCut the pings that ran while a link was cut, if the network has a link to spare
   * @param duringMove the pings that ran from before the delay until after SEER's move
   * @param duringCrash the pings that ran from before the crash until a new leader answered. They
   *     belong to running flows, which have their rules already.
   * @param afterCrash one ping between each pair of hosts, while one replica was down
   */
  record Pings(
      PingReport atStart,
      PingReport duringCut,
      PingReport duringMove,
      PingReport duringCrash,
      PingReport afterCrash) {
    boolean allAnswered() {
      return Stream.of(atStart, duringMove, duringCrash, afterCrash)
          .allMatch(each -> each.received() == each.sent());
    }
  }

  /** Returns the summary as text. */
  String summary() {
    return """
    The controller's response time:
    %s
    %s
    %s
    SEER moved the leader by itself, and none of %d packet-ins and REST requests failed.
    After the leader's crash, requests waited for %.1f s, and none of %d flow rules was lost.
    Running flows lost %s pings during the move, and %s during the crash.%s
    Between all pairs of hosts, %s pings were lost at the start, and %s after the crash.\
    """
        .formatted(
            bar("at the start", move.normalMs),
            bar("with the delay", move.delayedMs),
            bar("after SEER's move", move.movedMs),
            move.requests,
            failoverMs / 1e3,
            flowRules,
            lost(pings.duringMove),
            lost(pings.duringCrash),
            pings.duringCut.sent() == 0
                ? ""
                : "\nWhen a link was cut, they lost " + lost(pings.duringCut) + " pings.",
            lost(pings.atStart),
            lost(pings.afterCrash));
  }

  private static String lost(PingReport pings) {
    return (pings.sent() - pings.received()) + " of " + pings.sent();
  }

  private String bar(String label, double millis) {
    double longest = Math.max(move.delayedMs, move.normalMs);
    int length = (int) Math.ceil(BAR_WIDTH * millis / longest);
    return "  %-18s %4.0f ms  %s".formatted(label, millis, "#".repeat(length));
  }
}
