package io.vantage.apps.verification;

import io.vantage.model.ConnectPoint;
import io.vantage.model.Host;
import io.vantage.model.packet.Payload;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowRule;
import java.util.List;
import java.util.Optional;

/**
 * The result of tracing one packet.
 *
 * @param reason where the packet arrives, or why it does not
 * @param hops the ports at which the packet and its copies enter switches, in order
 * @param delivery the host that gets the packet, if any
 * @param isCertain false if an app has requested the packet, if it meets the action {@code normal},
 *     or if the switch may choose among rules
 */
public record Trace(
    Outcome outcome,
    String reason,
    List<ConnectPoint> hops,
    List<Step> steps,
    Optional<Delivery> delivery,
    boolean isCertain) {
  /** A packet as it reaches a host, after any translation of its addresses. */
  public record Delivery(Host host, Payload.Ip packet) {}

  /** The outcome of a trace. */
  public enum Outcome {
    /** The packet arrives. */
    ALLOWED,
    /** A rule keeps the packet from arriving. */
    DENIED,
    /** No rule drops the packet, but a host is unknown or unreachable. */
    UNKNOWN
  }

  /**
   * A rule that the packet matches.
   *
   * @param at the port at which the packet has entered the switch
   * @param rule the rule as its app requested it. It has no owner if it was found on the switch but
   *     no app has requested it
   * @param shadowed rules of the same or a lower priority that also match, and would do something
   *     else
   * @param refused rules that would have matched first if the switch had not rejected them
   * @param overruledBy the app that drops or forwards the packet, although this rule would forward
   *     it
   */
  public record Step(
      ConnectPoint at,
      FlowRule rule,
      List<FlowRule> shadowed,
      List<FlowEntry> refused,
      Optional<String> overruledBy) {
    Step overruledBy(String app) {
      return new Step(at, rule, shadowed, refused, Optional.of(app));
    }

    /**
     * Returns a note for the user if a rule of the same priority also matches, because the switch
     * may then choose either (OpenFlow 1.3, section 5.3).
     */
    Optional<String> priorityTieNote() {
      return shadowed.stream()
          .filter(other -> other.priority() == rule.priority())
          .findFirst()
          .map(other ->
              ", but the switch may choose %s instead, since the priorities are equal"
                  .formatted(RuleTables.name(other)));
    }
  }

  /** Returns the trace of a packet that could not even start. */
  public static Trace unknown(String reason) {
    return new Trace(Outcome.UNKNOWN, reason, List.of(), List.of(), Optional.empty(), true);
  }

  Trace withReason(String other) {
    return new Trace(outcome, other, hops, steps, delivery, isCertain);
  }

  /**
   * Returns the first trace whose outcome is not the expected one, or the first trace if all are as
   * expected.
   */
  public static Trace firstUnexpected(Outcome expected, List<Trace> traces) {
    return traces.stream()
        .filter(trace -> trace.outcome != expected)
        .findFirst()
        .orElse(traces.get(0));
  }
}
