package io.vantage.apps.verification;

import io.vantage.model.ConnectPoint;
import io.vantage.model.FlowEntry;
import io.vantage.model.FlowRule;
import java.util.List;
import java.util.Optional;

/**
 * The way of a packet.
 *
 * @param reason where it arrives, or what keeps it from that
 * @param hops the ports by which it and its copies enter switches, in order
 */
public record Trace(Outcome outcome, String reason, List<ConnectPoint> hops, List<Step> steps) {
  /** What becomes of a packet. */
  public enum Outcome {
    /** It arrives. */
    ALLOWED,
    /** A rule keeps it from arriving. */
    DENIED,
    /** No rule does, but a host is unknown or out of reach. */
    UNKNOWN
  }

  /**
   * A rule that the packet meets.
   *
   * @param at the port by which it has entered the switch
   * @param rule as its owner wrote it; without an owner if it is not among the desired rules
   * @param shadowed rules of no higher priority that match, too, and would do something else
   * @param refused rules that would have come first, had the switch not refused them
   */
  public record Step(
      ConnectPoint at, FlowRule rule, List<FlowRule> shadowed, List<FlowEntry> refused) {
    /**
     * Returns the end of a sentence if a rule of the same priority matches too, which leaves the
     * choice to the switch (OpenFlow 1.3, section 5.3).
     */
    Optional<String> tie() {
      return shadowed.stream()
          .filter(other -> other.priority() == rule.priority())
          .findFirst()
          .map(
              other ->
                  "; but the switch may choose %s instead, since the priorities are equal"
                      .formatted(RuleTables.name(other)));
    }
  }

  static Trace unknown(String reason) {
    return new Trace(Outcome.UNKNOWN, reason, List.of(), List.of());
  }

  /** Returns the first trace that has not this outcome, or else the first. */
  public static Trace firstUnlike(Outcome expected, List<Trace> traces) {
    return traces.stream()
        .filter(trace -> trace.outcome != expected)
        .findFirst()
        .orElse(traces.get(0));
  }
}
