package io.vantage.apps.verification;

import io.vantage.apps.verification.Trace.Outcome;
import io.vantage.apps.verification.Trace.Step;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Host;
import io.vantage.model.IpPrefix;
import io.vantage.model.MacAddress;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.EthernetHeader;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.packet.Payload;
import io.vantage.model.packet.Pipeline;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.Nat;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Follows one frame and its copies through the network. The frame has arrived if any copy has. */
final class Traversal {
  /**
   * Maximum number of hops. It ends the trace of a loop in which the frame changes on each round,
   * so that no repetition is detected.
   */
  private static final int MAX_HOPS = 1000;

  final PacketTracer tracer;
  private final Deque<Runnable> pending = new ArrayDeque<>();
  private final Set<List<Object>> entered = new HashSet<>();
  final SortedSet<String> arrivals = new TreeSet<>();
  private final Set<ConnectPoint> hops = new LinkedHashSet<>();
  final List<Step> steps = new ArrayList<>();
  final byte[] sent;
  final boolean isReply;

  /** Whether to follow all copies of a flood, and not only the one to its receiver. */
  boolean followsFloods;

  boolean hasSkippedFlood;
  private final List<Integer> choices;
  final List<List<Integer>> alternatives = new ArrayList<>();
  private Optional<Trace.Delivery> delivery = Optional.empty();

  /** Whether the frame has gone where a trace cannot follow it. */
  private boolean isOpaque;

  private int choicesMade;
  private Outcome outcome = Outcome.DENIED;
  private String reason = "";

  /** The end of a sentence that says why an arrival is not certain, or empty. */
  String doubt = "";

  /** The apps whose handlers get the frame. */
  final SortedSet<String> handlers = new TreeSet<>();

  private Optional<IpPrefix> natSource = Optional.empty();
  private Optional<IpPrefix> natDestination = Optional.empty();

  /**
   * Creates a traversal that takes the given buckets in the first select groups, and the first
   * bucket in all later ones.
   */
  Traversal(PacketTracer tracer, byte[] sent, boolean isReply, List<Integer> choices) {
    this.tracer = tracer;
    this.isReply = isReply;
    this.sent = sent;
    this.choices = new ArrayList<>(choices);
  }

  int choose(int buckets) {
    if (choicesMade == choices.size()) {
      for (int other = 1; other < buckets; other++) {
        alternatives.add(Stream.concat(choices.stream(), Stream.of(other)).toList());
      }
      choices.add(0);
    }
    return choices.get(choicesMade++);
  }

  Trace from(ConnectPoint port) {
    enter(port, sent);
    while (!pending.isEmpty()) {
      pending.remove().run();
    }
    Optional<String> crashed = handlers.stream().filter(tracer.crashed::contains).findFirst();
    if (crashed.isPresent() && !arrivals.isEmpty()) {
      arrivals.clear();
      delivery = Optional.empty();
      giveUp(
          "the app %s does not run, and the packets for its handlers are dropped meanwhile (see 'vantage alarm list')"
              .formatted(crashed.get()));
    }
    String end = arrivals.isEmpty() ? reason : "arrives at " + String.join(", ", arrivals) + doubt;
    String tieNote =
        steps.stream().flatMap(step -> step.priorityTieNote().stream()).findFirst().orElse("");
    return new Trace(
        arrivals.isEmpty() ? outcome : Outcome.ALLOWED,
        end + tieNote,
        List.copyOf(hops),
        steps,
        delivery,
        tieNote.isEmpty() && (arrivals.isEmpty() ? !isOpaque : doubt.isEmpty()));
  }

  /** Applies the router's NAT to a new connection. A reply is traced with its inside addresses. */
  PacketFields translate(PacketFields packet, Nat nat) {
    if (isReply || nat.addresses().isEmpty()) {
      return packet;
    }
    IpPrefix address = IpPrefix.of(nat.addresses().get(0));
    if (nat.direction() == Nat.Direction.SOURCE) {
      natSource = Optional.of(address);
      return packet.with(Field.IP_SRC.is(address));
    }
    Field port = packet.has(Field.TCP_DST) ? Field.TCP_DST : Field.UDP_DST;
    natDestination = Optional.of(address);
    return packet.with(Field.IP_DST.is(address)).with(port.is(nat.ports().get(0)));
  }

  void giveUp(String explanation) {
    isOpaque = true;
    end(Outcome.UNKNOWN, explanation);
  }

  void end(Outcome newOutcome, String explanation) {
    // A copy that the trace could not follow may still arrive.
    outcome = isOpaque ? Outcome.UNKNOWN : newOutcome;
    reason = explanation;
  }

  /**
   * Records an arrival. It does not count if a rule has changed the IP addresses so that the
   * receiver would discard the packet. Only the caller knows which source a reply must have.
   */
  void arrive(Host receiver, ConnectPoint port, byte[] frame) {
    if (!(EthernetFrame.parse(sent).orElseThrow().payload() instanceof Payload.Ip before)) {
      arrivals.add(port.toString());
      return;
    }
    Payload.Ip now = ip(frame);
    if (!(EthernetFrame.parse(frame).orElseThrow().payload() instanceof Payload.Ip)) {
      end(Outcome.DENIED, "it reaches " + port + " with a label or tag that no rule has removed");
    } else if (!isReply
        && !now.src().equals(natSource.map(IpPrefix::address).orElse(before.src()))) {
      giveUp("a rule changes its source address to " + IpPrefix.of(now.src()));
    } else if (!now.dst().equals(natDestination.map(IpPrefix::address).orElse(before.dst()))
        && !receiver.addresses().contains(now.dst())) {
      giveUp("a rule changes its destination address to " + IpPrefix.of(now.dst()));
    } else if (!receiver.addresses().contains(now.dst())
        && tracer.topology.hostsWith(now.dst()).stream()
            .anyMatch(owner -> !owner.mac().equals(receiver.mac()))
        && EthernetHeader.dst(frame) != EthernetHeader.dst(sent)
        && !Frames.isOwn(new MacAddress(EthernetHeader.src(frame)))) {
      giveUp(
          "a rule gives it the MAC address of the host at " + port + ", which may not pass it on");
    } else {
      // Of several copies, the one with the address and port that the sender has used counts.
      boolean isIntact =
          now.dst().equals(before.dst())
              && now.transport().equals(before.transport())
              && delivery
                  .filter(earlier -> earlier.packet().transport().equals(before.transport()))
                  .isEmpty();
      if (isIntact
          || delivery.filter(earlier -> earlier.packet().dst().equals(before.dst())).isEmpty()) {
        delivery = Optional.of(new Trace.Delivery(receiver, now));
      }
      arrivals.add(
          port
              + natSource.map(address -> " with the source " + address).orElse("")
              + natDestination.map(address -> " with the destination " + address).orElse(""));
    }
  }

  private Payload.Ip ip(byte[] frame) {
    return EthernetFrame.parse(frame).orElseThrow().payload() instanceof Payload.Ip ip
        ? ip
        : ip(sent);
  }

  void enter(ConnectPoint port, byte[] frame) {
    hops.add(port);
    if (tracer.tablesOf(port.dpid()).isEmpty()) {
      giveUp(
          tracer.topology.connected().contains(port.dpid())
              ? "switch " + port.dpid() + " has no rules, or does not list them"
              : "switch " + port.dpid() + " is not connected to the controller");
    } else if (entered.size() < MAX_HOPS && entered.add(List.of(port, ByteBuffer.wrap(frame)))) {
      pending.add(new Pipeline(new TracedSwitch(this, port), port.port(), frame)::run);
    } else {
      end(Outcome.DENIED, "rules send it in a loop, back to " + port);
    }
  }
}
