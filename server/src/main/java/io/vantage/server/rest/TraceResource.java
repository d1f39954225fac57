package io.vantage.server.rest;

import static io.vantage.model.InvalidFieldException.checkField;
import static java.util.function.Predicate.not;

import io.vantage.apps.verification.Expectation;
import io.vantage.apps.verification.PacketTracer;
import io.vantage.apps.verification.SwitchTrace;
import io.vantage.apps.verification.TestTraffic;
import io.vantage.apps.verification.Trace;
import io.vantage.model.DatapathId;
import io.vantage.model.PortNumbers;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.text.ActionText;
import io.vantage.model.text.MatchText;
import io.vantage.server.admin.Tracers;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.PortNumber;
import io.vantage.server.api.network.TraceApi;
import io.vantage.server.api.schema.FieldError;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Serves traces of packets, and tests of policies. */
record TraceResource(Tracers tracers) implements TraceApi {
  private static final Action TO_CONTROLLER = new Action.Output(PortNumbers.CONTROLLER);

  @Override
  public TraceResponse tracePacket(String from, String to, String traffic) {
    TestTraffic packets;
    try {
      packets = TestTraffic.parse(from, to, traffic);
    } catch (IllegalArgumentException e) {
      throw ApiException.badRequest("query", String.valueOf(e.getMessage()));
    }
    return new TraceResponse(
        exchange(packets, tracers.ofDesiredRules()),
        exchange(packets, tracers.ofRulesOnSwitches(/* fresh= */ false)));
  }

  @Override
  public SwitchTraceResponse traceInSwitch(DatapathId dpid, String fields, Optional<String> frame) {
    checkField(
        frame.isEmpty() || frame.get().matches("(\\p{XDigit}{2}){14,}+"),
        "frame",
        "must be at least 14 bytes in hexadecimal");
    PacketFields packet;
    try {
      packet =
          SwitchTrace.packet(
              MatchText.parse(fields, tracers.state().target(dpid)),
              frame.map(HexFormat.of()::parseHex));
    } catch (IllegalArgumentException e) {
      throw ApiException.badRequest("packet", String.valueOf(e.getMessage()));
    }
    SwitchTrace trace = tracers.ofRulesOnSwitches(/* fresh= */ true).inSwitch(dpid, packet);
    return new SwitchTraceResponse(
        trace.rules().stream().map(rule -> toRule(rule, Optional.empty())).toList(),
        trace.outputs().stream()
            .map(
                out ->
                    new TracedOutput(
                        new PortNumber(out.port()),
                        changes(packet, out.packet()),
                        HexFormat.of().formatHex(out.packet().frame())))
            .toList(),
        trace.incomplete());
  }

  private static String changes(PacketFields before, PacketFields after) {
    return after.exactMatch().fields().stream()
        .filter(value -> !before.meets(value))
        .map(MatchText::text)
        .collect(Collectors.joining(","));
  }

  private TracedExchange exchange(TestTraffic packets, PacketTracer tracer) {
    TracedPacket packet = follow(packets, tracer);
    Optional<TracedPacket> reply =
        packets
            .replies(tracers.state().topology())
            .filter(any -> packet.arrives())
            .map(replies -> follow(replies, tracer));
    return new TracedExchange(
        packet.arrives() && reply.map(TracedPacket::arrives).orElse(true), packet, reply);
  }

  /**
   * Traces one packet to each address of the receiver, or to each backend of a load-balanced
   * service. If any packet is lost, the result is the trace of that packet.
   */
  private TracedPacket follow(TestTraffic traffic, PacketTracer tracer) {
    Trace trace = Trace.firstUnexpected(Trace.Outcome.ALLOWED, traffic.trace(tracer, false));
    boolean arrives = trace.outcome() == Trace.Outcome.ALLOWED;
    List<String> remoteApps = tracers.remoteForwarders();
    String reason = trace.reason();
    if (arrives
        && !remoteApps.isEmpty()
        && trace.steps().stream().anyMatch(step -> step.rule().actions().contains(TO_CONTROLLER))) {
      reason +=
          ", provided that %s forwards it or passes it on: no rule does, and a trace cannot follow an app's code"
              .formatted(String.join(" or ", remoteApps));
    }
    return new TracedPacket(
        arrives, reason, trace.hops(), trace.steps().stream().map(TraceResource::toStep).toList());
  }

  private static TraceStep toStep(Trace.Step step) {
    List<TracedRule> skipped = new ArrayList<>();
    step.refused().forEach(entry -> skipped.add(toRule(entry.rule(), Optional.of(entry.reason()))));
    step.shadowed().forEach(rule -> skipped.add(toRule(rule, Optional.empty())));
    return new TraceStep(
        step.at().dpid(),
        Integer.toUnsignedLong(step.at().port()),
        toRule(step.rule(), Optional.empty()),
        skipped);
  }

  private static TracedRule toRule(FlowRule rule, Optional<String> refusal) {
    return new TracedRule(
        rule.table(),
        rule.priority(),
        rule.match().fields().isEmpty() ? "any" : MatchText.text(rule.match()),
        ActionText.text(rule),
        rule.owner(),
        refusal);
  }

  @Override
  public PolicyTestResponse testPolicy(PolicyTestRequest request) {
    List<String> lines = request.tests();
    List<Expectation> expectations = new ArrayList<>();
    List<FieldError> errors = new ArrayList<>();
    for (int i = 0; i < lines.size(); i++) {
      try {
        expectations.add(Expectation.parse(lines.get(i)));
      } catch (IllegalArgumentException e) {
        errors.add(new FieldError("tests[" + i + "]", String.valueOf(e.getMessage())));
      }
    }
    ApiException.check(errors);
    PacketTracer tracer = tracers.ofPolicies();
    List<PolicyTestResult> results = new ArrayList<>();
    for (int i = 0; i < lines.size(); i++) {
      Trace trace = expectations.get(i).test(tracer);
      boolean passed = trace.outcome() == expectations.get(i).outcome();
      results.add(new PolicyTestResult(lines.get(i), passed, trace.outcome(), trace.reason()));
    }
    return new PolicyTestResponse(
        results.stream().filter(not(PolicyTestResult::passed)).count(),
        results,
        tracers.stoppedAppWarnings());
  }
}
