package io.vantage.apps.verification;

import io.vantage.apps.verification.Expectation.Outcome;
import io.vantage.apps.verification.Expectation.Result;
import io.vantage.model.Action;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Field;
import io.vantage.model.FlowEntry;
import io.vantage.model.FlowRule;
import io.vantage.model.FlowState;
import io.vantage.model.Group;
import io.vantage.model.Host;
import io.vantage.model.MacAddress;
import io.vantage.model.MatchField;
import io.vantage.model.Port;
import io.vantage.model.PortNumbers;
import io.vantage.model.Stage;
import io.vantage.model.packet.EthernetHeader;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.packet.Pipeline;
import io.vantage.network.Egress;
import io.vantage.network.NetworkView;
import io.vantage.network.Topology;
import io.vantage.path.Path;
import io.vantage.path.Paths;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The switches with their desired rules and groups, through which a frame can be followed. Rules
 * with a timeout are left out, since they come and go with traffic. Where no rule forwards the
 * frame, it takes the shortest path to its receiver, as it would with a forwarding app. Meters let
 * it pass, and mirrors make no copies. For one thread and one moment.
 */
public final class DesiredNetwork {
  /** Ends a loop. */
  private static final int MAX_CROSSINGS = 10_000;

  final Topology topology;
  private final NetworkView view;
  private final Paths paths;
  private final Map<DatapathId, Tables> switches = new HashMap<>();

  // The frame that is followed.
  private final Deque<Runnable> underWay = new ArrayDeque<>();
  private final SortedSet<String> arrivals = new TreeSet<>();
  private Result end;
  private int choice;
  private int choices;

  public DesiredNetwork(NetworkView view) {
    this.view = view;
    this.topology = view.topology();
    this.paths = new Paths(() -> topology);
  }

  /**
   * Follows an untagged frame from a host, once for each choice that select groups have.
   *
   * @param sender the entries of the host, of which some may be out of date
   */
  List<Result> send(List<Host> sender, byte[] untagged) {
    Host latest = Collections.max(sender, Comparator.comparingLong(Host::sinceMillis));
    ConnectPoint place = latest.location();
    byte[] frame =
        sender.stream().anyMatch(host -> host.vlan() == 0) ? untagged : asSent(latest, untagged);
    List<Result> results = new ArrayList<>();
    choices = 1;
    for (choice = 0; choice < choices; choice++) {
      results.add(follow(place, frame));
    }
    return results;
  }

  /** Returns the frame with the host's tag, unless it is the switch that tags its frames. */
  private byte[] asSent(Host host, byte[] untagged) {
    int port = host.location().port();
    PacketFields packet = new PacketFields(port, 0, untagged);
    byte[] tagged = packet.with(Field.VLAN_VID.is(host.vlan()));
    Tables first = at(host.location().device());
    int table = topology.table(host.location().device(), Stage.SEGMENTS);
    boolean getsTag =
        first
            .lookup(table, packet)
            .filter(rule -> rule.actions().stream().anyMatch(Action.PushVlan.class::isInstance))
            .isPresent();
    boolean isTrunk =
        first
            .lookup(table, new PacketFields(port, 0, tagged))
            .filter(rule -> rule.priority() > 0 && rule.gotoTable().isPresent())
            .isPresent();
    return getsTag && !isTrunk ? untagged : tagged;
  }

  private Result follow(ConnectPoint place, byte[] frame) {
    arrivals.clear();
    underWay.clear();
    end = new Result(Outcome.DENIED, "no rule forwards it");
    new Pipeline(at(place.device()), place.port(), frame).run();
    for (int crossings = 0; !underWay.isEmpty() && crossings < MAX_CROSSINGS; crossings++) {
      underWay.remove().run();
    }
    if (!arrivals.isEmpty()) {
      return new Result(Outcome.ALLOWED, "arrives at " + String.join(", ", arrivals));
    }
    return underWay.isEmpty() ? end : new Result(Outcome.DENIED, "rules send it in a loop");
  }

  private Tables at(DatapathId device) {
    return switches.computeIfAbsent(device, Tables::new);
  }

  /** Returns the receiver of a frame; if it is not in the frame's VLAN, the egress will tell. */
  private Optional<Host> receiver(byte[] frame) {
    MacAddress mac = new MacAddress(EthernetHeader.dst(frame));
    return topology
        .host(mac, EthernetHeader.vlan(frame))
        .or(() -> topology.hostsWith(mac).stream().findFirst());
  }

  private final class Tables implements Pipeline.Tables {
    private final DatapathId id;
    private final Egress egress;
    private final Map<Integer, List<FlowRule>> rules;

    Tables(DatapathId id) {
      this.id = id;
      this.egress = Egress.of(view, id);
      this.rules =
          view.flows(id).stream()
              .filter(
                  entry ->
                      entry.state() == FlowState.ADDED || entry.state() == FlowState.PENDING_ADD)
              .map(FlowEntry::rule)
              .filter(rule -> !rule.isTimed())
              .map(
                  rule ->
                      rule.owner().equals(Egress.MIRROR)
                          ? rule.toBuilder().actions().build()
                          : egress.apply(rule))
              .collect(Collectors.groupingBy(FlowRule::table));
    }

    /** OpenFlow 1.0 sends to the controller what meets no rule. */
    @Override
    public Optional<FlowRule> lookup(int table, PacketFields packet) {
      Optional<FlowRule> met =
          rules.getOrDefault(table, List.of()).stream()
              .filter(rule -> packet.meets(rule.match()))
              .findFirst();
      met.filter(rule -> rule.gotoTable().isEmpty())
          .ifPresent(rule -> end = new Result(Outcome.DENIED, describe(rule)));
      return table == 0
          ? met.or(() -> Optional.of(FlowRule.on(id).output(PortNumbers.CONTROLLER).build()))
          : met;
    }

    private String describe(FlowRule rule) {
      String match =
          rule.match().fields().stream().map(MatchField::toString).collect(Collectors.joining(","));
      if (rule.table() == Stage.SERVICES.ordinal() && !rule.actions().isEmpty()) {
        return "no backend of the service answers its checks";
      }
      return rule.table() == egress.table() && rule.table() > 0
          ? "the receiver is in another segment"
          : "%s drops it on switch %s (table %d, priority %d, %s)"
              .formatted(
                  rule.owner(),
                  id,
                  rule.table(),
                  rule.priority(),
                  match.isEmpty() ? "any packet" : match);
    }

    @Override
    public List<Group.Bucket> buckets(int number, byte[] frame) {
      return view.groups(id).stream()
          .map(entry -> egress.apply(entry.group()))
          .filter(group -> group.id() == number)
          .flatMap(
              group ->
                  group.type() == Group.Type.SELECT
                      ? chosen(group)
                      : group
                          .bucketsFor(0, port -> topology.isUp(new ConnectPoint(id, port)))
                          .stream())
          .toList();
    }

    private Stream<Group.Bucket> chosen(Group group) {
      List<Group.Bucket> distinct = group.buckets().stream().distinct().toList();
      choices = Math.max(choices, distinct.size());
      return distinct.stream().skip(choice % Math.max(1, distinct.size())).limit(1);
    }

    @Override
    public Collection<Integer> ports() {
      return topology.portsOf(id).stream()
          .map(Port::number)
          .filter(PortNumbers::isOrdinary)
          .toList();
    }

    @Override
    public void transmit(int port, byte[] frame) {
      ConnectPoint out = new ConnectPoint(id, port);
      Set<ConnectPoint> medium = paths.medium(out);
      int vlan = EthernetHeader.vlan(frame);
      Optional<Host> receiver = receiver(frame).filter(host -> medium.contains(host.location()));
      if (!topology.isUp(out)) {
        end = new Result(Outcome.DENIED, "port " + out + " is down");
      } else if (receiver
          .filter(host -> vlan == host.vlan() || (vlan == 0 && egress.ports().contains(port)))
          .isPresent()) {
        arrivals.add(out.toString());
      } else if (receiver.isPresent()) {
        end =
            new Result(
                Outcome.UNKNOWN,
                "no policy drops it, but the hosts were last seen in different VLANs");
      } else {
        end = new Result(Outcome.DENIED, "it leaves by " + out + ", where the receiver is not");
        medium.stream()
            .filter(far -> !far.equals(out))
            .forEach(far -> underWay.add(new Pipeline(at(far.device()), far.port(), frame)::run));
      }
    }

    private boolean isForService(byte[] frame) {
      PacketFields packet = new PacketFields(0, 0, frame);
      return rules.getOrDefault(Stage.SERVICES.ordinal(), List.of()).stream()
          .flatMap(rule -> rule.match().get(Field.IP_DST).stream())
          .anyMatch(packet::meets);
    }

    @Override
    public void packetIn(int inPort, Optional<FlowRule> rule, int reason, byte[] frame) {
      Optional<Host> receiver = receiver(frame);
      Optional<Path> path =
          receiver.flatMap(host -> paths.toHost(new ConnectPoint(id, inPort), host.location()));
      if (receiver.isEmpty() && isForService(frame)) {
        end =
            new Result(
                Outcome.DENIED,
                "the service there is for another protocol or port, or the sender is in a segment");
      } else if (EthernetHeader.dst(frame) == EthernetHeader.src(frame)) {
        end = new Result(Outcome.DENIED, "the service sends it back to its sender");
      } else if (receiver.isEmpty()) {
        end =
            new Result(
                Outcome.UNKNOWN,
                "no policy drops it, but no host or service is known to have that address");
      } else if (path.isEmpty()) {
        end =
            new Result(
                Outcome.UNKNOWN,
                "no policy drops it on switch " + id + ", but there is no path from there");
      } else if (paths.medium(receiver.get().location()).contains(new ConnectPoint(id, inPort))) {
        arrivals.add("the same port, without passing the switch");
      } else {
        int port =
            (path.get().links().isEmpty() ? path.get().to() : path.get().links().get(0).from())
                .port();
        underWay.add(
            () ->
                new Pipeline(this, inPort, frame)
                    .apply(egress.apply(List.of(new Action.Output(port)))));
      }
    }
  }
}
