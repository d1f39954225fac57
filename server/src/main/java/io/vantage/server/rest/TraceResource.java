package io.vantage.server.rest;

import static io.vantage.model.InvalidFieldException.checkField;
import static java.util.function.Predicate.not;

import io.vantage.apps.verification.Exchange;
import io.vantage.apps.verification.Expectation;
import io.vantage.apps.verification.PacketTracer;
import io.vantage.apps.verification.SwitchTrace;
import io.vantage.apps.verification.Trace;
import io.vantage.model.DatapathId;
import io.vantage.model.MacAddress;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.ReservedMetadata;
import io.vantage.model.text.ActionText;
import io.vantage.model.text.MatchText;
import io.vantage.network.PolicyRegister;
import io.vantage.network.names.Names;
import io.vantage.network.names.UnknownNameException;
import io.vantage.server.admin.Administration;
import io.vantage.server.admin.Conversation;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.HostName;
import io.vantage.server.api.PortNumber;
import io.vantage.server.api.network.TraceApi;
import io.vantage.server.api.network.TraceApi.PolicyTestRequest;
import io.vantage.server.api.network.TraceApi.PolicyTestResponse;
import io.vantage.server.api.network.TraceApi.PolicyTestResult;
import io.vantage.server.api.network.TraceApi.SwitchTraceResponse;
import io.vantage.server.api.network.TraceApi.TraceResponse;
import io.vantage.server.api.network.TraceApi.TraceStep;
import io.vantage.server.api.network.TraceApi.TracedOutput;
import io.vantage.server.api.network.TraceApi.TracedPacket;
import io.vantage.server.api.network.TraceApi.TracedRule;
import io.vantage.server.api.schema.FieldError;
import io.vantage.southbound.Cookies;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Serves traces of packets, and tests of policies. */
record TraceResource(Administration admin) implements TraceApi {

  @Override
  public TraceResponse tracePacket(String from, String to, String traffic, Optional<String> down) {
    return diagnose(from, to, traffic, /* sendsProbes= */ false, down);
  }

  @Override
  public TraceResponse probeConversation(String from, String to, String traffic) {
    return diagnose(from, to, traffic, /* sendsProbes= */ true, Optional.empty());
  }

  private TraceResponse diagnose(
      String from, String to, String traffic, boolean sendsProbes, Optional<String> down) {
    try {
      Conversation.Diagnosis found =
          new Conversation(
                  admin,
                  HostName.parse(from),
                  HostName.parse(to),
                  traffic,
                  sendsProbes,
                  down.map(admin.state.names()::port))
              .diagnose();
      Names names = admin.state.names();
      return new TraceResponse(
          found.verdict(),
          toExchange(names, found.desired()),
          toExchange(names, found.onSwitches()));
    } catch (UnknownNameException e) {
      throw ApiException.notFound(e.getMessage());
    } catch (IllegalArgumentException e) {
      throw ApiException.badRequest("query", String.valueOf(e.getMessage()));
    }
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
              MatchText.parse(fields, admin.state.target(dpid)),
              frame.map(HexFormat.of()::parseHex));
    } catch (IllegalArgumentException e) {
      throw ApiException.badRequest("packet", String.valueOf(e.getMessage()));
    }
    SwitchTrace trace = admin.tracers.ofRulesOnSwitches(/* fresh= */ true).inSwitch(dpid, packet);
    Names names = admin.state.names();
    return new SwitchTraceResponse(
        trace.rules().stream().map(rule -> toRule(names, rule, Optional.empty())).toList(),
        trace.outputs().stream()
            .map(out ->
                new TracedOutput(
                    new PortNumber(out.port()),
                    changes(packet, out.packet()),
                    HexFormat.of().formatHex(out.packet().frame())))
            .toList(),
        trace.incomplete());
  }

  private static String changes(PacketFields before, PacketFields after) {
    return after.exactMatch().fields().stream()
        .filter(value ->
            !before.meets(value)
                && value.field() != PolicyRegister.REGISTER
                && !ReservedMetadata.REGISTERS.contains(value.field()))
        .map(MatchText::text)
        .collect(Collectors.joining(","));
  }

  private static TracedExchange toExchange(Names names, Exchange exchange) {
    return new TracedExchange(
        exchange.lost().isEmpty(),
        toPacket(names, exchange.packet()),
        exchange.reply().map(each -> toPacket(names, each)));
  }

  private static TracedPacket toPacket(Names names, Trace trace) {
    return new TracedPacket(
        trace.outcome() == Trace.Outcome.ALLOWED,
        trace.reason(),
        trace.hops(),
        trace.steps().stream().map(each -> toStep(names, each)).toList());
  }

  private static TraceStep toStep(Names names, Trace.Step step) {
    List<TracedRule> skipped = new ArrayList<>();
    step.refused()
        .forEach(entry -> skipped.add(toRule(names, entry.rule(), Optional.of(entry.reason()))));
    step.shadowed().forEach(rule -> skipped.add(toRule(names, rule, Optional.empty())));
    return new TraceStep(
        step.at().dpid(),
        Integer.toUnsignedLong(step.at().port()),
        toRule(names, step.rule(), Optional.empty()),
        step.overruledBy(),
        skipped);
  }

  private static TracedRule toRule(Names names, FlowRule rule, Optional<String> refusal) {
    return new TracedRule(
        rule.table(),
        rule.priority(),
        rule.match().fields().isEmpty() ? "any" : MatchText.text(rule.match()),
        ActionText.text(rule),
        rule.owner().isEmpty() && Cookies.isForeign(rule.cookie()) ? "(foreign)" : rule.owner(),
        names.insertInto(rule).purpose().text(),
        refusal);
  }

  @Override
  public PolicyTestResponse testPolicy(PolicyTestRequest request) {
    List<String> lines = request.tests();
    Names names = admin.state.names();
    List<Expectation> expectations = new ArrayList<>();
    List<FieldError> errors = new ArrayList<>();
    for (int i = 0; i < lines.size(); i++) {
      try {
        expectations.add(
            Expectation.parse(
                lines.get(i),
                host ->
                    Names.isName(host)
                        ? admin
                            .hosts
                            .resolve(HostName.parse(host), names)
                            .mac()
                            .map(MacAddress::toString)
                            .orElse(host)
                        : host));
      } catch (IllegalArgumentException e) {
        errors.add(new FieldError("tests[" + i + "]", String.valueOf(e.getMessage())));
      }
    }
    ApiException.check(errors);
    PacketTracer tracer = admin.tracers.ofPolicies();
    List<PolicyTestResult> results = new ArrayList<>();
    for (int i = 0; i < lines.size(); i++) {
      Trace trace = expectations.get(i).test(tracer);
      boolean passed = trace.outcome() == expectations.get(i).outcome();
      results.add(new PolicyTestResult(lines.get(i), passed, trace.outcome(), trace.reason()));
    }
    return new PolicyTestResponse(
        results.stream().filter(not(PolicyTestResult::passed)).count(),
        results,
        admin.tracers.stoppedAppWarnings());
  }
}
