package io.vantage.apps.verification;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.apps.support.SettingLine;
import io.vantage.apps.verification.Trace.Outcome;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The outcome that a user expects for some traffic, such as {@code h1 to h5 tcp/80: denied}. */
public record Expectation(TestTraffic traffic, Outcome outcome) {
  private static final Pattern LINE =
      Pattern.compile("(\\S+)\\s+to\\s+(\\S+)(?:\\s+(\\S+))?\\s*:\\s*([^\\s:]+)");
  private static final List<String> OUTCOMES = List.of("allowed", "denied");

  /**
   * Parses {@code FROM to TO [PROTOCOL[/PORT]]: allowed|denied}.
   *
   * @throws IllegalArgumentException if the text is invalid. The message says which part is wrong
   */
  public static Expectation parse(String text) {
    return parse(text, UnaryOperator.identity());
  }

  /** Parses a line, in which a function replaces the name of each host by its address. */
  public static Expectation parse(String text, UnaryOperator<String> addresses) {
    Matcher line = LINE.matcher(text.strip());
    checkArgument(line.matches(), "must be like 'h1 to h5 tcp/80: denied'");
    String outcome = line.group(4);
    checkArgument(
        OUTCOMES.contains(outcome),
        "must end in allowed or denied, not '%s'%s",
        outcome,
        SettingLine.hint(outcome, OUTCOMES));
    return new Expectation(
        TestTraffic.parse(
            addresses.apply(line.group(1)),
            addresses.apply(line.group(2)),
            Objects.requireNonNullElse(line.group(3), "ping")),
        outcome.equals("allowed") ? Outcome.ALLOWED : Outcome.DENIED);
  }

  /**
   * Traces the traffic, and returns a trace with an unexpected outcome if there is one. Traffic is
   * allowed only if its reply arrives too, and denied only if not even the first packet does.
   * Traffic that should be denied is also tested with link-local addresses. Traffic that should be
   * allowed is not, because hosts with other addresses do not depend on their link-local ones.
   */
  public Trace test(PacketTracer tracer) {
    if (outcome == Outcome.DENIED) {
      return Trace.firstUnexpected(outcome, traffic.trace(tracer, /* linkLocal= */ true));
    }
    Exchange exchange = Exchange.follow(traffic, tracer);
    return exchange
        .reply()
        .filter(reply -> reply.outcome() != Outcome.ALLOWED)
        .map(reply ->
            reply.withReason("the request arrives, but its reply is lost: " + reply.reason()))
        .orElse(exchange.packet());
  }
}
