package io.vantage.apps.verification;

import com.google.common.collect.Iterables;
import io.vantage.apps.facts.Gateway;
import io.vantage.apps.support.Neighbours;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Host;
import io.vantage.model.IpPrefix;
import io.vantage.model.MacAddress;
import io.vantage.model.PortNumbers;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.Egress;
import io.vantage.northbound.PacketKind;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Traces the ARP or neighbour discovery that comes before a packet: the sender's broadcast, and the
 * reply of the receiver or gateway.
 */
public final class AddressResolution {
  private static final int MAX_HOPS = 10_000;

  private final PacketTracer tracer;
  private final List<Host> sender;
  private final InetAddress source;
  private final Optional<Gateway> gateway;

  /** The address that the sender asks for. */
  private final InetAddress target;

  /** The entries of the host that has this address. A gateway or a service has none. */
  private final List<Host> owner;

  /** The MAC address that the sender should learn, unless it is that of a service. */
  public final Optional<MacAddress> nextHop;

  /** Prepares the trace for traffic from one address of a known host. */
  public AddressResolution(PacketTracer tracer, TestTraffic traffic) {
    this.tracer = tracer;
    sender = TestTraffic.hosts(traffic.from(), tracer.topology);
    source = traffic.from().prefix().orElseThrow().address();
    InetAddress destination = traffic.to().prefix().orElseThrow().address();
    gateway = tracer.gatewayBetween(source, destination);
    target = gateway().orElse(destination);
    owner = gateway.isPresent() ? List.of() : TestTraffic.hosts(traffic.to(), tracer.topology);
    nextHop = gateway.map(Gateway::mac).or(() -> owner.stream().findFirst().map(Host::mac));
  }

  /**
   * Returns the gateway that the sender needs, if the receiver is in another subnet of the router.
   */
  public Optional<InetAddress> gateway() {
    return gateway.map(Gateway::address);
  }

  /**
   * Returns the trace of the request or reply that is lost, or empty if the rules do not show a
   * fault.
   */
  public Optional<Trace> findFault() {
    byte[] request = Frames.request(sender.get(0).mac(), source, target, 0);
    Flood flood = new Flood();
    flood.run(tracer.frameAsSentBy(sender, request));
    String protocol = target instanceof Inet4Address ? "ARP" : "neighbour discovery";
    String subject = "the %s request for %s".formatted(protocol, IpPrefix.of(target));
    if (flood.loop.isPresent()) {
      return flood.loop.map(
          trace -> trace.withReason(subject + " causes a broadcast storm: " + trace.reason()));
    }
    if (!flood.hasArrived) {
      Trace lost = flood.drop.orElse(Trace.unknown("no rule floods it to its receiver"));
      return Optional.of(lost.withReason(subject + " is lost: " + lost.reason()))
          .filter(any -> !flood.mayBeAnswered);
    }
    byte[] reply =
        Neighbours.answer(EthernetFrame.parse(request).orElseThrow(), owner.get(0).mac());
    return tracer.send(owner, reply, /* isReply= */ true).stream()
        .filter(trace -> trace.outcome() != Trace.Outcome.ALLOWED)
        .findFirst()
        .map(lost -> lost.withReason("the reply to " + subject + " is lost: " + lost.reason()));
  }

  /** A copy of the broadcast, with the ports by which it has entered switches. */
  private record Copy(List<ConnectPoint> hops, byte[] frame) {}

  /** Follows all copies of a broadcast. */
  private final class Flood {
    private final Deque<Copy> pending = new ArrayDeque<>();
    private final ConnectPoint origin = PacketTracer.latest(sender).location();
    private boolean hasArrived;

    /** Whether a switch has replied, or the request has gone where a trace cannot follow. */
    private boolean mayBeAnswered;

    private Optional<Trace> drop = Optional.empty();
    private Optional<Trace> loop = Optional.empty();

    void run(byte[] frame) {
      mayBeAnswered = isOwnerAt(origin);
      pending.add(new Copy(List.of(origin), frame));
      for (int i = 0; i < MAX_HOPS && !pending.isEmpty() && loop.isEmpty(); i++) {
        enter(pending.remove());
      }
    }

    private boolean isOwnerAt(ConnectPoint port) {
      return owner.stream()
          .map(Host::location)
          .anyMatch(tracer.paths.portsOnSameLan(port)::contains);
    }

    private void enter(Copy copy) {
      ConnectPoint in = Iterables.getLast(copy.hops);
      SwitchTrace inSwitch = tracer.inSwitch(in.dpid(), new PacketFields(in.port(), 0, copy.frame));
      if (inSwitch.rules().isEmpty() || inSwitch.incomplete().isPresent()) {
        mayBeAnswered = true;
        return;
      }
      FlowRule last = inSwitch.decidingRule();
      // A frame may pass a port twice, once on the tree and once on a detour.
      if (Collections.frequency(copy.hops, in) > 2) {
        loop = Optional.of(blame(copy, last, " floods it in a loop"));
        return;
      }
      boolean isPunted =
          last.actions().contains(new Action.Output(PortNumbers.CONTROLLER))
              && tracer.tablesOf(in.dpid()).originalRule(last).cookie() != PacketKind.COPY_COOKIE;
      mayBeAnswered |= isPunted && tracer.hasForwardingApp;
      // A flood normally ends at some ports, because of the spanning tree or the egress table.
      Egress egress = tracer.tablesOf(in.dpid()).egress;
      boolean isNormalEnd =
          !isPunted
              && (RuleTables.isPlumbing(last)
                  || (last.table() > 0 && last.table() == egress.table()));
      if (drop.isEmpty()
          && !isNormalEnd
          && inSwitch.outputs().stream().allMatch(out -> out.port() == PortNumbers.CONTROLLER)) {
        drop =
            Optional.of(
                blame(
                    copy,
                    last,
                    isPunted
                        ? " sends it to the controller, where no app forwards it"
                        : " drops it"));
      }
      inSwitch.outputs().stream()
          .filter(out -> PortNumbers.mayHaveHost(out.port()))
          .forEach(
              out -> leave(copy, new ConnectPoint(in.dpid(), out.port()), out.packet().frame()));
    }

    private void leave(Copy copy, ConnectPoint out, byte[] frame) {
      hasArrived |= isOwnerAt(out);
      mayBeAnswered |= out.equals(origin);
      tracer.paths.portsOnSameLan(out).stream()
          .filter(peer -> !peer.equals(out))
          .forEach(peer ->
              pending.add(
                  new Copy(Stream.concat(copy.hops.stream(), Stream.of(peer)).toList(), frame)));
    }

    private Trace blame(Copy copy, FlowRule rule, String effect) {
      Trace.Step step =
          new Trace.Step(
              Iterables.getLast(copy.hops), rule, List.of(), List.of(), Optional.empty());
      return new Trace(
          Trace.Outcome.DENIED,
          RuleTables.name(rule) + effect,
          copy.hops,
          List.of(step),
          Optional.empty(),
          true);
    }
  }
}
