package io.vantage.cluster.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.cluster.Cluster;
import io.vantage.cluster.ClusterSettings;
import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.PartitionLog;
import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.StateMachine;
import io.vantage.cluster.TestSettings;
import io.vantage.cluster.TransferOutcome;
import io.vantage.cluster.transport.Transport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;

/** Runs the replicas of a cluster in this JVM, and fails if two of them lead in the same term. */
public abstract class TestCluster implements AutoCloseable {
  private record Office(PartitionId partition, long term) {}

  private final Map<Office, ReplicaId> leaders = new ConcurrentHashMap<>();
  public final Map<ReplicaId, Throwable> diskFailures = new ConcurrentHashMap<>();
  private final List<String> rivals = java.util.Collections.synchronizedList(new ArrayList<>());
  private final Map<ReplicaId, Cluster> running = new LinkedHashMap<>();
  private final Map<ReplicaId, Map<PartitionId, RecordingMachine>> machines = new LinkedHashMap<>();
  private final List<Replica> members = new ArrayList<>();

  /** Later members that the settings of the founders list too. */
  public final List<ReplicaId> listed = new ArrayList<>();

  private final int port = freePort();
  private final Path directory;
  private final Transport transport;

  private final UnaryOperator<TestSettings> adjust;

  /** Creates a cluster with one data partition, unless {@code adjust} changes that. */
  protected TestCluster(
      int size, Path directory, Transport transport, UnaryOperator<TestSettings> adjust) {
    this.directory = directory;
    this.transport = transport;

    this.adjust = settings -> adjust.apply(settings.withDataPartitions(1));
    for (int number = 1; number <= size; number++) {
      members.add(address(id(number)));
    }
  }

  /**
   * Creates one replica of the engine under test, without starting it.
   *
   * @param newMachine creates the state machine of a partition
   * @param onDiskFailure is called when the replica has to stop because of its disk
   */
  protected abstract Cluster create(
      ClusterSettings settings,
      Transport connections,
      Function<PartitionId, StateMachine> newMachine,
      Consumer<Throwable> onDiskFailure);

  private static int freePort() {
    try (ServerSocket probe = new ServerSocket(0)) {
      return probe.getLocalPort();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public static ReplicaId id(int number) {
    return new ReplicaId("r" + number);
  }

  public List<ReplicaId> ids() {
    return members.stream().map(Replica::id).toList();
  }

  /** Starts all replicas and waits until each knows all leaders. */
  public TestCluster start() {
    List<CompletableFuture<Void>> starts = new ArrayList<>();
    for (Replica member : members) {
      starts.add(launch(member.id()));
    }
    starts.forEach(start -> start.orTimeout(60, TimeUnit.SECONDS).join());
    return this;
  }

  public Replica address(ReplicaId replica) {
    int number = Integer.parseInt(replica.name().substring(1));
    return new Replica(replica, "127.0.0." + (10 + number), port);
  }

  /** Starts one replica, on the directory it had before; one that is no founder waits to join. */
  public CompletableFuture<Void> launch(ReplicaId replica) {
    Map<PartitionId, RecordingMachine> own = new ConcurrentHashMap<>();
    machines.put(replica, own);
    boolean joins = !ids().contains(replica);
    List<Replica> configured = new ArrayList<>(members);
    listed.stream().filter(other -> !joins).map(this::address).forEach(configured::add);
    if (joins) {
      configured.add(address(replica));
    }
    TestSettings given =
        adjust.apply(TestSettings.lan(replica, configured, directory.resolve(replica.name())));
    ClusterSettings settings = (joins ? given.joining() : given).given();
    Consumer<Throwable> onDiskFailure = failure -> diskFailures.put(replica, failure);

    Function<PartitionId, StateMachine> newMachine =
        partition -> {
          own.put(partition, new RecordingMachine());
          return own.get(partition);
        };
    Cluster cluster = create(settings, transport, newMachine, onDiskFailure);
    running.put(replica, cluster);
    cluster.onLeadership(this::record);
    return cluster.start();
  }

  private void record(Leadership leadership) {
    leadership
        .leader()
        .ifPresent(leader -> {
          ReplicaId other =
              leaders.putIfAbsent(new Office(leadership.partition(), leadership.term()), leader);
          if (other != null && !other.equals(leader)) {
            rivals.add(leadership + " but also " + other);
          }
        });
  }

  public void stop(ReplicaId replica) {
    Cluster cluster = running.remove(replica);
    if (cluster != null) {
      cluster.close();
    }
  }

  public Cluster at(ReplicaId replica) {
    return running.get(replica);
  }

  public Cluster at(int number) {
    return running.get(id(number));
  }

  public RecordingMachine machine(ReplicaId replica, PartitionId partition) {
    return machines.get(replica).get(partition);
  }

  public Set<ReplicaId> running() {
    return Set.copyOf(running.keySet());
  }

  /** Waits for an up-to-date leader. */
  public ReplicaId leader(PartitionId partition) {
    return Awaitility.await("leader of " + partition)
        .atMost(Duration.ofSeconds(15))
        .pollInterval(Duration.ofMillis(2))
        .until(() -> settledLeader(partition), leader -> leader != null);
  }

  private ReplicaId settledLeader(PartitionId partition) {
    for (var entry : running.entrySet()) {
      if (entry.getValue().partition(partition).isUpToDateLeader()) {
        return entry.getKey();
      }
    }
    return null;
  }

  public ReplicaId follower(PartitionId partition) {
    ReplicaId leader = leader(partition);
    return running.keySet().stream().filter(id -> !id.equals(leader)).findFirst().orElseThrow();
  }

  public PartitionLog log(ReplicaId replica, PartitionId partition) {
    return at(replica).partition(partition);
  }

  /** Moves the leadership, and fails if the transfer is aborted. */
  public void move(PartitionId partition, ReplicaId target) {
    assertThat(log(target, partition).transfer(target, Duration.ofSeconds(20)).join())
        .isNotInstanceOf(TransferOutcome.Aborted.class);
  }

  /** Waits until all running replicas have applied the same and returns it. */
  public List<String> agreed(PartitionId partition) {
    Awaitility.await("equal state of " + partition)
        .atMost(Duration.ofSeconds(30))
        .pollInterval(Duration.ofMillis(20))
        .untilAsserted(() -> {
          List<String> first = machine(running.keySet().iterator().next(), partition).applied();
          for (ReplicaId id : running.keySet()) {
            assertThat(machine(id, partition).applied())
                .as("at %s, applied up to %d", id, log(id, partition).appliedIndex())
                .isEqualTo(first);
          }
        });
    return machine(running.keySet().iterator().next(), partition).applied();
  }

  /** Terms in which two replicas were leader. */
  public List<String> rivals() {
    return List.copyOf(rivals);
  }

  @Override
  public void close() {
    List.copyOf(running.keySet()).forEach(this::stop);
    if (!rivals.isEmpty()) {
      throw new AssertionError("two leaders in a term: " + rivals);
    }
  }
}
