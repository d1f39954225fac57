package io.vantage.apps.verification;

import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import io.vantage.apps.support.Tracking;
import io.vantage.apps.verification.Trace.Outcome;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.IpPrefix;
import io.vantage.model.MacAddress;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.Port;
import io.vantage.model.PortNumbers;
import io.vantage.model.layout.AppStage;
import io.vantage.model.layout.Stage;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.packet.EthernetHeader;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.packet.Pipeline;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.GroupEntry;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.model.rule.Purpose;
import io.vantage.network.AppTables;
import io.vantage.network.Composition;
import io.vantage.network.Egress;
import io.vantage.network.PortAlarm;
import io.vantage.network.ReceiverChecks;
import io.vantage.network.topology.HostKey;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.PacketKind;
import io.vantage.path.Path;
import io.vantage.path.Paths;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Processes a frame in one switch. */
final class TracedSwitch implements Pipeline.Tables {
  private static final int MAX_CAUSES = 4;

  private final PacketTracer tracer;
  private final Topology topology;
  private final Paths paths;
  private final Traversal traversal;
  private final ConnectPoint in;
  private final DatapathId id;
  private final RuleTables tables;

  /** Describes the rule or app that has forwarded the frame, for messages. */
  private String sender = "";

  /** The first app that drops the frame. */
  private Optional<String> dropper = Optional.empty();

  /** The positions of the steps whose rules wait to forward the frame. The last one wins. */
  private final Deque<Integer> forwardingSteps = new ArrayDeque<>();

  TracedSwitch(Traversal traversal, ConnectPoint in) {
    this.tracer = traversal.tracer;
    this.topology = tracer.topology;
    this.paths = tracer.paths;
    this.traversal = traversal;
    this.in = in;
    this.id = in.dpid();
    this.tables = tracer.tablesOf(id);
  }

  @Override
  public Optional<FlowRule> lookup(int table, PacketFields packet) {
    if (table == Stage.FLOOD.ordinal()
        && !traversal.followsFloods
        && tables
            .matching(table, packet)
            .limit(1)
            .map(tables::originalRule)
            .anyMatch(TracedSwitch::floods)) {
      // Of all flooded copies, the one that a forwarding app would deliver explains the most.
      traversal.hasSkippedFlood = true;
      return Optional.of(FlowRule.on(id).table(0).output(PortNumbers.CONTROLLER).build());
    }
    // A requested packet continues unless its app claims it, which a trace cannot know.
    Optional<FlowRule> matched =
        tables
            .matching(table, packet)
            .filter(rule -> tables.originalRule(rule).cookie() != PacketKind.REQUEST_COOKIE)
            .findFirst();
    if (AppStage.combines(table)) {
      return lookupBetweenApps(table, packet, matched);
    } else if (matched.map(tables::originalRule).filter(TracedSwitch::onlyLeadsOn).isPresent()) {
      return matched;
    } else if (matched.isEmpty()) {
      traversal.end(Outcome.DENIED, "no rule matches in table " + table + " of switch " + id);
      return Optional.of(FlowRule.on(id).table(0).output(PortNumbers.CONTROLLER).build())
          .filter(miss -> topology.switches().get(id).version() == OpenFlowVersion.OF_1_0);
    }
    FlowRule rule = matched.get();
    noteRequest(table, packet, matched);
    FlowRule original = tables.originalRule(rule);
    Optional<Trace.Step> step = tables.step(in, rule, packet);
    step.ifPresent(traversal.steps::add);
    if (original.gotoTable().isEmpty()
        && dropper.isEmpty()
        && !(Composition.asks(original) && rule.allows())) {
      traversal.end(Outcome.DENIED, tables.dropReason(rule));
      sender = packet.meets(Egress.LEAVING) ? sender : RuleTables.name(original);
    }
    if (Composition.includes(original) && original.drops() && !Composition.isTableMiss(original)) {
      dropper = dropper.or(() -> Optional.of(original.owner()));
    } else if (Composition.includes(original)
        && Composition.forwards(original)
        && step.isPresent()) {
      forwardingSteps.add(traversal.steps.size() - 1);
    }
    boolean onlyCopies =
        Egress.sendsCopies(original)
            || (original.cookie() == PacketKind.COPY_COOKIE && rule.gotoTable().isPresent());
    int copies = AppStage.isOwn(table) ? Composition.copies(original) : 0;
    return Optional.of(
        rule.toBuilder()
            .actions(
                onlyCopies
                    ? List.of()
                    : rule.actions()
                        .subList(Math.min(copies, rule.actions().size()), rule.actions().size()))
            .build());
  }

  /** The table of floods also leads into the detours, and users may have it while no app does. */
  private static boolean floods(FlowRule rule) {
    return rule.purpose().kind() != Purpose.Kind.REQUESTED
        && rule.priority() < TableLayout.DETOUR_PRIORITY;
  }

  /** Returns whether a rule merely finishes what an earlier rule has decided. */
  private static boolean onlyLeadsOn(FlowRule rule) {
    return RuleTables.isPlumbing(rule)
        && (rule.table() == TableLayout.END_OF_MOVED_TABLES
            || rule.match().equals(Match.of(Composition.Flag.ENDED.is(true)))
            || ReceiverChecks.isDelivery(rule)
            || rule.table() == Stage.RECHECK.number()
            || rule.table() == Stage.RECEIVERS.number());
  }

  private void noteRequest(int table, PacketFields packet, Optional<FlowRule> matched) {
    if (!tables.matching(table, packet).findFirst().equals(matched)) {
      int own =
          table == AppStage.REQUESTS.number() ? (int) packet.low(Composition.REQUESTER) : table;
      Optional.ofNullable(AppTables.all(tracer.view).get(own)).ifPresent(traversal.handlers::add);
      traversal.doubt =
          traversal.handlers.isEmpty()
              ? ", unless an app drops it. One has requested it at " + in
              : ", unless a handler of the app %s decides otherwise at %s"
                  .formatted(String.join(" or ", traversal.handlers), in);
    }
  }

  /** The rules that combine the apps are no steps, but their verdict shows in those of the apps. */
  private Optional<FlowRule> lookupBetweenApps(
      int table, PacketFields packet, Optional<FlowRule> matched) {
    noteRequest(table, packet, matched);
    if (table == AppStage.VERDICT.number() && !forwardingSteps.isEmpty()) {
      String winner =
          dropper.orElseGet(() -> traversal.steps.get(forwardingSteps.removeLast()).rule().owner());
      forwardingSteps.forEach(
          index -> traversal.steps.set(index, traversal.steps.get(index).overruledBy(winner)));
      forwardingSteps.clear();
    }
    return matched;
  }

  @Override
  public List<Group.Bucket> buckets(int number, byte[] frame) {
    Optional<Group> group =
        tracer.view.groups(id).stream()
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
      List<Group.Bucket> buckets = group.bucketsFor(0, isLive);
      if (buckets.isEmpty() && group.type() == Group.Type.FAST_FAILOVER) {
        traversal.end(Outcome.UNKNOWN, sender + " sends it to a group whose ports are all down");
      }
      return buckets.stream();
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
    traversal.giveUp(sender + " passes it to connection tracking, whose state a trace cannot know");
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
    return topology.portsOf(id).stream().map(Port::number).filter(PortNumbers::isOrdinary).toList();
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
    } else if (receiver(frame)
        .filter(host -> !topology.areJoined(id, host.location().dpid()))
        .isPresent()) {
      explainMissingPath(receiver(frame).orElseThrow().location());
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
    Purpose purpose = rule.map(tables::originalRule).map(FlowRule::purpose).orElse(Purpose.NONE);
    if (reason == PacketIn.INVALID_TTL) {
      traversal.end(Outcome.DENIED, "its time to live expires in switch " + id);
    } else if (purpose.kind() == Purpose.Kind.REJECTION) {
      traversal.end(Outcome.DENIED, purpose.text());
    } else if (purpose.kind() == Purpose.Kind.WAIT) {
      traversal.end(Outcome.UNKNOWN, purpose.text());
    } else if (tracer.gateways.stream()
        .anyMatch(gateway -> gateway.mac().value() == EthernetHeader.dst(frame))) {
      reachGateway(packet);
    } else if (receiver.isEmpty()
        && tracer.services.stream()
            .anyMatch(service -> packet.meets(Field.IP_DST.is(IpPrefix.of(service.address()))))) {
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
    } else if (!tracer.hasForwardingApp) {
      traversal.end(
          Outcome.UNKNOWN,
          "it reaches the controller, where no app forwards it (see 'vantage app start forwarding')");
    } else {
      forward(receiver.get().location(), frame);
    }
  }

  private void reachGateway(PacketFields packet) {
    if (tracer.gateways.stream()
        .noneMatch(gateway -> packet.meets(Field.IP_DST.is(IpPrefix.of(gateway.address()))))) {
      traversal.end(
          Outcome.DENIED, "switch " + id + " sends it to the controller instead of routing it");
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
        .map(port -> tables.egress.apply(List.of(new Action.Output(port)), frame, id, topology))
        .ifPresent(actions -> new Pipeline(this, in.port(), frame).apply(actions));
  }

  private void explainMissingPath(ConnectPoint to) {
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

  /** Returns the first port of a shortest path, or ends the traversal if there is no path. */
  private Optional<Integer> portTowards(ConnectPoint to) {
    Optional<Path> path = paths.toHost(in, to);
    if (path.isEmpty()) {
      explainMissingPath(to);
    }
    return path.map(found -> found.firstOutput().port());
  }

  /**
   * Returns the receiver of a frame. It may be in another VLAN, in which case the egress table
   * decides whether the frame is delivered.
   */
  private Optional<Host> receiver(byte[] frame) {
    MacAddress mac = new MacAddress(EthernetHeader.dst(frame));
    return topology
        .hostSeenFrom(id, new HostKey(mac, EthernetHeader.vlan(frame)))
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
                    .filter(port ->
                        PortNumbers.isOrdinary(port.port())
                            && !topology.isUp(port)
                            && topology.hostsAt(port).isEmpty())
                    .filter(port ->
                        topology.areJoined(one, port.dpid())
                            || topology.areJoined(other, port.dpid()))
                    .map(port -> "port " + port + " is down"),
                PortAlarm.damped(tracer.view, System.currentTimeMillis()).stream()
                    .map(damped -> "port " + damped.port() + " flaps"))
            .limit(MAX_CAUSES)
            .collect(Collectors.joining(" and "));
    return causes.isEmpty() ? ", so a cable is missing or loses all packets" : ", and " + causes;
  }
}
