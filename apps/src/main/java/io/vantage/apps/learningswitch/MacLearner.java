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
   * The lifetime of a rule. If a host moves silently, traffic to it is flooded again after at most
   * three times as long.
   */
  private static final int HARD_TIMEOUT_SECONDS = 60;

  /** Number of addresses remembered per switch. */
  private static final int CAPACITY = 65_536;

  private static final Duration FLUSH_DELAY = Duration.ofMillis(100);

  /**
   * Marks the cookies of this app's rules. The rest of a cookie is the receiver's MAC address, in
   * which this multicast bit is never set.
   */
  private static final long COOKIE_BIT = 1L << 40;

  private final ConcurrentMap<DatapathId, SwitchTable> tables = new ConcurrentHashMap<>();
  private final AtomicInteger topologyVersion = new AtomicInteger();

  /** Is incremented once per hard timeout, to age out the learned addresses. */
  private final AtomicInteger generation = new AtomicInteger();

  private final AppContext context;
  private final CoalescingTask flushTask;

  /**
   * The addresses learned on a switch during one mastership, while the links stay the same.
   *
   * @param generation the value of the field {@code generation} when the addresses were last aged
   * @param table the flow table for the rules, or empty until the network view contains the switch
   */
  private record SwitchTable(
      Switch sw, int topologyVersion, int generation, MacTable ports, OptionalInt table) {}

  MacLearner(AppContext context) {
    this.context = context;
    flushTask = new CoalescingTask(context, FLUSH_DELAY, this::flushAllRules);
  }

  void start() {
    context.onEvent(
        (partition, index, event) -> {
          // Switch events count too, because a disconnected switch leaves the spanning tree
          // although its links stay.
          if (event instanceof NetworkEvent.LinkChanged
              || event instanceof NetworkEvent.SwitchChanged
              || event instanceof NetworkEvent.PartitionRestored) {
            topologyVersion.incrementAndGet();
            flushTask.request();
          }
        });
    context.every(Duration.ofSeconds(HARD_TIMEOUT_SECONDS), generation::incrementAndGet);
    context.onPacketIn(this::handle);
    flushTask
        .request(); // the rules of an earlier instance may follow links that have changed since
  }

  /** Deletes rules that follow the old links. Many changes of links are handled together. */
  private void flushAllRules() {
    long busy =
        context.network().topology().switches().keySet().stream()
            .flatMap(dpid -> context.switchOf(dpid).stream())
            .filter(each -> !each.removeEphemeral(COOKIE_BIT, COOKIE_BIT))
            .count();
    if (busy > 0) {
      flushTask.request();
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
    SwitchTable state = stateOf(from);
    MacTable ports = state.ports;
    int before = ports.get(tag | src);
    boolean mayInstall = true;
    if (!EthernetHeader.isMulticast(src)) {
      if (before != packet.inPort() && !isOnSpanningTree(packet)) {
        return true;
      }
      mayInstall = before == packet.inPort() || flushRulesTo(src, before, from);
      if (mayInstall) {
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
      if (mayInstall && state.table.isPresent()) {
        from.installEphemeral(rule(packet, state.table.getAsInt(), output));
      }
      from.packetOut(packet, output);
    }
    return true;
  }

  /**
   * Returns the port that leads to a host. If the address has not been learned, the host's location
   * in the topology is used, because the rules of other apps, such as segments, may keep its
   * packets from ever reaching this app.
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
   * Deletes the rules that lead to a host's previous port. Such rules can exist even for an address
   * that is not in the table. On OpenFlow 1.0 that case is ignored, because deleting requires
   * listing all rules, which is too expensive for every new host.
   *
   * @return false if the deletion must be retried with the host's next packet. No rule may be
   *     installed until then, because it would keep that packet from the controller
   */
  private static boolean flushRulesTo(long host, int port, Switch from) {
    boolean isNew = port == MacTable.UNKNOWN;
    return (isNew && from.version() == OpenFlowVersion.OF_1_0)
        || from.removeEphemeral(COOKIE_BIT | host, -1)
        || isNew;
  }

  /**
   * Returns whether the packet came from an edge port or a link of the spanning tree. Other links
   * deliver only duplicates.
   */
  private boolean isOnSpanningTree(PacketIn packet) {
    ConnectPoint port = packet.receivedAt();
    return context.paths().isEdge(port) || context.paths().spanningTree().ports().contains(port);
  }

  private SwitchTable stateOf(Switch from) {
    int now = topologyVersion.get();
    int currentGeneration = generation.get();
    SwitchTable state = tables.get(from.id());
    boolean isNew = state == null || state.sw != from || state.topologyVersion != now;
    if (isNew || state.generation != currentGeneration || state.table.isEmpty()) {
      MacTable ports = isNew ? new MacTable(CAPACITY) : state.ports;
      if (!isNew && state.generation != currentGeneration) {
        ports.startGeneration();
      }
      state = new SwitchTable(from, now, currentGeneration, ports, tableOn(from.id()));
      tables.put(from.id(), state);
    }
    return state;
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
        .cookie(COOKIE_BIT | EthernetHeader.dst(frame))
        .idleTimeoutSeconds(IDLE_TIMEOUT_SECONDS)
        .hardTimeoutSeconds(HARD_TIMEOUT_SECONDS)
        .owner(LearningSwitch.NAME)
        .build();
  }
}
