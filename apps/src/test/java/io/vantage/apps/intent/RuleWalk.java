package io.vantage.apps.intent;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.vantage.datapath.Datapath;
import io.vantage.datapath.Frame;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.model.MacAddress;
import io.vantage.model.counters.FlowRemoved;
import io.vantage.model.layout.Stage;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.packet.TcpSegment;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.MatchField;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.RuleChanges;
import io.vantage.southbound.SwitchMessage;
import io.vantage.southbound.SwitchMessage.FlowMod;
import io.vantage.southbound.SwitchMessage.GroupMod;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Follows a packet through the switches of a topology, which have no controller. It fails if the
 * packet circles, if two rules of one priority match it, or if a rule's group is missing.
 */
final class RuleWalk {
  private static final int MAX_HOPS = 200;

  private final Topology topology;
  private final Map<ConnectPoint, ConnectPoint> wires = new HashMap<>();
  private final Set<ConnectPoint> dead = new HashSet<>();
  private final Map<DatapathId, Datapath> switches = new HashMap<>();

  /** What the switch has done with the latest packet. */
  private final Map<Integer, Frame> transmitted = new HashMap<>();

  private boolean missed;
  private final Set<FlowKey> removedWithGroup = new HashSet<>();

  RuleWalk(Topology topology) {
    this.topology = topology;
    topology.links().forEach(link -> wires.put(link.from(), link.to()));
    for (DatapathId dpid : topology.switches().keySet()) {
      Datapath datapath =
          new Datapath(dpid, List.copyOf(topology.portsOf(dpid)), () -> 0, new Recorder());
      datapath.sendMissesToController();
      switches.put(dpid, datapath);
    }
  }

  private final class Recorder implements Datapath.Outlet {
    @Override
    public void transmit(int port, Frame frame) {
      assertThat(transmitted.put(port, frame)).as("an earlier copy at port %d", port).isNull();
    }

    @Override
    public void packetIn(PacketIn packet) {
      missed = true;
    }

    @Override
    public void flowRemoved(FlowRemoved removed) {
      removedWithGroup.add(removed.key());
    }
  }

  /**
   * What became of a packet.
   *
   * @param exits where it left the network
   * @param misses where it met no rule
   * @param lost where it entered a switch that had a rule, but sent it nowhere
   */
  record Outcome(List<ConnectPoint> exits, List<ConnectPoint> misses, List<ConnectPoint> lost) {
    static Outcome leftBy(ConnectPoint... ports) {
      return leftBy(List.of(ports));
    }

    static Outcome leftBy(Collection<ConnectPoint> ports) {
      return new Outcome(List.copyOf(ports), List.of(), List.of());
    }
  }

  /** Cuts a cable, so that both of its ports go down. */
  RuleWalk cut(Link link) {
    dead.addAll(List.of(link.from(), link.to()));
    dead.forEach(port -> switches.get(port.dpid()).setPortState(port.port(), false));
    return this;
  }

  RuleWalk mend() {
    dead.forEach(port -> switches.get(port.dpid()).setPortState(port.port(), true));
    dead.clear();
    return this;
  }

  RuleWalk install(Compilation.Installable installed) {
    installed.groups().forEach(this::put);
    installed.rules().forEach(this::put);
    return this;
  }

  void put(FlowRule rule) {
    switches.get(rule.dpid()).execute(new FlowMod(FlowMod.Command.ADD, rule, true));
  }

  void put(Group group) {
    Datapath datapath = switches.get(group.dpid());
    boolean exists = datapath.groups().containsKey(group.id());
    datapath.execute(
        new GroupMod(exists ? SwitchMessage.Command.MODIFY : SwitchMessage.Command.ADD, group));
  }

  void remove(FlowKey key) {
    assertThat(removedWithGroup.remove(key) || switches.get(key.dpid()).lose(key).isPresent())
        .as("the rule %s exists", key)
        .isTrue();
  }

  void remove(Group group) {
    switches.get(group.dpid()).execute(new GroupMod(SwitchMessage.Command.DELETE, group));
  }

  /** Returns the single steps of a stage, in the stage's order. */
  List<Runnable> steps(RuleChanges stage) {
    List<Runnable> steps = new ArrayList<>();
    stage.missing().groups().forEach(group -> steps.add(() -> put(group)));
    stage.missing().rules().forEach(rule -> steps.add(() -> put(rule)));
    stage.stale().rules().forEach(rule -> steps.add(() -> remove(rule.key())));
    stage.stale().groups().forEach(group -> steps.add(() -> remove(group)));
    return steps;
  }

  Set<FlowRule> rules() {
    return switches.values().stream()
        .flatMap(datapath -> datapath.rules().stream())
        .collect(Collectors.toSet());
  }

  Set<Group> groups() {
    return switches.values().stream()
        .flatMap(datapath -> datapath.groups().values().stream())
        .collect(Collectors.toSet());
  }

  /** Sends a packet with these fields into a port, and follows all of its copies. */
  Outcome send(ConnectPoint ingress, MatchField... fields) {
    InetAddress other = InetAddresses.forString("192.0.2.1");
    MacAddress mac = MacAddress.parse("02:00:00:00:00:00");
    PacketFields packet =
        new PacketFields(
            0, 0, Frames.tcp(mac, mac, 0, other, other, new TcpSegment(1, 2, 0, 0, 0)));
    for (MatchField field : fields) {
      packet = packet.meets(field) ? packet : packet.with(field);
    }
    Outcome outcome = new Outcome(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    follow(ingress, packet.frame(), 0, outcome);
    outcome.exits.sort(ConnectPoint::compareTo);
    return outcome;
  }

  private void follow(ConnectPoint in, byte[] frame, int hops, Outcome outcome) {
    assertThat(hops).as("the hops of a packet at %s", in).isLessThan(MAX_HOPS);
    Datapath datapath = switches.get(in.dpid());
    PacketFields packet = new PacketFields(in.port(), 0, frame);
    assertThat(datapath.rules().stream().filter(rule -> packet.meets(rule.match())).limit(2))
        .as("the two best rules at %s", in)
        .extracting(FlowRule::priority)
        .doesNotHaveDuplicates();
    transmitted.clear();
    missed = false;
    Action start = new Action.Resubmit(topology.switches().get(in.dpid()).table(Stage.FORWARDING));
    datapath.execute(
        new SwitchMessage.PacketOut(PacketIn.NO_BUFFER, in.port(), List.of(start), frame));
    if (transmitted.isEmpty()) {
      (missed ? outcome.misses : outcome.lost).add(in);
    }
    Map.copyOf(transmitted)
        .forEach((port, copy) -> {
          ConnectPoint out = new ConnectPoint(in.dpid(), port);
          if (wires.containsKey(out)) {
            follow(wires.get(out), copy.bytes(), hops + 1, outcome);
          } else {
            outcome.exits.add(out);
          }
        });
  }
}
