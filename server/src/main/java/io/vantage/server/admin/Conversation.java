package io.vantage.server.admin;

import com.google.common.collect.Streams;
import io.vantage.apps.policy.Endpoint;
import io.vantage.apps.support.Tracking;
import io.vantage.apps.verification.AddressResolution;
import io.vantage.apps.verification.Exchange;
import io.vantage.apps.verification.PacketTracer;
import io.vantage.apps.verification.TestTraffic;
import io.vantage.apps.verification.Trace;
import io.vantage.model.ConnectPoint;
import io.vantage.model.PortNumbers;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.GatewayMode;
import io.vantage.network.PortAlarm;
import io.vantage.network.names.Names;
import io.vantage.server.api.HostName;
import io.vantage.server.api.network.TraceApi.Reach;
import io.vantage.server.api.network.TraceApi.TraceVerdict;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Answers the question why one host cannot reach another. It checks the two hosts, the way of a
 * packet and of its reply, the ARP before them, and finally whether the hosts themselves reply. The
 * first fault is the verdict.
 *
 * <p>An instance serves one request, and blocks for some seconds at most.
 */
public final class Conversation {
  private static final Action TO_CONTROLLER = new Action.Output(PortNumbers.CONTROLLER);

  /** The fields by which connection tracking recognises a connection. */
  private static final Set<Field> ENDPOINT_FIELDS =
      Set.of(
          Field.IP_SRC,
          Field.IP_DST,
          Field.IPV6_SRC,
          Field.IPV6_DST,
          Field.TCP_SRC,
          Field.TCP_DST,
          Field.UDP_SRC,
          Field.UDP_DST);

  /** The verdict, and the traces that have led to it. */
  public record Diagnosis(TraceVerdict verdict, Exchange desired, Exchange onSwitches) {}

  /** Why the hosts cannot talk, or why that is unknown. */
  record Problem(Reach outcome, String cause, Optional<ConnectPoint> at) {
    static Optional<Problem> broken(String cause, ConnectPoint at) {
      return Optional.of(new Problem(Reach.BROKEN, cause, Optional.of(at)));
    }

    static Optional<Problem> unknown(String cause) {
      return Optional.of(new Problem(Reach.UNKNOWN, cause, Optional.empty()));
    }

    static Problem of(Trace lost, String cause) {
      return new Problem(Reach.BROKEN, cause, Streams.findLast(lost.hops().stream()));
    }
  }

  private final Tracers tracers;
  private final IntentStore intents;
  private final HostChecks checks;
  private final HostName from;
  private final HostName to;
  private final String kind;
  private final Optional<ConnectPoint> down;

  /**
   * Prepares a diagnosis.
   *
   * @param kind the traffic, for example {@code tcp/80}
   * @param sendsProbes whether to ask the hosts too, and not only to read rules
   * @param down a port whose link is assumed to have just failed
   * @throws IllegalArgumentException if the traffic is invalid, or a name is unknown
   */
  public Conversation(
      Administration admin,
      HostName from,
      HostName to,
      String kind,
      boolean sendsProbes,
      Optional<ConnectPoint> down) {
    TestTraffic.checkKind(kind);
    this.tracers = admin.tracers;
    this.intents = admin.intents;
    this.kind = kind;
    this.down = down;
    boolean mayProbe = sendsProbes && !GatewayMode.isOn(admin.state.view());
    if (mayProbe) {
      admin.hosts.search(List.of(from, to));
    }
    Names names = admin.state.names();
    this.from = admin.hosts.resolve(from, names);
    this.to = admin.hosts.resolve(to, names);
    this.checks =
        new HostChecks(admin.hosts, Optional.of(admin.replyProbes).filter(any -> mayProbe), names);
  }

  public Diagnosis diagnose() {
    // An address that no host has may be that of a service, or lie behind a router.
    boolean isToHost =
        Names.isName(to.text()) || to.mac().isPresent() || !checks.hosts().entries(to).isEmpty();
    Optional<Problem> absent =
        checks.whyAbsent(from).or(() -> isToHost ? checks.whyAbsent(to) : Optional.empty());
    Optional<TestTraffic> traffic = absent.isPresent() ? Optional.empty() : chooseAddresses();
    if (traffic.isEmpty()) {
      Problem problem =
          absent.orElse(
              new Problem(
                  Reach.UNKNOWN,
                  "no addresses of the same IP version are known for them",
                  Optional.empty()));
      Exchange none = new Exchange(Trace.unknown(problem.cause), Optional.empty());
      return new Diagnosis(verdict(problem), none, none);
    }
    PacketTracer real =
        withFailure(tracers.ofRulesOnSwitches(/* fresh= */ checks.replyProbes().isPresent()));
    Exchange desired = Exchange.follow(traffic.get(), withFailure(tracers.ofDesiredRules()));
    Exchange onSwitches = Exchange.follow(traffic.get(), real);
    Optional<Problem> problem =
        checks
            .findDuplicate(traffic.get())
            .or(() ->
                lossIn(onSwitches)
                    .map(loss -> withFailedIntent(loss, traffic.get()))
                    .map(loss -> checks.findOwnGateway(traffic.get()).orElse(loss)))
            .or(() -> findStoppedApp(onSwitches.packet()))
            .or(() ->
                checkHosts(traffic.get(), onSwitches.packet(), real)
                    .map(fault -> withNormalAction(fault, onSwitches)))
            .or(() -> doubtAbout(onSwitches, desired));
    return new Diagnosis(
        problem.map(this::verdict).orElseGet(() -> success(traffic.get())), desired, onSwitches);
  }

  private PacketTracer withFailure(PacketTracer tracer) {
    return down.map(tracer::withLinkDown).orElse(tracer);
  }

  private Optional<TestTraffic> chooseAddresses() {
    List<Endpoint> targets = checks.endpoints(to);
    return checks.endpoints(from).stream()
        .flatMap(source ->
            targets.stream()
                .filter(target ->
                    source.prefix().orElseThrow().isV4() == target.prefix().orElseThrow().isV4())
                .map(target -> TestTraffic.of(source, target, kind)))
        .findFirst();
  }

  /** Names what must recognise the reply by its connection. A trace assumes that it does. */
  private static Optional<String> trackerOf(Exchange exchange) {
    if (exchange.traces().anyMatch(Exchange::passesNat)) {
      return Optional.of("NAT");
    }
    return exchange.reply().stream()
        .flatMap(reply -> reply.steps().stream())
        .filter(step -> step.rule().match().fields().contains(Tracking.REPLY))
        .findAny()
        .map(step -> "the firewall");
  }

  private static boolean rewritesEndpoint(Trace packet) {
    return Exchange.actionsOf(packet)
        .flatMap(action -> action.writtenField().stream())
        .anyMatch(ENDPOINT_FIELDS::contains);
  }

  /** A failed intent may be why rules are missing. It may also be harmless, so the cause stays. */
  private Problem withFailedIntent(Problem loss, TestTraffic traffic) {
    return traffic
        .to()
        .mac()
        .flatMap(receiver -> intents.failureBetween(traffic.from().mac().orElseThrow(), receiver))
        .map(failure -> new Problem(loss.outcome, loss.cause + ", and " + failure, loss.at))
        .orElse(loss);
  }

  /** A host also seems silent if the action {@code normal} has dropped its ARP request. */
  private static Problem withNormalAction(Problem fault, Exchange exchange) {
    return exchange
            .traces()
            .flatMap(Exchange::actionsOf)
            .anyMatch(new Action.Output(PortNumbers.NORMAL)::equals)
        ? new Problem(
            fault.outcome,
            fault.cause
                + " (or the action normal separates the hosts, for example by the VLANs of their ports)",
            fault.at)
        : fault;
  }

  private Optional<Problem> lossIn(Exchange exchange) {
    return exchange
        .lost()
        .map(lost -> {
          boolean isReply = exchange.reply().isPresent();
          String cause = (isReply ? "the reply is lost: " : "") + tracers.causeOf(lost, isReply);
          return lost.isCertain() ? Problem.of(lost, cause) : Problem.unknown(cause).orElseThrow();
        });
  }

  /** The rules of a stopped app stay, and may still send it packets, such as pings to a gateway. */
  private Optional<Problem> findStoppedApp(Trace packet) {
    return Streams.findLast(packet.steps().stream())
        .map(Trace.Step::rule)
        .filter(rule -> packet.delivery().isEmpty() && rule.actions().contains(TO_CONTROLLER))
        .map(FlowRule::owner)
        .filter(tracers::isStopped)
        .map(app ->
            Problem.of(
                packet,
                "it goes to the app %s, which is stopped (see 'vantage app start %1$s')"
                    .formatted(app)));
  }

  /**
   * Checks the sender, and then the host that gets its packet. Lost ARP explains a silent host, but
   * does no harm if the host has a static entry.
   */
  private Optional<Problem> checkHosts(TestTraffic traffic, Trace packet, PacketTracer tracer) {
    Optional<Problem> sender = checks.checkSender(traffic, new AddressResolution(tracer, traffic));
    Optional<Problem> receiver =
        packet
            .delivery()
            .flatMap(delivery ->
                traffic
                    .replies(delivery)
                    .map(back ->
                        checks.checkReceiver(back, delivery, new AddressResolution(tracer, back)))
                    .orElseGet(() ->
                        Problem.unknown(
                            "the packet leaves the network at "
                                + delivery.host().location()
                                + ", and a trace cannot follow it further")));
    // Doubts about the sender come last, because a receiver that is gone silences the sender too.
    return sender
        .filter(problem -> problem.outcome == Reach.BROKEN)
        .or(() -> receiver)
        .or(() -> sender);
  }

  private Optional<Problem> doubtAbout(Exchange onSwitches, Exchange desired) {
    List<String> apps = tracers.foreignApps();
    boolean reachesApps =
        onSwitches
            .traces()
            .flatMap(trace -> trace.steps().stream())
            .anyMatch(step -> step.rule().actions().contains(TO_CONTROLLER));
    if (reachesApps && !apps.isEmpty()) {
      return Problem.unknown(
          "the packet goes to the app "
              + String.join(" or ", apps)
              + ", whose code a trace cannot follow");
    }
    Optional<String> tracker = trackerOf(onSwitches);
    if (tracker.isPresent() && onSwitches.traces().anyMatch(Conversation::rewritesEndpoint)) {
      return Problem.unknown(
          "the balancer or another rule rewrites its addresses or ports, so %s may not recognise the reply"
              .formatted(tracker.get()));
    }
    return onSwitches
        .traces()
        .filter(trace -> !trace.isCertain())
        .findFirst()
        .flatMap(trace -> Problem.unknown("it " + trace.reason()))
        .or(() ->
            lossIn(desired)
                .flatMap(later ->
                    Problem.unknown(
                        "the rules on the switches differ from the stored ones, by which "
                            + later.cause)));
  }

  private TraceVerdict verdict(Problem problem) {
    String claim =
        problem.outcome == Reach.BROKEN
            ? "%s cannot reach %s, because %s."
            : "It is not certain that %s can reach %s, because %s.";
    return new TraceVerdict(
        problem.outcome,
        checks.names().insertInto(claim.formatted(from, to, problem.cause))
            + assumption()
            + blockedPorts(),
        problem.at);
  }

  private String assumption() {
    return down.map(port ->
            checks
                .names()
                .insertInto(
                    " This assumes that the link at "
                        + port
                        + " is down, and that the controller has not reacted."))
        .orElse("");
  }

  /** The frames that an app drops at a port cannot show a host's new address or location. */
  private String blockedPorts() {
    return PortAlarm.active(checks.hosts().state().view(), System.currentTimeMillis())
        .filter(alarm -> alarm.kind() == PortAlarm.Kind.BLOCKED)
        .findFirst()
        .map(alarm ->
            checks
                .names()
                .insertInto(
                    " Note that frames from "
                        + alarm.port()
                        + " are being blocked (see 'vantage alarm list')."))
        .orElse("");
  }

  private TraceVerdict success(TestTraffic traffic) {
    String claim =
        checks.replyProbes().isEmpty()
            ? "The rules let %s reach %s with %s. The hosts themselves were not asked."
            : HostChecks.hasProbeFor(traffic)
                ? "%s can reach %s with %s."
                : "%s can reach %s with %s, but only pings were tried on the hosts themselves.";
    return new TraceVerdict(
        Reach.WORKS, claim.formatted(from, to, kind) + assumption(), Optional.empty());
  }
}
