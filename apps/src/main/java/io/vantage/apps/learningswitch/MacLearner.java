package io.vantage.apps.learningswitch;

import io.vantage.apps.support.CoalescingTask;
import io.vantage.apps.support.Neighbours;
import io.vantage.model.Action;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Field;
import io.vantage.model.FlowRule;
import io.vantage.model.MacAddress;
import io.vantage.model.MatchField;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.PacketIn;
import io.vantage.model.Stage;
import io.vantage.model.SwitchInfo;
import io.vantage.model.TableLayout;
import io.vantage.model.packet.EthernetHeader;
import io.vantage.network.NetworkEvent;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.MacTable;
import io.vantage.northbound.Switch;
import io.vantage.path.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs the {@link LearningSwitch} app on one replica. It handles each packet on the event loop of
 * its switch, without a lock.
 */
final class MacLearner {
  private static final int IDLE_TIMEOUT_SECONDS = 10;

  /**
   * After this time, a rule ends; after up to three times as long, traffic to a host that has moved
   * silently is flooded.
   */
  private static final int HARD_TIMEOUT_SECONDS = 60;

  /** Number of addresses remembered per switch. */
  private static final int CAPACITY = 65_536;

  private static final Duration SOON = Duration.ofMillis(100);

  /** Marks the cookies of this app's rules; the receiver's address in them never has this bit. */
  private static final long OURS = 1L << 40;

  private final ConcurrentMap<DatapathId, Learned> tables = new ConcurrentHashMap<>();
  private final AtomicInteger links = new AtomicInteger();

  /** Counts periods of the hard timeout. */
  private final AtomicInteger age = new AtomicInteger();

  private final AppContext context;
  private final CoalescingTask ending;

  /**
   * What is known of a switch during one mastership, while the links stay the same.
   *
   * @param age value of {@link #age} when the table last started over
   * @param table table for the rules; empty until the network view contains the switch
   */
  private record Learned(Switch of, int links, int age, MacTable ports, OptionalInt table) {}

  MacLearner(AppContext context) {
    this.context = context;
    ending = new CoalescingTask(context, SOON, this::endAllRules);
  }

  void start() {
    context.onEvent(
        (partition, index, event) -> {
          // Without its controller, a switch leaves the tree of broadcasts, though its links stay.
          if (event instanceof NetworkEvent.LinkChanged
              || event instanceof NetworkEvent.SwitchChanged
              || event instanceof NetworkEvent.PartitionRestored) {
            links.incrementAndGet();
            ending.request();
          }
        });
    context.every(Duration.ofSeconds(HARD_TIMEOUT_SECONDS), age::incrementAndGet);
    context.onPacketIn(this::handle);
    ending.request(); // those of an earlier start may follow links that have changed since
  }

  /** Deletes rules that follow the old links. Many changes of links are handled together. */
  private void endAllRules() {
    long busy =
        context.network().topology().switches().keySet().stream()
            .flatMap(dpid -> context.switchOf(dpid).stream())
            .filter(each -> !each.removeEphemeral(OURS, OURS))
            .count();
    if (busy > 0) {
      ending.request();
    }
  }

  private boolean handle(PacketIn packet, Switch from) {
    byte[] frame = packet.data();
    long dst = EthernetHeader.dst(frame);
    long src = EthernetHeader.src(frame);
    if (EthernetHeader.isLinkLocal(dst)) {
      return true;
    }
    long tag = (long) EthernetHeader.vlan(frame) << 48;
    Learned learned = learnedOf(from);
    MacTable ports = learned.ports;
    int before = ports.get(tag | src);
    boolean isSettled = true;
    if (!EthernetHeader.isMulticast(src)) {
      if (before != packet.inPort() && !mayReceive(packet)) {
        return true;
      }
      isSettled = before == packet.inPort() || endRules(src, before, from);
      if (isSettled) {
        ports.put(tag | src, packet.inPort());
      }
    }
    if (EthernetHeader.isMulticast(dst)) {
      from.floodMulticast(packet);
      return true;
    }
    int port = portTo(dst, packet, ports);
    if (port == MacTable.UNKNOWN) {
      from.flood(packet);
    } else if (port != packet.inPort()) {
      List<Action> output = List.of(new Action.Output(port));
      if (isSettled && learned.table.isPresent()) {
        from.installEphemeral(rule(packet, learned.table.getAsInt(), output));
      }
      from.packetOut(packet, output);
    }
    return true;
  }

  /**
   * Returns the port to a host. Rules of other apps, such as those of segments, may keep its
   * packets from here for good, so what the network knows of it is taken for learned.
   */
  private int portTo(long host, PacketIn packet, MacTable ports) {
    int vlan = EthernetHeader.vlan(packet.data());
    long key = (long) vlan << 48 | host;
    if (ports.get(key) == MacTable.UNKNOWN) {
      Neighbours.reachable(
              new MacAddress(host), vlan, context.network().topology(), context.paths())
          .flatMap(known -> context.paths().flooded(packet.receivedAt(), known.location()))
          .map(Path::firstOutput)
          .filter(next -> next.port() != packet.inPort())
          .ifPresent(next -> ports.put(key, next.port()));
    }
    return ports.get(key);
  }

  /**
   * Deletes the rules to a host that lead to another port. They may outlast the table's entry, but
   * OpenFlow 1.0 has to be asked for them, which is too much for every new host.
   *
   * @return false to try again with the host's next packet, which no rule may keep from coming
   */
  private static boolean endRules(long host, int port, Switch from) {
    boolean isNew = port == MacTable.UNKNOWN;
    return (isNew && from.version() == OpenFlowVersion.OF_1_0)
        || from.removeEphemeral(OURS | host, -1)
        || isNew;
  }

  /** A link outside the spanning tree delivers only copies. */
  private boolean mayReceive(PacketIn packet) {
    ConnectPoint place = packet.receivedAt();
    return context.paths().isEdge(place) || context.paths().spanningTree().ports().contains(place);
  }

  private Learned learnedOf(Switch from) {
    int now = links.get();
    int period = age.get();
    Learned learned = tables.get(from.id());
    boolean begin = learned == null || learned.of != from || learned.links != now;
    if (begin || learned.age != period || learned.table.isEmpty()) {
      MacTable ports = begin ? new MacTable(CAPACITY) : learned.ports;
      if (!begin && learned.age != period) {
        ports.startGeneration();
      }
      learned = new Learned(from, now, period, ports, tableOn(from.id()));
      tables.put(from.id(), learned);
    }
    return learned;
  }

  private OptionalInt tableOn(DatapathId id) {
    SwitchInfo sw = context.network().topology().switches().get(id);
    return sw == null ? OptionalInt.empty() : OptionalInt.of(sw.table(Stage.FORWARDING));
  }

  private FlowRule rule(PacketIn packet, int table, List<Action> output) {
    byte[] frame = packet.data();
    return FlowRule.on(packet.dpid())
        .table(table)
        .priority(TableLayout.FORWARDING_PRIORITY)
        .match(
            Field.IN_PORT.is(packet.inPort()),
            Field.ETH_DST.is(new MacAddress(EthernetHeader.dst(frame))),
            Field.ETH_SRC.is(new MacAddress(EthernetHeader.src(frame))),
            EthernetHeader.hasPriorityTag(frame)
                ? MatchField.PRIORITY_TAGGED
                : Field.VLAN_VID.is(EthernetHeader.vlan(frame)))
        .actions(output)
        .cookie(OURS | EthernetHeader.dst(frame))
        .idleTimeoutSeconds(IDLE_TIMEOUT_SECONDS)
        .hardTimeoutSeconds(HARD_TIMEOUT_SECONDS)
        .owner(LearningSwitch.NAME)
        .build();
  }
}
