package io.vantage.apps.support;

import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.MacAddress;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.Stage;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.packet.EthernetHeader;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.network.NetworkEvent;
import io.vantage.network.SharedPorts;
import io.vantage.northbound.CoalescingTask;
import io.vantage.northbound.InternalContext;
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
 * Acts as a learning switch with ephemeral rules. It handles each packet-in on the event loop of
 * the switch that sent it, without a lock.
 */
public final class MacLearner {
  private static final int IDLE_TIMEOUT_SECONDS = 10;

  /**
   * The lifetime of a rule. If a host moves to another port and sends nothing, traffic to it is
   * flooded again after at most three times this timeout.
   */
  private static final int HARD_TIMEOUT_SECONDS = 60;

  /** Number of addresses remembered per switch. */
  private static final int CAPACITY = 65_536;

  private static final Duration FLUSH_DELAY = Duration.ofMillis(100);

  /**
   * The bit that marks the cookies of this app's rules. The other bits of a cookie hold the
   * receiver's MAC address. The marker is the multicast bit of that address, which is free because
   * it is never set in a host's address.
   */
  private static final long COOKIE_BIT = 1L << 40;

  private final ConcurrentMap<DatapathId, SwitchTable> tables = new ConcurrentHashMap<>();
  private final AtomicInteger topologyVersion = new AtomicInteger();

  /** Is incremented once per hard timeout, to age out the learned addresses. */
  private final AtomicInteger generation = new AtomicInteger();

  private final InternalContext context;
  private final Stage stage;
  private final Match condition;
  private final CoalescingTask flushTask;

  /**
   * The addresses learned on a switch. They are discarded when this replica becomes its master
   * again, or the links change.
   *
   * @param generation the value of the field {@code generation} when the addresses were last aged
   * @param table the flow table for the rules, or empty until the network view contains the switch
   */
  private record SwitchTable(
      Switch sw, int topologyVersion, int generation, MacTable ports, OptionalInt table) {}

  /**
   * Starts to follow the network.
   *
   * @param stage the table for the rules
   * @param condition what each rule requires besides the addresses
   */
  public MacLearner(InternalContext context, Stage stage, Match condition) {
    this.context = context;
    this.stage = stage;
    this.condition = condition;
    flushTask = new CoalescingTask(context, FLUSH_DELAY, this::flushAllRules);
    context.onEvent((partition, index, event) -> {
      // Switch events count too, because a disconnected switch leaves the spanning tree
      // although its links stay. A snapshot may hide that a link was down meanwhile.
      if (event instanceof NetworkEvent.LinkChanged
          || event instanceof NetworkEvent.SwitchChanged
          || event instanceof NetworkEvent.PartitionRestored
          || SharedPorts.isChangedBy(event)) {
        topologyVersion.incrementAndGet();
        flushTask.request();
      }
    });
    context.every(Duration.ofSeconds(HARD_TIMEOUT_SECONDS), generation::incrementAndGet);
    // The rules of an earlier instance of the app may use links that have changed since.
    flushTask.request();
  }

  /**
   * Deletes all rules of this app, because they may use links that have changed. One call covers
   * many link changes.
   */
  private void flushAllRules() {
    long failedSwitches =
        context.network().topology().switches().keySet().stream()
            .flatMap(dpid -> context.switchOf(dpid).stream())
            .filter(each -> !each.removeEphemeral(COOKIE_BIT, COOKIE_BIT))
            .count();
    if (failedSwitches > 0) {
      flushTask.request();
    }
  }

  /** Forwards a packet, and returns true. */
  public boolean handle(PacketIn packet, Switch from) {
    byte[] frame = packet.data();
    long dst = EthernetHeader.dst(frame);
    long src = EthernetHeader.src(frame);
    if (EthernetHeader.isLinkLocal(dst)) {
      return true;
    }
    // The key in the MAC table is the VLAN ID, followed by the 48 bits of the MAC address.
    long vlanKey = (long) EthernetHeader.vlan(frame) << 48;
    SwitchTable state = switchTableOf(from);
    MacTable ports = state.ports;
    int previousPort = ports.get(vlanKey | src);
    boolean mayInstall = true;
    if (!EthernetHeader.isMulticast(src)) {
      if (previousPort != packet.inPort() && !isOnSpanningTree(packet)) {
        return true;
      }
      mayInstall = previousPort == packet.inPort() || flushRulesTo(src, previousPort, from);
      if (mayInstall) {
        ports.put(vlanKey | src, packet.inPort());
      }
    }
    if (EthernetHeader.isMulticast(dst)) {
      from.flood(packet);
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
   * in the topology is used, because the rules of other apps, such as "segments", may forward all
   * packets of the host, so that this app never sees one.
   */
  private int portTo(long host, PacketIn packet, MacTable ports) {
    int vlan = EthernetHeader.vlan(packet.data());
    long key = (long) vlan << 48 | host;
    if (ports.get(key) == MacTable.UNKNOWN) {
      Neighbours.reachable(
              packet.dpid(),
              new MacAddress(host),
              vlan,
              context.network().topology(),
              context.paths())
          .flatMap(
              known -> context.floodTree().current().path(packet.receivedAt(), known.location()))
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
   *     installed until then, because that packet would match the rule and not reach the controller
   */
  private static boolean flushRulesTo(long host, int port, Switch from) {
    boolean isNew = port == MacTable.UNKNOWN;
    return (isNew && from.version() == OpenFlowVersion.OF_1_0)
        || from.removeEphemeral(COOKIE_BIT | host, /* mask= */ -1)
        || isNew;
  }

  /**
   * Returns whether the packet came from an edge port or a link of the spanning tree. Other links
   * deliver only duplicates.
   */
  private boolean isOnSpanningTree(PacketIn packet) {
    ConnectPoint port = packet.receivedAt();
    return context.paths().isEdge(port) || context.floodTree().current().ports.contains(port);
  }

  private SwitchTable switchTableOf(Switch from) {
    int currentTopologyVersion = topologyVersion.get();
    int currentGeneration = generation.get();
    SwitchTable state = tables.get(from.id());
    boolean isNew =
        state == null || state.sw != from || state.topologyVersion != currentTopologyVersion;
    if (isNew || state.generation != currentGeneration || state.table.isEmpty()) {
      MacTable ports = isNew ? new MacTable(CAPACITY) : state.ports;
      if (!isNew && state.generation != currentGeneration) {
        ports.startGeneration();
      }
      state =
          new SwitchTable(
              from, currentTopologyVersion, currentGeneration, ports, forwardingTableOf(from.id()));
      tables.put(from.id(), state);
    }
    return state;
  }

  private OptionalInt forwardingTableOf(DatapathId id) {
    SwitchInfo sw = context.network().topology().switches().get(id);
    return sw == null ? OptionalInt.empty() : OptionalInt.of(sw.table(stage));
  }

  private FlowRule rule(PacketIn packet, int table, List<Action> output) {
    byte[] frame = packet.data();
    return FlowRule.on(packet.dpid())
        .table(table)
        .priority(TableLayout.FORWARDING_PRIORITY)
        .match(
            condition.and(
                Field.IN_PORT.is(packet.inPort()),
                Field.ETH_DST.is(new MacAddress(EthernetHeader.dst(frame))),
                Field.ETH_SRC.is(new MacAddress(EthernetHeader.src(frame))),
                EthernetHeader.hasPriorityTag(frame)
                    ? MatchField.PRIORITY_TAGGED
                    : Field.VLAN_VID.is(EthernetHeader.vlan(frame))))
        .actions(output)
        .cookie(COOKIE_BIT | EthernetHeader.dst(frame))
        .idleTimeoutSeconds(IDLE_TIMEOUT_SECONDS)
        .hardTimeoutSeconds(HARD_TIMEOUT_SECONDS)
        .owner(context.name())
        .build();
  }
}
