package io.vantage.openflow.simulated;

import io.vantage.model.Action;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.FlowCounters;
import io.vantage.model.FlowKey;
import io.vantage.model.FlowRule;
import io.vantage.model.MacAddress;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.PacketIn;
import io.vantage.model.Port;
import io.vantage.model.PortCounters;
import io.vantage.model.SwitchDescription;
import io.vantage.openflow.protocol.Errors;
import io.vantage.southbound.SwitchChannel;
import io.vantage.southbound.SwitchChannel.RoleReply;
import io.vantage.southbound.SwitchError;
import io.vantage.southbound.SwitchGoneException;
import io.vantage.southbound.SwitchListener;
import io.vantage.southbound.SwitchListener.FlowRemoved;
import io.vantage.southbound.SwitchMessage;
import io.vantage.southbound.SwitchRefusedException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * An in-memory switch that speaks OpenFlow 1.3: flow table, roles with generation IDs, and ports
 * with cables to other switches. It has neither groups nor meters, and refuses no rule.
 */
public class PlainSwitch {
  record Cable(PlainSwitch peer, int port) {}

  final ScheduledExecutorService time;
  int tables = 254;
  final Map<Integer, Cable> cables = new HashMap<>();
  final Controllers<PlainChannel> controllers = new Controllers<>();
  final Map<FlowKey, FlowRule> flows = new LinkedHashMap<>();
  final Map<SwitchListener, PlainChannel> byListener = new LinkedHashMap<>();
  private final DatapathId id;
  private final Map<Integer, Port> ports = new TreeMap<>();
  private final Map<Integer, Consumer<byte[]>> taps = new HashMap<>();

  /**
   * @param time thread on which the switch works
   * @param ports number of ports, which are all up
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

  private Port port(int number, boolean up) {
    MacAddress mac = new MacAddress(0x0200_0000_0000L + id.value() * 256 + number);
    return new Port(id, number, "eth" + number, mac, up, 1_000_000);
  }

  /** Connects two ports by a cable; frames take a millisecond. */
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
    controllers.roles.keySet().forEach(c -> c.run(() -> c.listener.portChanged(c, port)));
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
    controllers.add(channel);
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

  /** Loses its tables, roles and connections, and reconnects to the same controllers. */
  public void restart() {
    List<PlainChannel> before = List.copyOf(byListener.values());
    before.forEach(channel -> disconnect(channel.listener));
    flows.clear();
    controllers.generation = -1;
    before.forEach(channel -> connect(channel.listener, channel.loop));
  }

  // ---- requests

  /** Runs a request as soon as the switch has made these and all earlier changes: at once. */
  void inTurn(int changes, Runnable request) {
    request.run();
  }

  RoleReply changeRole(PlainChannel from, RoleReply wanted) {
    return controllers.change(from, wanted);
  }

  Optional<SwitchError> execute(PlainChannel from, SwitchMessage message) {
    if (controllers.isSlave(from)) {
      return Optional.of(Errors.named("OFPBRC_IS_SLAVE"));
    }
    if (message instanceof SwitchMessage.FlowMod mod) {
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
      flows.put(rule.key(), rule);
    } else if (flows.containsKey(rule.key())) {
      tellRemoved(flows.remove(rule.key()), FlowRemoved.Reason.DELETE);
    }
    return Optional.empty();
  }

  void tellRemoved(FlowRule rule, FlowRemoved.Reason reason) {
    FlowRemoved removed = new FlowRemoved(rule.key(), rule.cookie(), reason);
    controllers.listening().forEach(c -> c.run(() -> c.listener.flowRemoved(c, removed)));
  }

  List<FlowCounters> statistics() {
    return flows.values().stream().map(rule -> new FlowCounters(rule, 7, 700, 1000)).toList();
  }

  // ---- frames

  private void emit(int port, byte[] frame) {
    taps.getOrDefault(port, unobserved -> {}).accept(frame);
    Cable cable = cables.get(port);
    if (cable != null && ports.get(port).up()) {
      time.schedule(() -> cable.peer().receive(cable.port(), frame), 1, TimeUnit.MILLISECONDS);
    }
  }

  /** Receives a frame and sends it to the master, as the rules for probes demand. */
  public void receive(int port, byte[] frame) {
    if (!ports.get(port).up()) {
      return;
    }
    PacketIn packet = new PacketIn(id, port, PacketIn.NO_BUFFER, PacketIn.ACTION, 0, 0, frame);
    controllers.listening().forEach(c -> c.run(() -> c.listener.packetIn(c, packet)));
  }

  /** A replica's connection to the switch: half a millisecond each way. */
  static class PlainChannel implements SwitchChannel {
    private static final long ONE_WAY_NANOS = 500_000;
    private static final TimeUnit NANOS = TimeUnit.NANOSECONDS;

    final SwitchListener listener;
    final ScheduledExecutorService loop;
    boolean open = true;
    private final PlainSwitch device;

    PlainChannel(PlainSwitch device, SwitchListener listener, ScheduledExecutorService loop) {
      this.device = device;
      this.listener = listener;
      this.loop = loop;
    }

    /** Runs a task on the replica's thread, unless the connection has ended by then. */
    void run(Runnable task) {
      loop.execute(() -> ifOpen(task));
    }

    private void ifOpen(Runnable task) {
      if (open) {
        task.run();
      }
    }

    /**
     * Runs a request at the switch and returns its answer.
     *
     * @param changes number of messages that it contains and that change the switch
     */
    <T> CompletableFuture<T> ask(int changes, Supplier<T> request) {
      CompletableFuture<T> answer = new CompletableFuture<>();
      device.time.schedule(
          () -> device.inTurn(changes, () -> atSwitch(request, answer)), ONE_WAY_NANOS, NANOS);
      return answer;
    }

    private <T> void atSwitch(Supplier<T> request, CompletableFuture<T> answer) {
      if (!open) {
        answer.completeExceptionally(new SwitchGoneException("cut"));
        return;
      }
      try {
        T value = request.get();
        loop.schedule(() -> answer.complete(value), ONE_WAY_NANOS, NANOS);
      } catch (SwitchRefusedException e) {
        loop.schedule(() -> answer.completeExceptionally(e), ONE_WAY_NANOS, NANOS);
      }
    }

    @Override
    public DatapathId device() {
      return device.id();
    }

    @Override
    public OpenFlowVersion version() {
      return OpenFlowVersion.OF_1_3;
    }

    @Override
    public ScheduledExecutorService eventLoop() {
      return loop;
    }

    @Override
    public boolean isCongested() {
      return false;
    }

    @Override
    public boolean send(SwitchMessage message) {
      if (open) {
        device.time.schedule(
            () -> ifOpen(() -> device.execute(this, message).ifPresent(error -> {})),
            ONE_WAY_NANOS,
            NANOS);
      }
      return open;
    }

    @Override
    public CompletableFuture<Map<Integer, SwitchError>> sendAndConfirm(
        List<SwitchMessage> messages) {
      return ask(messages.size(), () -> execute(messages));
    }

    Map<Integer, SwitchError> execute(List<SwitchMessage> messages) {
      Map<Integer, SwitchError> errors = new HashMap<>();
      for (int i = 0; i < messages.size(); i++) {
        int place = i;
        device.execute(this, messages.get(i)).ifPresent(error -> errors.put(place, error));
      }
      return errors;
    }

    @Override
    public CompletableFuture<RoleReply> requestRole(Role wanted, long generation) {
      return ask(0, () -> device.changeRole(this, new RoleReply(wanted, generation)));
    }

    @Override
    public CompletableFuture<List<FlowCounters>> flowStatistics() {
      return ask(0, device::statistics);
    }

    @Override
    public CompletableFuture<List<PortCounters>> portStatistics() {
      return ask(0, List::of);
    }

    @Override
    public CompletableFuture<List<Integer>> groupIds() {
      return ask(0, List::of);
    }

    @Override
    public CompletableFuture<List<Integer>> meterIds() {
      return ask(0, List::of);
    }

    @Override
    public CompletableFuture<Duration> echo() {
      return ask(0, () -> Duration.ofNanos(2 * ONE_WAY_NANOS));
    }

    @Override
    public void close(String reason) {
      if (open) {
        open = false;
        device.controllers.remove(this);
        loop.execute(() -> listener.disconnected(this, reason));
      }
    }
  }
}
