package io.vantage.server.rest;

import io.vantage.apps.verification.PacketTracer;
import io.vantage.apps.verification.TestTraffic;
import io.vantage.apps.verification.Trace;
import io.vantage.model.Action;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.FlowCounters;
import io.vantage.model.FlowRule;
import io.vantage.model.PortNumbers;
import io.vantage.network.NetworkView;
import io.vantage.server.apps.BuiltInApps;
import io.vantage.server.openapi.Description;
import io.vantage.server.openapi.Route;
import io.vantage.server.text.ActionText;
import io.vantage.server.text.MatchText;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

@Description("The way of a packet through the rules.")
record TraceResource(ApiContext backend) {
  private static final String HOST = "IP address, MAC address, or name in Mininet, such as h1.";

  private static final Action TO_CONTROLLER = new Action.Output(PortNumbers.CONTROLLER);

  @Description("A flow rule, as text.")
  private record TracedRuleAnswer(
      @Description("Flow table.") int table,
      @Description("Priority.") int priority,
      @Description("Conditions; any for none.") String match,
      @Description("Actions and instructions; drop for none.") String actions,
      @Description("Owner; empty for a rule that is only on the switch.") String owner,
      @Description("Why the switch has refused it.") Optional<String> refusal) {
    static TracedRuleAnswer of(FlowRule rule, Optional<String> refusal) {
      List<String> actions = new ArrayList<>();
      rule.meter().ifPresent(meter -> actions.add("meter:" + meter));
      rule.actions().forEach(action -> actions.add(ActionText.text(action)));
      rule.gotoTable().ifPresent(table -> actions.add("goto_table:" + table));
      return new TracedRuleAnswer(
          rule.table(),
          rule.priority(),
          rule.match().fields().isEmpty() ? "any" : MatchText.text(rule.match()),
          actions.isEmpty() ? "drop" : String.join(",", actions),
          rule.owner(),
          refusal);
    }
  }

  @Description("A rule that the packet meets.")
  private record TraceStepAnswer(
      DatapathId dpid,
      @Description("Port by which the packet has entered the switch.") long port,
      TracedRuleAnswer rule,
      @Description("Rules that match, too, but are refused or have a lower priority.")
          List<TracedRuleAnswer> passedOver) {
    static TraceStepAnswer of(Trace.Step step) {
      List<TracedRuleAnswer> others = new ArrayList<>();
      step.refused()
          .forEach(
              entry -> others.add(TracedRuleAnswer.of(entry.rule(), Optional.of(entry.reason()))));
      step.shadowed().forEach(rule -> others.add(TracedRuleAnswer.of(rule, Optional.empty())));
      return new TraceStepAnswer(
          step.at().dpid(),
          Integer.toUnsignedLong(step.at().port()),
          TracedRuleAnswer.of(step.rule(), Optional.empty()),
          others);
    }
  }

  @Description("The way of one packet.")
  private record TracedWayAnswer(
      @Description("Whether it arrives.") boolean arrives,
      @Description("Where it arrives, or why it does not.") String reason,
      @Description("The ports by which it and its copies enter switches, in order.")
          List<ConnectPoint> hops,
      @Description("The rules that it meets, without those that only pass it on.")
          List<TraceStepAnswer> steps) {
    /** Of several addresses or backends, one that fails is the one to show. */
    static TracedWayAnswer of(TestTraffic traffic, PacketTracer tracer, List<String> remoteApps) {
      Trace trace = Trace.firstUnlike(Trace.Outcome.ALLOWED, traffic.follow(tracer, false));
      boolean arrives = trace.outcome() == Trace.Outcome.ALLOWED;
      boolean dependsOnApps =
          arrives
              && !remoteApps.isEmpty()
              && trace.steps().stream()
                  .anyMatch(step -> step.rule().actions().contains(TO_CONTROLLER));
      String condition =
          ", provided that %s forwards it or passes it on: no rule does, and a trace cannot follow an app's code"
              .formatted(String.join(" or ", remoteApps));
      return new TracedWayAnswer(
          arrives,
          trace.reason() + (dependsOnApps ? condition : ""),
          trace.hops(),
          trace.steps().stream().map(TraceStepAnswer::of).toList());
    }
  }

  @Description("The ways of a packet and its answer through one set of rules.")
  private record TracedExchangeAnswer(
      @Description("Whether both arrive.") boolean works,
      TracedWayAnswer packet,
      Optional<TracedWayAnswer> answer) {}

  @Description("A trace through the desired rules, and one through those on the switches.")
  private record TraceAnswer(TracedExchangeAnswer desired, TracedExchangeAnswer onSwitches) {}

  @Route(
      value = "GET trace",
      notes =
          "Sends no packet. The rules on the switches are as their masters have last read them, every 5 s.")
  @Description("Follows a packet and its answer, rule by rule")
  TraceAnswer tracePacket(
      @Description("Sender: " + HOST) Optional<String> from,
      @Description("Receiver, or the address of a service: " + HOST) Optional<String> to,
      @Description("tcp/PORT, udp/PORT, ip/NUMBER or ping, the default.")
          Optional<String> traffic) {
    TestTraffic packets;
    try {
      packets =
          TestTraffic.parse(required("from", from), required("to", to), traffic.orElse("ping"));
    } catch (IllegalArgumentException e) {
      throw Problem.badRequest("query", String.valueOf(e.getMessage()));
    }
    NetworkView view = backend.view();
    boolean forwards =
        !backend.apps().remote.takingPackets().isEmpty()
            || backend.apps().list().entrySet().stream()
                .filter(app -> app.getValue().run())
                .anyMatch(
                    app ->
                        !app.getValue().isBuiltIn()
                            || BuiltInApps.create(app.getKey()).takesAllPackets());
    return new TraceAnswer(
        exchange(packets, PacketTracer.ofDesiredRules(view, forwards)),
        exchange(
            packets,
            PacketTracer.ofSwitches(
                view,
                forwards,
                dpid ->
                    new RulesOnSwitches(backend, Set.of(dpid))
                        .on(dpid)
                        .filter(FlowCounters::isComplete)
                        .map(FlowCounters::rule)
                        .map(backend.apps().remote::withOwner))));
  }

  private static String required(String name, Optional<String> value) {
    return value.orElseThrow(() -> Problem.badRequest(name, "is missing"));
  }

  private TracedExchangeAnswer exchange(TestTraffic packets, PacketTracer tracer) {
    List<String> remoteApps = backend.apps().remote.takingPackets();
    TracedWayAnswer there = TracedWayAnswer.of(packets, tracer, remoteApps);
    Optional<TracedWayAnswer> back =
        packets
            .answers(backend.view().topology())
            .filter(any -> there.arrives)
            .map(answers -> TracedWayAnswer.of(answers, tracer, remoteApps));
    return new TracedExchangeAnswer(
        there.arrives && back.map(TracedWayAnswer::arrives).orElse(true), there, back);
  }
}
