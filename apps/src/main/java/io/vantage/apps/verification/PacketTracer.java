package io.vantage.apps.verification;

import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import io.vantage.apps.support.ForwardingLayout;
import io.vantage.apps.support.RouterLayout;
import io.vantage.apps.support.Tracking;
import io.vantage.apps.verification.Trace.Outcome;
import io.vantage.apps.verification.Trace.Step;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.IpPrefix;
import io.vantage.model.MacAddress;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.Port;
import io.vantage.model.PortNumbers;
import io.vantage.model.layout.Stage;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.EthernetHeader;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.packet.Payload;
import io.vantage.model.packet.Pipeline;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.GroupEntry;
import io.vantage.model.rule.MatchField;
import io.vantage.model.rule.Nat;
import io.vantage.network.DampedPort;
import io.vantage.network.Egress;
import io.vantage.network.NetworkView;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.PacketKind;
import io.vantage.path.Path;
import io.vantage.path.Paths;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Traces frames through the rules and groups of the switches, without sending any. If no rule
 * forwards a frame, it takes the shortest path to its receiver, as it would with a forwarding app.
 * Meters and mirrors are ignored. An instance works on one snapshot of the topology, and is not
 * thread-safe.
 */
public final class PacketTracer {
  /**
   * Maximum number of hops. It ends the trace of a loop in which the frame changes on each round,
   * so that no repetition is detected.
   */
  private static final int MAX_HOPS = 1000;

  private static final int MAX_TRACES = 512;
  private static final int MAX_CAUSES = 4;

  final Topology topology;
  private final NetworkView view;
  final Paths paths;
  final boolean hasForwardingApp;
  private final BiFunction<DatapathId, Egress, Stream<FlowRule>> rules;
  private final Map<DatapathId, RuleTables> switches = new HashMap<>();

  private PacketTracer(
      NetworkView view,
      boolean hasForwardingApp,
      BiFunction<DatapathId, Egress, Stream<FlowRule>> rules) {
    this.view = view;
    this.topology = view.topology();
    this.paths = new Paths(() -> topology);
    this.hasForwardingApp = hasForwardingApp;
    this.rules = rules;
  }

  /**
   * Returns a tracer for the desired rules, except those of the app "forwarding" and those with a
   * timeout, which come and go with the traffic.
   */
  public static PacketTracer ofPolicies(NetworkView view) {
    return new PacketTracer(
        view,
        /* hasForwardingApp= */ true,
        (dpid, egress) ->
            desired(view, dpid, egress)
                .filter(
                    rule -> !rule.hasTimeout() && !rule.owner().equals(ForwardingLayout.OWNER)));
  }

  /**
   * Returns a tracer for all desired rules.
   *
   * @param hasForwardingApp whether an app forwards the packets that reach the controller
   */
  public static PacketTracer ofDesiredRules(NetworkView view, boolean hasForwardingApp) {
    return new PacketTracer(view, hasForwardingApp, (dpid, egress) -> desired(view, dpid, egress));
  }

  /** Returns a tracer for the rules that were read from the switches, with the desired groups. */
  public static PacketTracer ofSwitches(
      NetworkView view, boolean hasForwardingApp, Function<DatapathId, Stream<FlowRule>> found) {
    return new PacketTracer(view, hasForwardingApp, (dpid, egress) -> found.apply(dpid));
  }

  private static Stream<FlowRule> desired(NetworkView view, DatapathId dpid, Egress egress) {
    return view.flows(dpid).stream()
        .filter(entry -> entry.state() == FlowState.ADDED || entry.state() == FlowState.PENDING_ADD)
        .map(entry -> egress.apply(entry.rule()));
  }

  /**
   * Follows a packet through the tables of one switch.
   *
   * @param packet the packet with its ingress port
   */
  public SwitchTrace inSwitch(DatapathId dpid, PacketFields packet) {
    return SwitchTrace.of(view, dpid, tablesOf(dpid), packet);
  }

  RuleTables tablesOf(DatapathId dpid) {
    return switches.computeIfAbsent(
        dpid, id -> new RuleTables(view, id, egress -> rules.apply(id, egress)));
  }

  /**
   * Returns whether a host sends a packet to its gateway, because the two addresses are not in the
   * same subnet of the router.
   */
  boolean needsRouter(Host sender, InetAddress source, InetAddress target) {
    DatapathId dpid = sender.location().dpid();
    return !target.isLinkLocalAddress()
        && view.flow(RouterLayout.entry(dpid)).isPresent()
        && tablesOf(dpid)
            .subnetOf(source)
            .filter(subnet -> !subnet.contains(target) || tablesOf(dpid).isGateway(target))
            .isPresent();
  }

  /**
   * Follows an untagged frame from a host, once for each combination of buckets that the select
   * groups on its way can choose.
   *
   * @param sender the host's entries in the topology, one per VLAN. Some may be out of date
   */
  List<Trace> send(List<Host> sender, byte[] untagged, boolean isReply) {
    Host latest = latest(sender);
    if (!topology.isUp(latest.location())) {
      return List.of(Trace.unknown("the sender's port " + latest.location() + " is down"));
    }
    byte[] frame = frameAsSentBy(sender, untagged);
    List<Trace> traces = new ArrayList<>();
    Deque<List<Integer>> untried = new ArrayDeque<>(List.of(List.of()));
    while (!untried.isEmpty() && traces.size() < MAX_TRACES) {
      Traversal traversal = new Traversal(frame, isReply, untried.remove());
      traces.add(traversal.from(latest.location()));
      untried.addAll(traversal.alternatives);
    }
    return traces;
  }

  static Host latest(List<Host> entries) {
    return Collections.max(entries, Comparator.comparingLong(Host::sinceMillis));
  }

  /**
   * Returns the frame as the host sends it. It has the host's VLAN tag, unless the host sends
   * untagged frames and its switch adds the tag.
   */
  byte[] frameAsSentBy(List<Host> entries, byte[] untagged) {
    if (entries.stream().anyMatch(entry -> entry.vlan() == 0)) {
      return untagged;
    }
    Host host = latest(entries);
    int port = host.location().port();
    PacketFields packet = new PacketFields(port, 0, untagged);
    byte[] tagged = packet.with(Field.VLAN_VID.is(host.vlan())).frame();
    RuleTables first = tablesOf(host.location().dpid());
    int table = topology.table(host.location().dpid(), Stage.SEGMENTS);
    boolean getsTag =
        first
            .matching(table, packet)
            .limit(1)
            .flatMap(rule -> rule.actions().stream())
            .anyMatch(Action.PushVlan.class::isInstance);
    boolean isTrunk =
        first
            .matching(table, new PacketFields(port, 0, tagged))
            .limit(1)
            .anyMatch(rule -> rule.priority() > 0 && rule.gotoTable().isPresent());
    return getsTag && !isTrunk ? untagged : tagged;
  }

  /**
   * Returns the receiver of a frame. It may be in another VLAN, in which case the egress table
   * decides whether the frame is delivered.
   */
  private Optional<Host> receiver(byte[] frame) {
    MacAddress mac = new MacAddress(EthernetHeader.dst(frame));
    return topology
        .host(mac, EthernetHeader.vlan(frame))
        .or(() -> topology.hostsWith(mac).stream().findFirst());
  }

  /**
   * Returns the end of a sentence about the ports and switches that may have separated two
   * switches.
   */
  private String portsOutOfUse(DatapathId one, DatapathId other) {
    String causes =
        Streams.concat(
                Sets.difference(topology.switches().keySet(), topology.connected()).stream()
                    .map(dpid -> "switch " + dpid + " is not connected"),
                topology.ports().keySet().stream()
                    .filter(
                        port ->
                            PortNumbers.isOrdinary(port.port())
                                && !topology.isUp(port)
                                && topology.hostsAt(port).isEmpty())
                    .filter(
                        port ->
                            paths.areJoined(one, port.dpid())
                                || paths.areJoined(other, port.dpid()))
                    .map(port -> "port " + port + " is down"),
                DampedPort.all(view, System.currentTimeMillis()).stream()
                    .map(damped -> "port " + damped.port() + " flaps"))
            .limit(MAX_CAUSES)
            .collect(Collectors.joining(" and "));
    return causes.isEmpty() ? ", so a cable is missing or loses all packets" : ", and " + causes;
  }

  /**
   * Follows one frame and its copies through the network. The frame has arrived if any copy has.
   */
  private final class Traversal {
    private final Deque<Runnable> pending = new ArrayDeque<>();
    private final Set<List<Object>> entered = new HashSet<>();
    private final SortedSet<String> arrivals = new TreeSet<>();
    private final Set<ConnectPoint> hops = new LinkedHashSet<>();
    private final List<Step> steps = new ArrayList<>();
    private final byte[] sent;
    private final boolean isReply;
    private final List<Integer> choices;
    private final List<List<Integer>> alternatives = new ArrayList<>();
    private Optional<Trace.Delivery> delivery = Optional.empty();

    /** Whether the frame has gone where a trace cannot follow it. */
    private boolean isOpaque;

    private int choicesMade;
    private Outcome outcome = Outcome.DENIED;
    private String reason = "";

    /** The end of a sentence that says why an arrival is not certain, or empty. */
    private String doubt = "";

    private Optional<IpPrefix> natSource = Optional.empty();
    private Optional<IpPrefix> natDestination = Optional.empty();

    /**
     * Creates a traversal that takes the given buckets in the first select groups, and the first
     * bucket in all later ones.
     */
    Traversal(byte[] sent, boolean isReply, List<Integer> choices) {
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
      String end =
          arrivals.isEmpty() ? reason : "arrives at " + String.join(", ", arrivals) + doubt;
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

    /**
     * Applies the router's NAT to a new connection. A reply is traced with its inside addresses.
     */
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
      } else {
        delivery = Optional.of(new Trace.Delivery(receiver, now));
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
      if (tablesOf(port.dpid()).isEmpty()) {
        giveUp(
            topology.connected().contains(port.dpid())
                ? "switch " + port.dpid() + " has no rules, or does not list them"
                : "switch " + port.dpid() + " is not connected to the controller");
      } else if (entered.size() < MAX_HOPS && entered.add(List.of(port, ByteBuffer.wrap(frame)))) {
        pending.add(new Pipeline(new Hop(this, port), port.port(), frame)::run);
      } else {
        end(Outcome.DENIED, "rules send it in a loop, back to " + port);
      }
    }
  }

  /** Processes a frame in one switch. */
  private final class Hop implements Pipeline.Tables {
    private final Traversal traversal;
    private final ConnectPoint in;
    private final DatapathId id;
    private final RuleTables tables;

    /** Describes the rule or app that has forwarded the frame, for messages. */
    private String sender = "";

    Hop(Traversal traversal, ConnectPoint in) {
      this.traversal = traversal;
      this.in = in;
      this.id = in.dpid();
      this.tables = tablesOf(id);
    }

    @Override
    public Optional<FlowRule> lookup(int table, PacketFields packet) {
      // A requested packet continues unless its app claims it, which a trace cannot know.
      Optional<FlowRule> matched =
          tables
              .matching(table, packet)
              .filter(rule -> tables.originalRule(rule).cookie() != PacketKind.REQUEST_COOKIE)
              .findFirst();
      if (matched.isEmpty()) {
        traversal.end(Outcome.DENIED, "no rule matches in table " + table + " of switch " + id);
        return Optional.of(FlowRule.on(id).output(PortNumbers.CONTROLLER).build())
            .filter(miss -> topology.switches().get(id).version() == OpenFlowVersion.OF_1_0);
      }
      FlowRule rule = matched.get();
      if (!tables.matching(table, packet).findFirst().equals(matched)) {
        traversal.doubt = ", unless an app drops it. One has requested it at " + in;
      }
      tables.step(in, rule, packet).ifPresent(traversal.steps::add);
      if (rule.gotoTable().isEmpty()) {
        traversal.end(Outcome.DENIED, tables.dropReason(rule));
        sender = packet.meets(Egress.LEAVING) ? sender : RuleTables.name(tables.originalRule(rule));
      }
      boolean onlyCopies =
          tables.originalRule(rule).owner().equals(Egress.MIRROR)
              || (tables.originalRule(rule).cookie() == PacketKind.COPY_COOKIE
                  && rule.gotoTable().isPresent());
      return Optional.of(onlyCopies ? rule.toBuilder().actions().build() : rule);
    }

    @Override
    public List<Group.Bucket> buckets(int number, byte[] frame) {
      Optional<Group> group =
          view.groups(id).stream()
              .map(GroupEntry::group)
              .filter(each -> each.id() == number)
              .findFirst();
      if (group.isEmpty()) {
        traversal.giveUp(
            sender
                + " sends it to group "
                + Integer.toUnsignedString(number)
                + ", which is not, or no longer, desired");
      }
      return group.stream().flatMap(known -> chosenBuckets(tables.egress.apply(known))).toList();
    }

    private Stream<Group.Bucket> chosenBuckets(Group group) {
      IntPredicate isLive = port -> topology.isUp(new ConnectPoint(id, port));
      if (group.type() != Group.Type.SELECT) {
        return group.bucketsFor(0, isLive).stream();
      }
      List<Group.Bucket> distinct =
          group.selectable(isLive).stream()
              .map(each -> new Group.Bucket(1, each.watchPort(), each.actions()))
              .distinct()
              .toList();
      return distinct.stream().skip(traversal.choose(distinct.size())).limit(1);
    }

    @Override
    public Optional<PacketFields> track(Action.Conntrack action, PacketFields packet) {
      if (new Tracking(id).isOurs(action)) {
        long state = Field.CT_STATE.parse(traversal.isReply ? "+trk+est+rpl" : "+trk+new").value();
        return Optional.of(
            action
                .nat()
                .map(nat -> traversal.translate(packet, nat))
                .orElse(packet)
                .with(Field.CT_ZONE.is(action.zone()))
                .with(Field.CT_STATE.is(state)));
      }
      traversal.giveUp(
          sender + " passes it to connection tracking, whose state a trace cannot know");
      return Optional.empty();
    }

    @Override
    public Optional<Integer> member(Action.Bundle bundle, PacketFields packet) {
      List<Integer> live =
          bundle.members().stream()
              .filter(port -> topology.isUp(new ConnectPoint(id, port)))
              .toList();
      return live.stream().skip(traversal.choose(live.size())).findFirst();
    }

    @Override
    public void looped() {
      traversal.end(Outcome.DENIED, "the rules of switch " + id + " resubmit it in a loop");
    }

    @Override
    public Collection<Integer> ports() {
      return topology.portsOf(id).stream()
          .map(Port::number)
          .filter(PortNumbers::isOrdinary)
          .toList();
    }

    @Override
    public void transmit(int port, PacketFields packet) {
      byte[] frame = packet.frame();
      ConnectPoint out = new ConnectPoint(id, port);
      Set<ConnectPoint> lanPorts = paths.portsOnSameLan(out);
      int vlan = EthernetHeader.vlan(frame);
      boolean isUntagged = vlan == 0 && tables.egress.ports().contains(port);
      Optional<Host> receiver = receiver(frame).filter(host -> lanPorts.contains(host.location()));
      if (port == PortNumbers.NORMAL) {
        switchNormally(packet);
      } else if (!topology.isUp(out)) {
        String state =
            topology.ports().containsKey(out) ? ", which is down" : ", which does not exist";
        traversal.end(Outcome.UNKNOWN, sender + " sends it to port " + out + state);
      } else if (receiver.filter(host -> vlan == host.vlan() || isUntagged).isPresent()) {
        traversal.arrive(receiver.get(), out, frame);
      } else if (receiver.isPresent()) {
        traversal.end(
            Outcome.UNKNOWN, "no policy drops it, but the hosts were last seen in different VLANs");
      } else {
        String mistake =
            receiver(frame).isEmpty()
                    && EthernetHeader.dst(frame) != EthernetHeader.dst(traversal.sent)
                ? " with the destination %s, which no known host has"
                    .formatted(new MacAddress(EthernetHeader.dst(frame)))
                : ", where the receiver is not";
        traversal.end(Outcome.DENIED, sender + " sends it out of " + out + mistake);
        lanPorts.stream()
            .filter(peer -> !peer.equals(out))
            .forEach(peer -> traversal.enter(peer, frame));
      }
    }

    /**
     * Assumes that the switch's own learning switch takes a shortest path. The result is never
     * certain, because OpenFlow does not show the VLANs of its ports.
     */
    private void switchNormally(PacketFields packet) {
      traversal.giveUp(sender + " leaves it to the switch's own forwarding");
      traversal.doubt = ", unless the action normal drops it";
      receiver(packet.frame())
          .flatMap(host -> portTowards(host.location()))
          .filter(port -> port != in.port())
          .ifPresent(port -> transmit(port, packet));
    }

    @Override
    public void packetIn(Optional<FlowRule> rule, int reason, PacketFields packet) {
      byte[] frame = packet.frame();
      Optional<Host> receiver = receiver(frame);
      if (reason == PacketIn.INVALID_TTL) {
        traversal.end(Outcome.DENIED, "its time to live expires in switch " + id);
      } else if (EthernetHeader.dst(frame) == RouterLayout.MAC.value()) {
        explainRouter(rule.orElseThrow(), packet);
      } else if (receiver.isEmpty() && tables.isForService(packet)) {
        traversal.end(
            Outcome.DENIED,
            "the service there is for another protocol or port, or the sender is in a segment");
      } else if (EthernetHeader.dst(frame) == EthernetHeader.src(frame)) {
        traversal.end(Outcome.DENIED, "the service sends it back to its sender");
      } else if (receiver.isEmpty()) {
        traversal.end(
            Outcome.UNKNOWN,
            "no policy drops it, but no host or service is known to have that address");
      } else if (paths.portsOnSameLan(receiver.get().location()).contains(in)) {
        traversal.arrivals.add("the same port, without passing the switch");
      } else if (!hasForwardingApp) {
        traversal.end(
            Outcome.UNKNOWN,
            "it reaches the controller, where no app forwards it (see 'vantage app start forwarding')");
      } else {
        forward(receiver.get().location(), frame);
      }
    }

    /** Explains why a rule of the router has sent the frame to the controller. */
    private void explainRouter(FlowRule rule, PacketFields packet) {
      if (rule.table() == RouterLayout.NEIGHBOUR_TABLE) {
        traversal.end(
            Outcome.UNKNOWN, "the router has a route, but its next hop has not answered yet");
      } else if (rule.table() == Stage.REVERSE_PATHS.ordinal()) {
        traversal.end(
            Outcome.DENIED,
            "the router drops it as spoofed, because its source address is not routed to the sender's subnet");
      } else if (rule.table() != RouterLayout.ROUTE_TABLE) {
        traversal.end(Outcome.DENIED, "the router has no subnet in the sender's VLAN");
      } else if (rule.priority() == 0) {
        traversal.end(Outcome.DENIED, "the router has no route to that address");
      } else if (packet.meets(MatchField.ICMP) || packet.meets(MatchField.ICMPV6)) {
        traversal.arrivals.add("the router");
      } else {
        traversal.end(
            Outcome.DENIED,
            "the router itself answers only pings, and forwards ports only from the outside");
      }
    }

    private void forward(ConnectPoint to, byte[] frame) {
      sender = "forwarding";
      portTowards(to)
          .map(port -> tables.egress.apply(List.of(new Action.Output(port))))
          .ifPresent(actions -> new Pipeline(this, in.port(), frame).apply(actions));
    }

    /** Returns the first port of a shortest path, or ends the traversal if there is no path. */
    private Optional<Integer> portTowards(ConnectPoint to) {
      Optional<Path> path = paths.toHost(in, to);
      if (path.isEmpty()) {
        String explanation =
            Stream.of(id, to.dpid())
                .filter(dpid -> !topology.connected().contains(dpid))
                .findFirst()
                .map(dpid -> "switch " + dpid + " is not connected to the controller")
                .orElse(
                    "no links lead from switch "
                        + id
                        + " to switch "
                        + to.dpid()
                        + portsOutOfUse(id, to.dpid()));
        traversal.end(Outcome.UNKNOWN, explanation);
      }
      return path.map(found -> found.firstOutput().port());
    }
  }
}
