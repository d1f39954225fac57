package io.vantage.testbed.simulated;

import io.vantage.cluster.ReplicaId;
import io.vantage.concurrent.Async;
import io.vantage.datapath.ControllerRoles;
import io.vantage.datapath.Datapath;
import io.vantage.model.DatapathId;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.Port;
import io.vantage.model.SwitchDescription;
import io.vantage.model.counters.FlowCounters;
import io.vantage.model.counters.PortCounters;
import io.vantage.model.packet.PacketIn;
import io.vantage.openflow.protocol.Errors;
import io.vantage.server.api.schema.Role;
import io.vantage.simulator.Simulation;
import io.vantage.southbound.SwitchChannel;
import io.vantage.southbound.SwitchChannel.RoleReply;
import io.vantage.southbound.SwitchError;
import io.vantage.southbound.SwitchGoneException;
import io.vantage.southbound.SwitchListener;
import io.vantage.southbound.SwitchMessage;
import io.vantage.southbound.SwitchRefusedException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * The connection between one of the {@link SimulatedSwitches} and a replica. Like TCP, it keeps
 * messages in order.
 */
public final class SimulatedConnection implements SwitchChannel {
  /** A switch reconnects this long after the replica has closed the connection. */
  private static final long RECONNECT_NANOS = 1_000_000_000;

  /**
   * The CPU time that a new master needs for a switch, besides the usual costs of its tasks. A real
   * replica needs about 100 ms to take over a partition with a dozen switches.
   */
  private static final Duration MASTERSHIP_COST = Duration.ofMillis(5);

  /** The current one-way delays of a connection, in nanoseconds. */
  public record Delays(LongSupplier toSwitch, LongSupplier toReplica) {}

  private final Simulation simulation;
  private final DatapathId dpid;
  private final Datapath datapath;
  private final ControllerRoles<SimulatedConnection> roles;
  private final SimulatedReplica replica;
  private final SwitchListener listener;
  private final Delays delays;
  private final Function<PacketIn, Duration> packetInCost;
  private long lastAtSwitch;
  private long lastAtReplica;
  private boolean closed;

  SimulatedConnection(
      Simulation simulation,
      DatapathId dpid,
      Datapath datapath,
      ControllerRoles<SimulatedConnection> roles,
      SimulatedReplica replica,
      Delays delays,
      Function<PacketIn, Duration> packetInCost) {
    this.simulation = simulation;
    this.dpid = dpid;
    this.datapath = datapath;
    this.roles = roles;
    this.replica = replica;
    this.listener = replica.controller().southbound();
    this.delays = delays;
    this.packetInCost = packetInCost;
  }

  public ReplicaId replica() {
    return replica.id();
  }

  // ---- from the switch

  void open() {
    roles.add(this);
    List<Port> ports = datapath.ports();
    report(to -> to.connected(this, SwitchDescription.UNKNOWN, Datapath.TABLES, ports));
  }

  /** Ends the connection for good. */
  void cut() {
    end("the connection is cut");
  }

  private void end(String reason) {
    closed = true;
    roles.remove(this);
    toReplica(() -> listener.disconnected(this, reason));
  }

  void packetIn(PacketIn packet) {
    Duration cost = packetInCost.apply(packet);
    if (!cost.isZero()) {
      report(to -> simulation.here().spend(cost));
    }
    report(to -> to.packetIn(this, packet));
  }

  /** Delivers an event to the replica, unless the connection has ended by then. */
  void report(Consumer<SwitchListener> event) {
    toReplica(() -> {
      if (!closed) {
        event.accept(listener);
      }
    });
  }

  private void toReplica(Runnable arrival) {
    lastAtReplica = Math.max(lastAtReplica, simulation.now() + delays.toReplica.getAsLong());
    simulation.at(lastAtReplica, () -> Async.tryExecute(eventLoop(), arrival));
  }

  // ---- to the switch

  private void toSwitch(Runnable arrival) {
    lastAtSwitch = Math.max(lastAtSwitch, simulation.now() + delays.toSwitch.getAsLong());
    simulation.at(lastAtSwitch, arrival);
  }

  private <T> CompletableFuture<T> ask(Supplier<T> request) {
    CompletableFuture<T> reply = new CompletableFuture<>();
    toSwitch(() -> {
      try {
        if (closed) {
          throw new SwitchGoneException("the connection is cut");
        }
        T value = request.get();
        toReplica(() -> reply.complete(value));
      } catch (SwitchRefusedException | SwitchGoneException e) {
        toReplica(() -> reply.completeExceptionally(e));
      }
    });
    return reply;
  }

  private Optional<SwitchError> execute(SwitchMessage message) {
    // Like Open vSwitch, the switch lets a former master resume a packet.
    if (roles.isSlave(this) && !(message instanceof SwitchMessage.Resume)) {
      if (message instanceof SwitchMessage.PacketOut refused) {
        report(to -> to.packetOutRefused(this, refused));
      }
      return Optional.of(Errors.named("OFPBRC_IS_SLAVE"));
    }
    try {
      datapath.execute(message);
      return Optional.empty();
    } catch (SwitchRefusedException refused) {
      return Optional.of(refused.error());
    }
  }

  @Override
  public boolean send(SwitchMessage message) {
    toSwitch(() -> {
      if (!closed) {
        var _ = execute(message);
      }
    });
    return !closed;
  }

  @Override
  public CompletableFuture<Map<Integer, SwitchError>> sendAndConfirm(List<SwitchMessage> messages) {
    return ask(() -> {
      Map<Integer, SwitchError> errors = new HashMap<>();
      IntStream.range(0, messages.size())
          .forEach(i -> execute(messages.get(i)).ifPresent(error -> errors.put(i, error)));
      return errors;
    });
  }

  @Override
  public CompletableFuture<RoleReply> requestRole(Role role, long generation) {
    CompletableFuture<RoleReply> reply =
        ask(() -> roles.change(this, new RoleReply(role, generation)));
    if (role == Role.MASTER) {
      var _ = reply.thenRun(() -> simulation.here().spend(MASTERSHIP_COST));
    }
    return reply;
  }

  @Override
  public CompletableFuture<List<FlowCounters>> flowStatistics() {
    return ask(datapath::flowStatistics);
  }

  @Override
  public CompletableFuture<List<PortCounters>> portStatistics() {
    return ask(datapath::portStatistics);
  }

  @Override
  public CompletableFuture<Duration> echo() {
    long sentAt = simulation.now();
    return ask(() -> sentAt).thenApply(start -> Duration.ofNanos(simulation.now() - start));
  }

  @Override
  public void close(String reason) {
    if (!closed) {
      end(reason);
      simulation.at(
          lastAtReplica + RECONNECT_NANOS,
          () -> {
            if (!replica.isKilled()) {
              new SimulatedConnection(
                      simulation, dpid, datapath, roles, replica, delays, packetInCost)
                  .open();
            }
          });
    }
  }

  @Override
  public DatapathId dpid() {
    return dpid;
  }

  @Override
  public OpenFlowVersion version() {
    return OpenFlowVersion.OF_1_3;
  }

  @Override
  public ScheduledExecutorService eventLoop() {
    return replica.switchLoop();
  }

  @Override
  public boolean isCongested() {
    return false;
  }
}
