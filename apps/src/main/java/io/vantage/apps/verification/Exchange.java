package io.vantage.apps.verification;

import io.vantage.model.IpPrefix;
import io.vantage.model.packet.Payload;
import io.vantage.model.packet.TransportHeader;
import io.vantage.model.rule.Action;
import io.vantage.network.topology.Topology;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A packet, and its reply if it reaches a host. */
public record Exchange(Trace packet, Optional<Trace> reply) {
  public Stream<Trace> traces() {
    return Stream.concat(Stream.of(packet), reply.stream());
  }

  public Optional<Trace> lost() {
    return traces().filter(trace -> trace.outcome() != Trace.Outcome.ALLOWED).findFirst();
  }

  /**
   * Follows every path that the packet can take, and returns one on which it is lost, if there is
   * any.
   */
  public static Exchange follow(TestTraffic traffic, PacketTracer tracer) {
    List<Trace> paths = traffic.traceConnection(tracer);
    Trace packet = Trace.firstUnexpected(Trace.Outcome.ALLOWED, paths);
    List<Trace> replies =
        paths.stream()
            .filter(any -> packet.outcome() == Trace.Outcome.ALLOWED)
            .flatMap(path -> path.delivery().flatMap(traffic::replies).stream())
            .distinct()
            .flatMap(back -> back.traceConnection(tracer).stream())
            .map(reply ->
                passesNat(packet) ? reply : checkEndpoints(reply, traffic, tracer.topology))
            .toList();
    return new Exchange(
        packet,
        replies.isEmpty()
            ? Optional.empty()
            : Optional.of(Trace.firstUnexpected(Trace.Outcome.ALLOWED, replies)));
  }

  /** The connection tracker restores the source of a reply, which a trace does not model. */
  public static boolean passesNat(Trace packet) {
    return actionsOf(packet)
        .anyMatch(
            action -> action instanceof Action.Conntrack tracking && tracking.nat().isPresent());
  }

  public static Stream<Action> actionsOf(Trace packet) {
    return packet.steps().stream().flatMap(step -> step.rule().allActions());
  }

  /** A sender accepts only a reply from the address and port that it has sent to. */
  private static Trace checkEndpoints(Trace reply, TestTraffic request, Topology topology) {
    if (reply.delivery().isEmpty()) {
      return reply;
    }
    Payload.Ip packet = reply.delivery().get().packet();
    int port =
        packet.transport() instanceof TransportHeader.Ports ports ? ports.src() : request.dstPort();
    boolean isFromReceiver =
        request.to().prefix().filter(asked -> asked.contains(packet.src())).isPresent()
            || (request.to().isHost()
                && topology.hostsWith(packet.src()).stream().anyMatch(request.to()::includes));
    String reason;
    if (packet.transport() instanceof TransportHeader.Ports ports
        && ports.dst() != request.srcPort()) {
      reason = "a rule changes its destination port to " + ports.dst();
    } else if (!request.from().includes(reply.delivery().get().host())) {
      reason = "a rule leads it to another host, at " + reply.delivery().get().host().location();
    } else if (isFromReceiver && port == request.dstPort()) {
      return reply;
    } else {
      reason =
          "it arrives from %s%s, to which the sender has not sent, since a rule rewrites only one direction"
              .formatted(IpPrefix.of(packet.src()), port == 0 ? "" : " port " + port);
    }
    return new Trace(
        Trace.Outcome.DENIED,
        reason,
        reply.hops(),
        reply.steps(),
        Optional.empty(),
        reply.isCertain());
  }
}
