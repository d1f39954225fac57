package io.vantage.cluster;

import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * One of several members that use the logs of a {@link SingleReplicaCluster}, and so never lag
 * behind each other. Once closed, it neither leads, commits nor sends.
 */
public final class SharedLogReplica implements FixedCluster {
  private final SingleReplicaCluster shared;
  private final ReplicaId local;
  private final SortedMap<PartitionId, PartitionLog> logs = new TreeMap<>();
  private boolean closed;

  /** Acts as a member of that cluster. */
  public SharedLogReplica(SingleReplicaCluster shared, ReplicaId local) {
    this.shared = shared;
    this.local = local;
    shared.partitions().forEach((id, log) -> logs.put(id, new Log(log)));
  }

  @Override
  public ReplicaId local() {
    return local;
  }

  @Override
  public List<Replica> members() {
    return shared.members();
  }

  @Override
  public SortedMap<PartitionId, PartitionLog> partitions() {
    return logs;
  }

  @Override
  public PartitionLog partition(PartitionId id) {
    return logs.get(shared.partition(id).id());
  }

  @Override
  public ClusterMessaging messaging() {
    return new ClusterMessaging() {
      @Override
      public CompletableFuture<byte[]> request(
          ReplicaId to, String subject, byte[] payload, Duration timeout) {
        return closed
            ? new CompletableFuture<>()
            : shared.request(local, to, subject, payload, timeout);
      }

      @Override
      public void handle(String subject, Handler handler) {
        shared.answer(
            local,
            subject,
            (from, payload) ->
                closed
                    ? CompletableFuture.failedFuture(new ConnectException(local + " is dead"))
                    : handler.apply(from, payload));
      }
    };
  }

  @Override
  public CompletableFuture<Void> start() {
    return shared.start();
  }

  @Override
  public boolean isOperational() {
    return shared.isOperational();
  }

  @Override
  public void close() {
    closed = true;
  }

  private final class Log implements HealthyPartitionLog {
    private final PartitionLog log;

    Log(PartitionLog log) {
      this.log = log;
    }

    @Override
    public PartitionId id() {
      return log.id();
    }

    @Override
    public Leadership leadership() {
      return log.leadership();
    }

    @Override
    public boolean isUpToDateLeader() {
      return !closed && log.fault().isEmpty() && leadership().isLedBy(local);
    }

    @Override
    public void onLeadership(Consumer<Leadership> listener) {
      log.onLeadership(listener);
    }

    @Override
    public CompletableFuture<Committed> propose(byte[] update, boolean mayLinger) {
      return closed ? new CompletableFuture<>() : whileAlive(log.propose(update));
    }

    @Override
    public CompletableFuture<Void> awaitApplied(long index, Duration timeout) {
      return whileAlive(log.awaitApplied(index, timeout));
    }

    /** A dead replica hears no answer. */
    private <T> CompletableFuture<T> whileAlive(CompletableFuture<T> answer) {
      return answer.thenCompose(value -> closed ? new CompletableFuture<>() : answer);
    }

    @Override
    public long appliedIndex() {
      return log.appliedIndex();
    }

    @Override
    public CompletableFuture<TransferOutcome> transfer(ReplicaId target, Duration limit) {
      return log.transfer(target, limit);
    }
  }
}
