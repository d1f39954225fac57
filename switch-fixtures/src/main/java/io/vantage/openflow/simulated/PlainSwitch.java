package io.vantage.openflow.simulated;

import io.vantage.model.Action;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.FlowCounters;
import io.vantage.model.FlowKey;
import io.vantage.model.FlowRemoved;
import io.vantage.model.FlowRule;
import io.vantage.model.Group;
import io.vantage.model.MacAddress;
import io.vantage.model.Meter;
import io.vantage.model.PacketIn;
import io.vantage.model.Port;
import io.vantage.model.PortCounters;
import io.vantage.model.PortNumbers;
import io.vantage.model.SwitchDescription;
import io.vantage.southbound.SwitchChannel.Role;
import io.vantage.southbound.SwitchChannel.RoleReply;
import io.vantage.southbound.SwitchError;
import io.vantage.southbound.SwitchListener;
import io.vantage.southbound.SwitchMessage;
import io.vantage.southbound.SwitchRefusedException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An in-memory OpenFlow 1.3 switch with a flow table, groups, meters, controller roles, and ports
 * that can be wired to other switches.
 */
public class PlainSwitch {
  record Cable(PlainSwitch peer, int port) {}

  final ScheduledExecutorService time;
  int tables = 254;
  int maxGroups = Integer.MAX_VALUE;
  final Map<Integer, Group> groups = new TreeMap<>();
  final Map<Integer, Meter> meters = new TreeMap<>();
  final Map<Integer, Cable> cables = new HashMap<>();

  /** The role of each connected controller, in the order in which they connected. */
  final Map<PlainChannel, Role> roles = new LinkedHashMap<>();

  /** The latest generation ID, or -1 if no controller has sent one. */
  long generation = -1;

  final Map<FlowKey, FlowRule> flows = new LinkedHashMap<>();
  final Map<SwitchListener, PlainChannel> byListener = new LinkedHashMap<>();
  private final DatapathId id;
  private final Map<Integer, Port> ports = new TreeMap<>();
  private final Map<Integer, Consumer<byte[]>> taps = new HashMap<>();

  /**
   * Creates a switch.
   *
   * @param time the thread on which the switch runs
   * @param ports the number of ports, which are all up
   */
  public PlainSwitch(ScheduledExecutorService time, long id, int ports) {
    this.time = time;
    this.id = new DatapathId(id);
    for (int number = 1; number <= ports; number++) {
      this.ports.put(number, port(number, true));
    }
  }

  public DatapathId id() {
    return id;
  }

  public ConnectPoint at(int port) {
    return new ConnectPoint(id, port);
  }

  public Map<FlowKey, FlowRule> flows() {
    return flows;
  }

  /** Returns the counters of the ports that have any. */
  protected List<PortCounters> portCounters() {
    return List.of();
  }

  public List<Port> ports() {
    return List.copyOf(ports.values());
  }

  private Port port(int number, boolean up) {
    MacAddress mac = new MacAddress(0x0200_0000_0000L + id.value() * 256 + number);
    return new Port(id, number, "eth" + number, mac, up, 1_000_000);
  }

  /** Connects two ports with a cable that has a delay of one millisecond. */
  public void wire(int port, PlainSwitch peer, int peerPort) {
    cables.put(port, new Cable(peer, peerPort));
    peer.cables.put(peerPort, new Cable(this, port));
  }

  /** Passes all frames that leave by a port to an observer. */
  public void tap(int port, Consumer<byte[]> observer) {
    taps.put(port, observer);
  }

  public void setPort(int number, boolean up) {
    Port port = port(number, up);
    ports.put(number, port);
    roles.keySet().forEach(c -> c.run(() -> c.listener.portChanged(c, port)));
  }

  // ---- connections

  /**
   * Connects to a replica.
   *
   * @param loop the thread on which the replica receives events of this switch
   */
  public void connect(SwitchListener listener, ScheduledExecutorService loop) {
    attach(new PlainChannel(this, listener, loop));
  }

  void attach(PlainChannel channel) {
    roles.put(channel, Role.EQUAL);
    byListener.put(channel.listener, channel);
    channel.run(
        () ->
            channel.listener.connected(
                channel, SwitchDescription.UNKNOWN, tables, List.copyOf(ports.values())));
  }

  /** Ends the connection to a replica, if there is one. */
  public void disconnect(SwitchListener listener) {
    Optional.ofNullable(byListener.remove(listener)).ifPresent(channel -> channel.close("cut"));
  }

  /** Clears the tables, roles and connections, and reconnects to the same controllers. */
  public void restart() {
    List<PlainChannel> before = List.copyOf(byListener.values());
    before.forEach(channel -> disconnect(channel.listener));
    flows.clear();
    groups.clear();
    meters.clear();
    generation = -1;
    before.forEach(channel -> connect(channel.listener, channel.loop));
  }

  // ---- requests

  /**
   * Runs a request. A subclass can delay it to simulate a slow switch. This class runs it at once.
   *
   * @param changes the number of messages in the request that change the switch
   */
  void runAfterEarlierChanges(int changes, Runnable request) {
    request.run();
  }

  RoleReply changeRole(PlainChannel from, RoleReply requested) {
    Role role = requested.role();
    if (role == Role.MASTER || role == Role.SLAVE) {
      if (generation != -1 && requested.generation() - generation < 0) {
        throw new SwitchRefusedException(SwitchErrors.STALE);
      }
      generation = requested.generation();
    }
    if (role == Role.MASTER) {
      roles.replaceAll((other, before) -> before == Role.MASTER ? Role.SLAVE : before);
    }
    if (role != Role.NO_CHANGE) {
      roles.put(from, role);
    }
    return new RoleReply(roles.getOrDefault(from, Role.EQUAL), generation);
  }

  /** Returns the controllers that are not slaves. Only they receive asynchronous messages. */
  List<PlainChannel> listening() {
    return roles.keySet().stream().filter(each -> roles.get(each) != Role.SLAVE).toList();
  }

  Optional<SwitchError> execute(PlainChannel from, SwitchMessage message) {
    if (roles.get(from) == Role.SLAVE) {
      return Optional.of(SwitchErrors.IS_SLAVE);
    }
    if (message instanceof SwitchMessage.FlowMod mod) {
      return change(mod);
    } else if (message instanceof SwitchMessage.GroupMod mod) {
      return change(mod);
    } else if (message instanceof SwitchMessage.MeterMod mod) {
      return change(mod);
    } else if (message instanceof SwitchMessage.PacketOut out) {
      out.actions().forEach(action -> emit(((Action.Output) action).port(), out.data()));
    } else if (message instanceof SwitchMessage.ClearCookies clear) {
      flows.values().removeIf(rule -> (rule.cookie() & clear.mask()) == clear.cookie());
    } else {
      throw new UnsupportedOperationException(message.toString());
    }
    return Optional.empty();
  }

  Optional<SwitchError> change(SwitchMessage.FlowMod mod) {
    FlowRule rule = mod.rule().withoutOwner();
    if (mod.command() != SwitchMessage.FlowMod.Command.DELETE) {
      if (!groups.keySet().containsAll(groupsIn(rule.actions().stream()))) {
        return Optional.of(SwitchErrors.BAD_OUT_GROUP);
      }
      flows.put(rule.key(), rule);
    } else if (flows.containsKey(rule.key())) {
      notifyRemoved(flows.remove(rule.key()), FlowRemoved.Reason.DELETE);
    }
    return Optional.empty();
  }

  Optional<SwitchError> change(SwitchMessage.GroupMod mod) {
    int number = mod.group().id();
    switch (mod.command()) {
      case ADD -> {
        if (groups.size() == maxGroups && !groups.containsKey(number)) {
          return Optional.of(SwitchErrors.OUT_OF_GROUPS);
        }
        if (!groups.keySet().containsAll(usedBy(mod.group()))) {
          return Optional.of(SwitchErrors.BAD_OUT_GROUP);
        }
        return groups.putIfAbsent(number, mod.group()) == null
            ? Optional.empty()
            : Optional.of(SwitchErrors.GROUP_EXISTS);
      }
      case MODIFY -> {
        return groups.replace(number, mod.group()) == null
            ? Optional.of(SwitchErrors.UNKNOWN_GROUP)
            : Optional.empty();
      }
      case DELETE -> {
        if (groups.values().stream().anyMatch(group -> usedBy(group).contains(number))) {
          return Optional.of(SwitchErrors.CHAINED_GROUP);
        }
        deleteGroup(number);
      }
    }
    return Optional.empty();
  }

  private static Set<Integer> usedBy(Group group) {
    return groupsIn(group.buckets().stream().flatMap(bucket -> bucket.actions().stream()));
  }

  private static Set<Integer> groupsIn(Stream<Action> actions) {
    return actions
        .filter(Action.ToGroup.class::isInstance)
        .map(action -> ((Action.ToGroup) action).group())
        .collect(Collectors.toSet());
  }

  /** Deletes a group and the rules that use it. */
  public void deleteGroup(int number) {
    groups.remove(number);
    Action used = new Action.ToGroup(number);
    removeUsers(rule -> rule.actions().contains(used), FlowRemoved.Reason.GROUP_DELETE);
  }

  private void removeUsers(Predicate<FlowRule> which, FlowRemoved.Reason reason) {
    for (FlowRule rule : flows.values().stream().filter(which).toList()) {
      notifyRemoved(flows.remove(rule.key()), reason);
    }
  }

  private Optional<SwitchError> change(SwitchMessage.MeterMod mod) {
    int number = mod.meter().id();
    switch (mod.command()) {
      case ADD -> {
        return meters.putIfAbsent(number, mod.meter()) == null
            ? Optional.empty()
            : Optional.of(SwitchErrors.METER_EXISTS);
      }
      case MODIFY -> meters.put(number, mod.meter());
      case DELETE -> {
        meters.remove(number);
        removeUsers(rule -> rule.meter().equals(OptionalInt.of(number)), FlowRemoved.Reason.DELETE);
      }
    }
    return Optional.empty();
  }

  /** Returns the IDs of the groups or meters that the switch lists. */
  List<Integer> listed(Map<Integer, ?> resources) {
    return List.copyOf(resources.keySet());
  }

  void notifyRemoved(FlowRule rule, FlowRemoved.Reason reason) {
    FlowRemoved removed = new FlowRemoved(new FlowCounters(rule, 0, 0, 0), reason);
    listening().forEach(c -> c.run(() -> c.listener.flowRemoved(c, removed)));
  }

  List<FlowCounters> statistics() {
    return flows.values().stream().map(rule -> new FlowCounters(rule, 7, 700, 1000)).toList();
  }

  // ---- frames

  private void emit(int port, byte[] frame) {
    if (port == PortNumbers.TABLE) {
      receive(PortNumbers.CONTROLLER, frame);
    }
    taps.getOrDefault(port, unobserved -> {}).accept(frame);
    Cable cable = cables.get(port);
    if (cable != null && ports.get(port).up()) {
      time.schedule(() -> cable.peer().receive(cable.port(), frame), 1, TimeUnit.MILLISECONDS);
    }
  }

  /** Receives a frame and sends it to the master, as the base rules do with probes. */
  public void receive(int port, byte[] frame) {
    if (port != PortNumbers.CONTROLLER && !ports.get(port).up()) {
      return;
    }
    PacketIn packet = new PacketIn(id, port, PacketIn.NO_BUFFER, PacketIn.ACTION, 0, 0, frame);
    listening().forEach(c -> c.run(() -> c.listener.packetIn(c, packet)));
  }
}
