package io.vantage.server.api.network;

import io.vantage.apps.verification.Trace;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.server.api.PortNumber;
import io.vantage.server.api.schema.Body;
import io.vantage.server.api.schema.Bounds;
import io.vantage.server.api.schema.Default;
import io.vantage.server.api.schema.Description;
import io.vantage.server.api.schema.RequestBody;
import io.vantage.server.api.schema.RequiresRole;
import io.vantage.server.api.schema.Role;
import io.vantage.server.api.schema.Route;
import java.util.List;
import java.util.Optional;

/** Follows packets through the flow rules, and finds out why hosts cannot talk. */
@Description("Traces of packets, and tests of what the policies allow.")
public interface TraceApi {
  String HOST = "name, IP address or MAC address.";

  @Description("A flow rule, as text.")
  record TracedRule(
      @Description("Flow table.") int table,
      @Description("Priority.") int priority,
      @Description("The match, or 'any' if the rule matches all packets.") String match,
      @Description("Actions and instructions, or 'drop' if there are none.") String actions,
      @Description("The owner, or empty for a rule that is only on the switch.") String owner,
      @Description("Why the rule exists, or empty if its owner has not said.") String purpose,
      @Description("Why the switch has refused the rule.") Optional<String> refusal) {}

  @Description("A rule that the packet matches.")
  record TraceStep(
      DatapathId dpid,
      @Description("Port by which the packet has entered the switch.") long port,
      TracedRule rule,
      @Description(
              "The app that drops or forwards the packet, although this rule would forward it.")
          Optional<String> overruledBy,
      @Description("Rules that match too, but were refused or have a lower priority.")
          List<TracedRule> skipped) {}

  @Description("The path of one packet.")
  record TracedPacket(
      @Description("Whether the packet arrives.") boolean arrives,
      @Description("Where it arrives, or why it does not.") String reason,
      @Description("The ports by which the packet and its copies enter switches, in order.")
          List<ConnectPoint> hops,
      @Description(
              "The rules that the packet matches, except those that only send it to the next"
                  + " table.")
          List<TraceStep> steps) {}

  @Description("The paths of a packet and its reply through one set of rules.")
  record TracedExchange(
      @Description("Whether both the packet and its reply arrive.") boolean works,
      TracedPacket packet,
      Optional<TracedPacket> reply) {}

  /** Whether one host can reach another. */
  enum Reach {
    WORKS,
    BROKEN,
    UNKNOWN
  }

  @Description("The result for a whole conversation, including its ARP.")
  record TraceVerdict(
      @Description("Whether the hosts can talk.") Reach outcome,
      @Description("One sentence for people, which names the cause of a fault.") String sentence,
      @Description(
              "The port at which the fault is, or by which the packet has entered the faulty switch.")
          Optional<ConnectPoint> at) {}

  @Description("A trace through the desired rules, and one through those on the switches.")
  record TraceResponse(TraceVerdict verdict, TracedExchange desired, TracedExchange onSwitches) {}

  @Description("A packet that leaves a switch.")
  record TracedOutput(
      PortNumber port,
      @Description("The fields that the rules have changed, in the form of a match.")
          String changes,
      @Description("The whole frame, in hexadecimal.") String frame) {}

  @Description("The way of a packet through the tables of one switch.")
  record SwitchTraceResponse(
      @Description("The rules that the packet matches, in order.") List<TracedRule> rules,
      @Description("The copies that leave the switch. Without any, the packet is dropped.")
          List<TracedOutput> outputs,
      @Description(
              "Why rules and outputs may be missing, for example because of connection tracking.")
          Optional<String> incomplete) {}

  @Description("Expectations to check.")
  @RequestBody(examples = "{\"tests\": [\"h1 to h5 tcp/80: denied\"]}")
  record PolicyTestRequest(
      @Description("Lines of the form FROM to TO [PROTOCOL[/PORT]]: allowed|denied.")
          @Bounds(min = 1, max = 10_000)
          List<String> tests) {}

  @Description("The result of one test.")
  record PolicyTestResult(
      @Description("The test, as it was given in the request.") String test,
      @Description("Whether the outcome is the expected one.") boolean passed,
      @Description(
              "What happens to the packets. The outcome is 'unknown' when a host is not known"
                  + " or cannot be reached.")
          Trace.Outcome outcome,
      @Description("Where the packets arrive, or what drops them.") String reason) {}

  @Description("The results of tests.")
  record PolicyTestResponse(
      @Description("Number of tests that have failed.") long failed,
      @Description("In the order of the tests.") List<PolicyTestResult> results,
      @Description(
              "Names the policy apps that are stopped. Their rules still apply, but may not"
                  + " reflect their current settings.")
          List<String> warnings) {}

  @Route(
      value = "GET trace",
      notes = "Sends no packet. The masters read the rules on the switches every 5 s.")
  @Description("Follows a packet and its reply, rule by rule")
  TraceResponse tracePacket(
      @Description("The sender: " + HOST) String from,
      @Description("The receiver, or the virtual IP address of a load-balanced service: " + HOST)
          String to,
      @Description("Kind of packet: 'tcp/PORT', 'udp/PORT', 'ip/NUMBER' or 'ping'.")
          @Default("\"ping\"")
          String traffic,
      @Description("A port whose link is assumed to have just failed, for example s1-eth2 or 1/2.")
          Optional<String> down);

  @Route(
      value = "POST trace",
      replicated = false,
      notes =
          "Sends each host ARP requests, and a ping or TCP SYN with the address of the other. This finds a missing route, a firewall or a closed port on a host.")
  @Description("Follows a packet and its reply, and also probes the hosts")
  TraceResponse probeConversation(
      @Description("The sender: " + HOST) String from,
      @Description("The receiver, or the virtual IP address of a load-balanced service: " + HOST)
          String to,
      @Description("Kind of packet: 'tcp/PORT', 'udp/PORT', 'ip/NUMBER' or 'ping'.")
          @Default("\"ping\"")
          String traffic);

  @Route(
      value = "GET switches/{dpid}/trace",
      notes =
          "Sends no packet. It uses the rules that are on the switch now, including those of other controllers.")
  @Description("Follows any packet through the tables of one switch, like ofproto/trace")
  SwitchTraceResponse traceInSwitch(
      DatapathId dpid,
      @Description(
              "The packet's fields in the form of a match, for example in_port=1,tcp,tcp_dst=80. Other fields are 0.")
          String packet,
      @Description("A whole frame in hexadecimal, to which these fields are applied.")
          Optional<String> frame);

  @RequiresRole(Role.VIEWER)
  @Route(
      value = "POST policy/tests",
      notes =
          "Sends no packet and changes nothing. If segments are being changed, it first"
              + " waits until that change is complete.")
  @Description("Checks expectations against the desired rules")
  PolicyTestResponse testPolicy(@Body PolicyTestRequest tests);
}
