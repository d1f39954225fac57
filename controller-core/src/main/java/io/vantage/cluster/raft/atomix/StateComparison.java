package io.vantage.cluster.raft.atomix;

import com.google.common.hash.Funnels;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.vantage.cluster.PartitionAlarm;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.Rpc;
import io.vantage.cluster.StateHashes;
import io.vantage.cluster.StateMachine;
import io.vantage.concurrent.Async;
import io.vantage.concurrent.Backoff;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that all replicas have the same state. A marker in the log makes each replica hash its
 * state at that index and ask the others for their hashes. If the hashes differ, every replica
 * raises an alarm. A replica that differs from the majority discards its state and gets the
 * leader's (see {@link Recovery}).
 *
 * <p>All methods run on the Raft thread unless noted.
 */
public final class StateComparison {
  private static final Logger LOG = LoggerFactory.getLogger(StateComparison.class);
  private static final Rpc<Long, String> HASH_AT_INDEX = Rpc.of("hash", Long.class, String.class);
  private static final Duration INTERVAL = Duration.ofMinutes(5);

  /**
   * The delay of the first comparison. It is short, because the replica has just replayed its log,
   * and a new release may have computed a different state from that log.
   */
  private static final Duration FIRST_COMPARISON_DELAY = Duration.ofSeconds(10);

  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Duration MIN_BACKOFF = Duration.ofMillis(20);

  /**
   * A replica that does not respond within this time is left out of the comparison. Raft's own
   * timeout would be too short, because a healthy replica misses it when its machine is busy.
   */
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(5);

  /** With back-off, this many requests for a hash take about 20 seconds. */
  private static final int MAX_POLLS = 10;

  /**
   * The maximum number of hashes that are kept for other replicas, including those still being
   * computed.
   */
  private static final int MAX_HASHES = 16;

  private final RaftReplica replica;
  private final ConcurrentNavigableMap<Long, CompletableFuture<String>> hashes =
      new ConcurrentSkipListMap<>();
  private final Map<Long, CompletableFuture<StateHashes>> requests = new ConcurrentHashMap<>();
  private final AtomicLong requestIds = new AtomicLong(System.nanoTime());

  private long discardedAtIndex;

  /** The alarm for the last difference, or null if none was found. Thread-safe. */
  public volatile PartitionAlarm alarm;

  StateComparison(RaftReplica replica) {
    this.replica = replica;
    replica.serve(HASH_AT_INDEX, (from, index) -> hashAt(index));
  }

  /** Schedules one comparison soon, and periodic ones while this replica leads. Thread-safe. */
  void start() {
    replica.getThreadContext().schedule(FIRST_COMPARISON_DELAY, this::compareAfterStart);
    replica
        .getThreadContext()
        .schedule(
            INTERVAL,
            INTERVAL,
            () -> {
              if (replica.isUpToDateLeader()) {
                var _ = request();
              }
            });
  }

  private void compareAfterStart() {
    if (!replica.isCaughtUp()) {
      replica.getThreadContext().schedule(FIRST_COMPARISON_DELAY, this::compareAfterStart);
    } else if (!replica.rejoin.founded) {
      var _ = request();
    }
  }

  /** Appends a marker, and returns the replicas' hashes at its index. Thread-safe. */
  public CompletableFuture<StateHashes> request() {
    long requestId = requestIds.incrementAndGet();
    CompletableFuture<StateHashes> result = new CompletableFuture<>();
    requests.put(requestId, result);
    replica
        .getThreadContext()
        .execute(
            () -> submit(requestId, new Backoff(replica.settings.timing().command(), TIMEOUT)));
    return result
        .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
        .whenComplete((found, error) -> requests.remove(requestId));
  }

  /**
   * Appends the marker repeatedly until this replica has applied one. One attempt is not enough,
   * because a marker that arrives inside a snapshot is never applied.
   */
  private void submit(long requestId, Backoff backoff) {
    if (requests.containsKey(requestId) && !replica.isClosed()) {
      var _ = replica.appender.submit(Batch.marker(requestId));
      replica.getThreadContext().schedule(backoff.next(), () -> submit(requestId, backoff));
    }
  }

  /**
   * Captures the state at a marker, and hashes it on another thread. Markers from before this
   * replica's start are ignored. Runs on the apply thread.
   */
  void capture(long index, long requestId) {
    if (replica.recovery.lost
        || !replica.isCaughtUp()
        || (hashes.size() == MAX_HASHES && !hashes.firstEntry().getValue().isDone())) {
      return;
    }
    if (hashes.size() == MAX_HASHES) {
      hashes.pollFirstEntry();
    }
    StateMachine.Image image = replica.service.machine.capture();
    CompletableFuture<String> hash =
        CompletableFuture.supplyAsync(
            () -> hash(image), task -> Async.daemon("state-hash", task).start());
    hashes.put(index, hash);
    CompletableFuture<StateHashes> result = requests.remove(requestId);
    hash.thenComposeAsync(ownHash -> compare(index, ownHash), replica.getThreadContext())
        .thenAccept(found -> Optional.ofNullable(result).ifPresent(it -> it.complete(found)));
  }

  private static String hash(StateMachine.Image image) {
    Hasher hasher = Hashing.murmur3_128().newHasher();
    try {
      image.writeTo(Funnels.asOutputStream(hasher));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return hasher.hash().toString().substring(0, 16);
  }

  /** Returns this replica's hash at an index, or an empty string if it has none yet. */
  private String hashAt(long index) {
    CompletableFuture<String> hash = hashes.get(index);
    return hash == null ? "" : hash.getNow("");
  }

  private CompletableFuture<StateHashes> compare(long index, String ownHash) {
    Map<ReplicaId, String> found =
        new ConcurrentHashMap<>(Map.of(replica.settings.local(), ownHash));
    List<ReplicaId> members = replica.messaging.peers.membership().ids();
    return Async.allOf(
            members.stream()
                .filter(id -> !found.containsKey(id))
                .map(id ->
                    pollHash(id, index, new Backoff(MIN_BACKOFF, TIMEOUT))
                        .thenAccept(hash -> found.put(id, hash)))
                .toList())
        .thenApply(all -> {
          found.values().removeIf(String::isEmpty);
          StateHashes result = new StateHashes(index, found);
          if (!result.areEqual()) {
            handleMismatch(result, ownHash, members.size());
          }
          return result;
        });
  }

  /**
   * Polls another replica for its hash. Returns an empty string if that takes too long or the
   * replica does not respond.
   */
  private CompletableFuture<String> pollHash(ReplicaId other, long index, Backoff backoff) {
    return Async.after(backoff.next())
        .thenCompose(later -> replica.call(other, HASH_AT_INDEX, index, RESPONSE_TIMEOUT))
        .thenCompose(hash ->
            !hash.isEmpty() || backoff.failures() == MAX_POLLS
                ? CompletableFuture.completedFuture(hash)
                : pollHash(other, index, backoff))
        .exceptionally(error -> "");
  }

  /**
   * Raises the alarm for differing hashes, and discards this replica's state if it differs from the
   * majority. Thread-safe.
   */
  private void handleMismatch(StateHashes found, String ownHash, int members) {
    Collection<String> all = found.byReplica().values();
    Optional<String> majority =
        all.stream().filter(hash -> 2 * Collections.frequency(all, hash) > members).findFirst();
    String outliers =
        found.byReplica().entrySet().stream()
            .filter(each -> !Optional.of(each.getValue()).equals(majority))
            .map(each -> each.getKey().name())
            .sorted()
            .collect(Collectors.joining(", "));
    String message =
        (majority.isPresent()
                ? "the state of %s differed from the majority's at entry %d, and is replaced"
                : "the states of %s differ at entry %d, and no majority agrees on one")
            .formatted(outliers, found.index());
    LOG.error("{}: {}: {}", replica.partition, message, found.byReplica());
    alarm = new PartitionAlarm(PartitionAlarm.Kind.STATE_DIFFERS, Instant.now(), message);
    if (majority.isPresent() && !majority.get().equals(ownHash)) {
      replica.onApplyThread(() -> discard(found.index(), message));
    }
  }

  /**
   * Discards the state, unless it was already replaced after this index. Runs on the apply thread.
   */
  private void discard(long index, String reason) {
    if (index > discardedAtIndex) {
      discardedAtIndex = replica.getLastApplied();
      replica.service.stop(new IllegalStateException(reason));
    }
  }
}
