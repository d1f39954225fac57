package io.vantage.datapath.simulated;

import com.google.common.collect.Maps;
import io.vantage.datapath.ControllerRoles;
import io.vantage.datapath.Datapath;
import io.vantage.datapath.Frame;
import io.vantage.datapath.SwitchErrors;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.MacAddress;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.Port;
import io.vantage.model.SwitchDescription;
import io.vantage.model.counters.FlowCounters;
import io.vantage.model.counters.FlowRemoved;
import io.vantage.model.counters.PortCounters;
import io.vantage.model.packet.EthernetHeader;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.southbound.Cookies;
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
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Gives a {@link Datapath} in-memory connections to replicas, and cables to other switches. Its
 * rules do not expire by themselves.
 */
public class PlainSwitch {
  private static final int MAX_TABLES = 254;

  record Cable(PlainSwitch peer, int port) {}

  final ScheduledExecutorService time;
  int tables = MAX_TABLES;
  SwitchDescription description = SwitchDescription.UNKNOWN;
  Datapath datapath;
  final Map<Integer, Cable> cables = new HashMap<>();
  final Map<Integer, Integer> mtus = new HashMap<>();
  final ControllerRoles<PlainChannel> roles = new ControllerRoles<>();
  final Map<SwitchListener, PlainChannel> byListener = new LinkedHashMap<>();
  private final DatapathId id;
  private final Map<Integer, Consumer<byte[]>> taps = new HashMap<>();
  private Consumer<byte[]> onLoop = frame -> {};

  /**
   * Creates a switch.
   *
   * @param time the thread on which the switch runs
   * @param ports the number of ports, which are all up
   */
  public PlainSwitch(ScheduledExecutorService time, long id, int ports) {
    this.time = time;
    this.id = new DatapathId(id);
    this.datapath =
        emptyDatapath(
            IntStream.rangeClosed(1, ports).mapToObj(number -> port(number, true)).toList());
  }

  private Datapath emptyDatapath(List<Port> ports) {
    return new Datapath(id, MAX_TABLES, ports, System::nanoTime, new Wiring());
  }

  public DatapathId id() {
    return id;
  }

  public ConnectPoint at(int port) {
    return new ConnectPoint(id, port);
  }

  /** Returns a copy of the rules. */
  public Map<FlowKey, FlowRule> flows() {
    return Maps.uniqueIndex(datapath.rules(), FlowRule::key);
  }

  /** Returns the counters of the ports that have any. */
  protected List<PortCounters> portCounters() {
    return List.of();
  }

  public List<Port> ports() {
    return datapath.ports();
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

  /** Passes the frames that this switch drops because they circle to an observer. */
  public void onLoop(Consumer<byte[]> observer) {
    onLoop = observer;
  }

  public void setPort(int number, boolean up) {
    setPort(port(number, up));
  }

  /** Adds a port, or replaces the one with its number. A cable stays plugged in. */
  public void setPort(Port port) {
    datapath.addPort(port);
    roles.all().forEach(c -> c.run(() -> c.listener.portChanged(c, port)));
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
    if (channel.version() == OpenFlowVersion.OF_1_0) {
      datapath.sendMissesToController();
    }
    roles.add(channel);
    byListener.put(channel.listener, channel);
    channel.run(() -> channel.listener.connected(channel, description, tables, ports()));
  }

  /** Ends the connection to a replica, if there is one. */
  public void disconnect(SwitchListener listener) {
    Optional.ofNullable(byListener.remove(listener)).ifPresent(channel -> channel.close("cut"));
  }

  /** Clears the tables, roles and connections, and reconnects to the same controllers. */
  public void restart() {
    List<PlainChannel> before = List.copyOf(byListener.values());
    before.forEach(channel -> disconnect(channel.listener));
    datapath = emptyDatapath(ports());
    roles.setGeneration(-1);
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
    return roles.change(from, requested);
  }

  Optional<SwitchError> execute(PlainChannel from, SwitchMessage message) {
    return roles.isSlave(from) ? Optional.of(SwitchErrors.IS_SLAVE) : execute(message);
  }

  /**
   * Executes a message as it would arrive over the wire, which has no room for the owner of a rule.
   */
  Optional<SwitchError> execute(SwitchMessage message) {
    try {
      datapath.execute(
          message instanceof SwitchMessage.FlowMod mod
              ? new SwitchMessage.FlowMod(
                  mod.command(), mod.rule().withoutOwner(), mod.notifyRemoval())
              : message);
      return Optional.empty();
    } catch (SwitchRefusedException refused) {
      return Optional.of(refused.error());
    }
  }

  /** Deletes a group and the rules that use it. */
  public void deleteGroup(int number) {
    Optional.ofNullable(datapath.groups().get(number))
        .ifPresent(group ->
            datapath.execute(new SwitchMessage.GroupMod(SwitchMessage.Command.DELETE, group)));
  }

  /** Returns the IDs of the groups or meters that the switch lists. */
  List<Integer> listed(Map<Integer, ?> resources) {
    return List.copyOf(resources.keySet());
  }

  void notifyRemoved(FlowRule rule, FlowRemoved.Reason reason) {
    FlowRemoved removed = new FlowRemoved(new FlowCounters(rule, 0, 0, 0), reason);
    roles.listening().forEach(c -> c.run(() -> c.listener.flowRemoved(c, removed)));
  }

  List<FlowCounters> statistics() {
    return datapath.flowStatistics();
  }

  // ---- frames

  /** Receives a frame from a host, and treats it as the rules say. */
  public void receive(int port, byte[] frame) {
    receive(port, Frame.of(frame));
  }

  protected void receive(int port, Frame frame) {
    if (datapath.isUp(port)) {
      datapath.receive(port, frame);
    }
  }

  /** Sends a packet-in to the controllers that are not slaves. */
  protected void send(PacketIn packet) {
    roles.listening().forEach(c -> c.run(() -> c.listener.packetIn(c, packet)));
  }

  private final class Wiring implements Datapath.Outlet {
    @Override
    public void transmit(int port, Frame frame) {
      taps.getOrDefault(port, unobserved -> {}).accept(frame.bytes());
      Cable cable = cables.get(port);
      if (frame.isLooping()) {
        onLoop.accept(frame.bytes());
      } else if (cable != null
          && frame.bytes().length - EthernetHeader.LENGTH
              <= mtus.getOrDefault(port, Integer.MAX_VALUE)) {
        Frame crossed = frame.afterHop();
        time.schedule(() -> cable.peer().receive(cable.port(), crossed), 1, TimeUnit.MILLISECONDS);
      }
    }

    @Override
    public void packetIn(PacketIn packet) {
      send(
          new PacketIn(
              id,
              packet.inPort(),
              packet.bufferId(),
              packet.reason(),
              packet.table(),
              Cookies.withoutTag(packet.cookie()),
              packet.context(),
              packet.data()));
    }

    @Override
    public void flowRemoved(FlowRemoved removed) {
      roles.listening().forEach(c -> c.run(() -> c.listener.flowRemoved(c, removed)));
    }
  }
}
