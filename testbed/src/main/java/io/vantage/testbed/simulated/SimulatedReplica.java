package io.vantage.testbed.simulated;

import io.vantage.cluster.Cluster;
import io.vantage.cluster.ClusterSettings.Limits;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.transport.Transport;
import io.vantage.seer.placement.Load;
import io.vantage.server.Controller;
import io.vantage.server.config.ReplicaSettings;
import io.vantage.simulator.Machine;
import io.vantage.simulator.Simulation;
import io.vantage.simulator.network.SimulatedNetwork;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A simulated process that runs a replica on its own machine. */
public final class SimulatedReplica {
  /**
   * The number of API clients of each replica. The requests of each client are executed in order.
   */
  public static final int CALLERS = 8;

  /** Creates the Raft layer for a process that runs nothing else. */
  @FunctionalInterface
  public interface RaftLayer {
    Cluster create(ReplicaSettings settings, Transport transport, Consumer<Throwable> diskFailed);
  }

  private final ReplicaSettings settings;
  private final int process;
  private final SimulatedTransport network;
  private final Limits limits;
  private final Machine machine;
  private boolean started;
  private Runnable readyListener = () -> {};
  private ScheduledExecutorService networkThread;
  private ScheduledExecutorService openflowThread;
  private List<ScheduledExecutorService> callers;
  private Transport.Endpoint endpoint;
  private Transport.Receiver inbox;
  private Controller controller;
  private Cluster cluster;

  /**
   * Creates the replica. {@link #run} starts it.
   *
   * @param process the number of the process, which is different for each start
   */
  SimulatedReplica(
      ReplicaSettings settings,
      int process,
      SimulatedTransport network,
      Limits limits,
      Machine machine) {
    this.settings = settings;
    this.process = process;
    this.network = network;
    this.limits = limits;
    this.machine = machine;
  }

  public ReplicaId id() {
    return settings.replica();
  }

  public int process() {
    return process;
  }

  /**
   * Runs the process. It must be called on the replica's machine.
   *
   * @param raftOnly if present, the process runs only this instead of a controller
   * @param created is called when the process has opened its files, before it joins the cluster
   * @param failed is called if the replica fails to start, or if its disk fails
   */
  void run(
      Optional<RaftLayer> raftOnly,
      Consumer<SimulatedReplica> created,
      Consumer<Throwable> failed) {
    networkThread = thread("replica-net");
    openflowThread = thread("openflow");
    callers = Stream.generate(() -> thread("http")).limit(CALLERS).toList();
    Load.Probe load =
        () -> new Load(machine.utilisation(), machine.ownShare(), 0.1, machine.allowedCores(), 0);
    try {
      if (raftOnly.isPresent()) {
        cluster = raftOnly.get().create(settings, this::open, failed);
      } else {
        controller =
            new Controller(settings, new Controller.Environment(this::open, load, limits, failed));
        cluster = controller.cluster();
      }
      created.accept(this);
      (raftOnly.isPresent() ? cluster.start() : controller.start())
          .whenComplete((done, error) -> {
            started = error == null;
            if (started) {
              readyListener.run();
            } else {
              failed.accept(error);
            }
          });
    } catch (RuntimeException | LinkageError e) {
      failed.accept(e);
    }
  }

  /**
   * Creates a thread with the same name as in a real replica, because the name determines the cost
   * of its tasks.
   */
  private static ScheduledExecutorService thread(String name) {
    return Executors.newSingleThreadScheduledExecutor(task -> new Thread(task, name));
  }

  /** Sets what to run when the replica has joined the cluster. Call this before it starts. */
  public void onReady(Runnable listener) {
    readyListener = listener;
  }

  /** Returns whether the replica has joined the cluster, even if it has lost contact since. */
  public boolean isStarted() {
    return started;
  }

  public boolean isReady() {
    return started && cluster.isOperational();
  }

  /** Returns the Raft layer, or null until the process has created it. */
  public Cluster cluster() {
    return cluster;
  }

  /** Returns the controller, or null if the process has none. */
  public Controller controller() {
    return controller;
  }

  /** Returns the event loop on which the replica handles its switches. */
  public ScheduledExecutorService switchLoop() {
    return openflowThread;
  }

  /** Calls the API as one of the {@link #CALLERS} clients, which are numbered from 0. */
  public void call(int caller, Consumer<Controller> request) {
    execute(caller, () -> request.accept(controller));
  }

  /** Runs a task on the thread of one of the {@link #CALLERS} clients. */
  public void execute(int caller, Runnable task) {
    callers.get(caller).execute(task);
  }

  boolean isKilled() {
    return machine.isKilled();
  }

  /** Returns whether the Raft thread of a partition waits for the disk in the middle of a task. */
  public boolean isFlushing(PartitionId partition) {
    return machine.isFlushing("raft-server-" + partition);
  }

  /** Kills the process. Its files keep everything that it has written. */
  void kill() {
    machine.kill();
    if (endpoint != null) {
      endpoint.close();
    }
  }

  /** Notifies this replica that another process has exited, as a refused TCP connection would. */
  public void notifyExit(ReplicaId other) {
    if (inbox != null) {
      networkThread.execute(() -> inbox.processEnded(other));
    }
  }

  /** Opens the transport. As with TCP, a thread of this replica handles the incoming messages. */
  private Transport.Endpoint open(ReplicaId local, List<Replica> all, Transport.Receiver receiver) {
    inbox = receiver;
    SimulatedNetwork<ReplicaId>.Node node =
        network.attach(
            local,
            (from, subject, payload) -> {
              Simulation here = Simulation.current().orElseThrow();
              here.trace(from, "sends", subject, Arrays.hashCode(payload));
              return CompletableFuture.supplyAsync(
                      () -> receiver.receive(from, subject, payload), networkThread)
                  .thenCompose(answer -> answer);
            });
    endpoint =
        new Transport.Endpoint() {
          @Override
          public CompletableFuture<byte[]> request(
              ReplicaId to, String subject, byte[] payload, Duration timeout) {
            return node.request(to, subject, payload, timeout)
                .whenCompleteAsync((answer, error) -> {}, networkThread);
          }

          @Override
          public void send(ReplicaId to, String subject, byte[] payload) {
            node.send(to, subject, payload);
          }

          @Override
          public ScheduledExecutorService thread() {
            return networkThread;
          }

          @Override
          public void close() {
            node.close();
          }
        };
    if (machine.isKilled()) {
      endpoint.close(); // The power has failed earlier in this task.
    }
    return endpoint;
  }
}
