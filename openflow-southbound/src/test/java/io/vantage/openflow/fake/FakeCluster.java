package io.vantage.openflow.fake;

import io.vantage.cluster.ClusterMessaging;
import io.vantage.cluster.Committed;
import io.vantage.cluster.FixedCluster;
import io.vantage.cluster.HealthyPartitionLog;
import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.PartitionLog;
import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.StateMachine;
import io.vantage.cluster.TransferOutcome;
import io.vantage.cluster.VirtualTime;
import io.vantage.network.Network;
import io.vantage.network.store.LocalView;
import io.vantage.network.store.ReplicatedNetwork;
import io.vantage.network.store.SwitchMoveCoordinator;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Replicas with the real state machine and a perfect log in simulated time: an update is committed
 * and applied a millisecond after it was proposed. Leaders are appointed; a replica that was cut
 * off neither learns of new leaders and updates nor commits any, and catches up when it is healed.
 */
public final class FakeCluster {
  private static final Duration DEADLINE = Duration.ofSeconds(3);

  private final VirtualTime time;
  private final List<PartitionId> partitions = new ArrayList<>();
  private final Map<PartitionId, List<Entry>> committed = new TreeMap<>();
  private final Map<PartitionId, Leadership> leaders = new TreeMap<>();
  private final Map<ReplicaId, Member> members = new LinkedHashMap<>();
  private Duration commitTime = Duration.ofMillis(1);
  private int urgentUpdates;

  private record Entry(long term, byte[] update) {}

  /** Replicas {@code r1 ..}, partitions {@code p1 ..}, all led by {@code r1} in term 1. */
  public FakeCluster(VirtualTime time, int replicas, int dataPartitions) {
    this.time = time;
    partitions.add(PartitionId.SYSTEM);
    IntStream.rangeClosed(1, dataPartitions).forEach(n -> partitions.add(PartitionId.data(n)));
    for (PartitionId id : partitions) {
      committed.put(id, new ArrayList<>());
      leaders.put(id, new Leadership(id, 1, Optional.of(new ReplicaId("r1"))));
    }
    for (int n = 1; n <= replicas; n++) {
      ReplicaId id = new ReplicaId("r" + n);
      members.put(id, new Member(id));
    }
  }

  public Member member(int number) {
    return members.get(new ReplicaId("r" + number));
  }

  /** Makes every commit take this long instead of a millisecond. */
  public void commitSlowly(Duration each) {
    commitTime = each;
  }

  /** Appoints a leader in the next term; known at once to all that are not cut off. */
  public void elect(PartitionId partition, int leader) {
    lead(partition, Optional.of(new ReplicaId("r" + leader)));
  }

  /** Lets a partition be without a leader. */
  public void depose(PartitionId partition) {
    lead(partition, Optional.empty());
  }

  private void lead(PartitionId partition, Optional<ReplicaId> leader) {
    leaders.put(partition, new Leadership(partition, leaders.get(partition).term() + 1, leader));
    members.values().forEach(member -> member.logs.get(partition).learn());
  }

  public void cutOff(int replica) {
    member(replica).reachable = false;
  }

  /** Cuts a replica off from the others as far as one partition is concerned. */
  public void cutOff(int replica, PartitionId partition) {
    member(replica).logs.get(partition).reachable = false;
  }

  public void heal(int replica) {
    Member member = member(replica);
    member.reachable = true;
    member.logs.values().forEach(log -> log.reachable = true);
    member.logs.values().forEach(Log::learn);
  }

  /** One replica's view of the cluster. */
  public final class Member implements FixedCluster {
    private final ReplicaId id;
    private final LocalView view = new LocalView(partitions);
    private final Network network;
    private final TreeMap<PartitionId, Log> logs = new TreeMap<>();
    private final Messages messaging = new Messages(this);
    private boolean reachable = true;

    private Member(ReplicaId id) {
      this.id = id;
      partitions.forEach(p -> logs.put(p, new Log(p, this, view.stateMachine(p))));
      network = new ReplicatedNetwork(this, view);
    }

    public Network network() {
      return network;
    }

    /** Carries out moves of switches while it leads the system partition. */
    void drive(VirtualTime timers) {
      new SwitchMoveCoordinator(this, view, timers, timers::nanoTime);
    }

    @Override
    public boolean reaches(ReplicaId other) {
      return reachable && members.get(other).reachable;
    }

    @Override
    public ReplicaId local() {
      return id;
    }

    @Override
    public List<Replica> members() {
      return members.keySet().stream().map(m -> new Replica(m, "127.0.0.1", 9876)).toList();
    }

    @Override
    public SortedMap<PartitionId, PartitionLog> partitions() {
      return new TreeMap<>(logs);
    }

    @Override
    public PartitionLog partition(PartitionId partition) {
      return logs.get(partition);
    }

    @Override
    public ClusterMessaging messaging() {
      return messaging;
    }

    @Override
    public CompletableFuture<Void> start() {
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public boolean isOperational() {
      return true;
    }

    @Override
    public void close() {}
  }

  private final class Log implements HealthyPartitionLog {
    private final PartitionId id;
    private final Member member;
    private final StateMachine machine;
    private final List<Consumer<Leadership>> listeners = new ArrayList<>();
    private Leadership known;
    private int applied;
    private boolean reachable = true;

    private Log(PartitionId id, Member member, StateMachine machine) {
      this.id = id;
      this.member = member;
      this.machine = machine;
      machine.enter(level());
      this.known = leaders.get(id);
    }

    private void learn() {
      if (!member.reachable || !reachable) {
        return;
      }
      if (committed.get(id).size() - applied > 1) {
        takeSnapshot();
      }
      catchUp();
      if (!known.equals(leaders.get(id))) {
        known = leaders.get(id);
        listeners.forEach(listener -> listener.accept(known));
      }
    }

    /** Replaces a state that lags behind by that of a replica that does not. */
    private void takeSnapshot() {
      int newest = committed.get(id).size();
      members.values().stream()
          .filter(other -> other.logs.get(id).applied == newest)
          .findFirst()
          .ifPresent(
              other -> {
                try {
                  ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
                  other.view.stateMachine(id).capture().writeTo(snapshot);
                  machine.restore(newest, new ByteArrayInputStream(snapshot.toByteArray()));
                  applied = newest;
                } catch (IOException e) {
                  throw new UncheckedIOException(e);
                }
              });
    }

    /** Returns what the last update was answered with. */
    private byte[] catchUp() {
      byte[] result = new byte[0];
      List<Entry> entries = committed.get(id);
      while (applied < entries.size()) {
        Entry entry = entries.get(applied++);
        result = machine.apply(applied, entry.term(), time.clock().millis(), entry.update());
      }
      return result;
    }

    @Override
    public PartitionId id() {
      return id;
    }

    @Override
    public Leadership leadership() {
      return known;
    }

    @Override
    public boolean isUpToDateLeader() {
      return known.isLedBy(member.id);
    }

    @Override
    public void onLeadership(Consumer<Leadership> listener) {
      listeners.add(listener);
      time.execute(() -> listener.accept(known));
    }

    @Override
    public CompletableFuture<Committed> propose(byte[] update, boolean mayLinger) {
      urgentUpdates += mayLinger ? 0 : 1;
      CompletableFuture<Committed> answer = new CompletableFuture<>();
      commit(update, answer, time.clock().instant().plus(DEADLINE).toEpochMilli());
      return answer;
    }

    private void commit(byte[] update, CompletableFuture<Committed> answer, long deadline) {
      time.schedule(
          () -> {
            if (time.clock().millis() > deadline) {
              answer.completeExceptionally(new TimeoutException("no commit"));
            } else if (!member.reachable || !reachable || leaders.get(id).leader().isEmpty()) {
              commit(update, answer, deadline);
            } else {
              committed.get(id).add(new Entry(leaders.get(id).term(), update));
              byte[] result = catchUp();
              int index = applied;
              members.values().forEach(other -> other.logs.get(id).learn());
              answer.complete(new Committed(id, index, result));
            }
          },
          commitTime.toNanos(),
          TimeUnit.NANOSECONDS);
    }

    @Override
    public CompletableFuture<Void> awaitApplied(long index, Duration timeout) {
      return applied >= index
          ? CompletableFuture.completedFuture(null)
          : CompletableFuture.failedFuture(new TimeoutException("not applied"));
    }

    @Override
    public long appliedIndex() {
      return applied;
    }

    @Override
    public CompletableFuture<TransferOutcome> transfer(ReplicaId target, Duration limit) {
      throw new UnsupportedOperationException("appoint a leader by elect");
    }
  }

  /** A millisecond each way; nothing gets to or from a replica that was cut off. */
  private final class Messages implements ClusterMessaging {
    private final Member member;
    private final Map<String, Handler> handlers = new HashMap<>();

    private Messages(Member member) {
      this.member = member;
    }

    @Override
    public CompletableFuture<byte[]> request(
        ReplicaId to, String subject, byte[] payload, Duration timeout) {
      CompletableFuture<byte[]> answer = new CompletableFuture<>();
      Member target = members.get(to);
      time.schedule(
          () -> answer.completeExceptionally(new TimeoutException("no answer")),
          timeout.toNanos(),
          TimeUnit.NANOSECONDS);
      if (member.reachable && target.reachable) {
        time.schedule(
            () ->
                target
                    .messaging
                    .handlers
                    .get(subject)
                    .apply(member.id, payload)
                    .thenAccept(
                        bytes ->
                            time.schedule(() -> answer.complete(bytes), 1, TimeUnit.MILLISECONDS)),
            1,
            TimeUnit.MILLISECONDS);
      }
      return answer;
    }

    @Override
    public void handle(String subject, Handler handler) {
      handlers.put(subject, handler);
    }
  }

  /** Returns how many updates have asked for a log entry of their own. */
  public int urgentUpdates() {
    return urgentUpdates;
  }
}
