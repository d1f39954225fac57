package io.vantage.cluster.raft.engine;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.common.hash.Funnels;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.common.primitives.Longs;
import io.atomix.protocols.raft.protocol.KeepAliveRequest;
import io.atomix.protocols.raft.storage.log.entry.KeepAliveEntry;
import io.atomix.protocols.raft.storage.log.entry.RaftLogEntry;
import io.atomix.storage.journal.Indexed;
import io.vantage.cluster.PartitionAlarm;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.StateHashes;
import io.vantage.cluster.StateMachine;
import io.vantage.concurrent.Async;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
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
 * The comparison of the replicas' states. A marker in the log makes each replica hash its state at
 * that index and ask the others for their hashes. One that differs from a majority discards its
 * state and gets the leader's ({@link Recovery}); all raise an alarm.
 *
 * <p>The marker is a keep-alive for a session that cannot exist, so it means nothing to a release
 * that does not know it. All methods run on the Raft thread unless noted.
 */
public final class StateComparison {
  private static final Logger LOG = LoggerFactory.getLogger(StateComparison.class);
  private static final String SUBJECT = "hash";
  private static final long[] MARKER = {-1};
  private static final Duration INTERVAL = Duration.ofMinutes(5);

  /** A replica that has replayed its log, perhaps with new code, is compared this soon. */
  private static final Duration AFTER_START = Duration.ofSeconds(10);

  private static final Duration DEADLINE = Duration.ofMinutes(1);
  private static final Duration FIRST_PAUSE = Duration.ofMillis(20);
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(6);

  /** Hashes that are kept for the others, and images that may wait to be hashed. */
  private static final int KEPT = 16;

  private final RaftReplica replica;
  private final ConcurrentNavigableMap<Long, CompletableFuture<String>> hashes =
      new ConcurrentSkipListMap<>();
  private final Map<Long, CompletableFuture<StateHashes>> requests = new ConcurrentHashMap<>();
  private final AtomicLong tickets = new AtomicLong(System.nanoTime());

  private long discardedAt;

  /** The last difference that was found; null if none was. Thread-safe. */
  public volatile PartitionAlarm alarm;

  StateComparison(RaftReplica replica) {
    this.replica = replica;
    replica.answer(SUBJECT, (from, index) -> hashAt(Longs.fromByteArray(index)).getBytes(US_ASCII));
  }

  /** Compares soon, and from time to time while this replica leads. Thread-safe. */
  void start() {
    replica.getThreadContext().schedule(AFTER_START, this::afterStart);
    replica
        .getThreadContext()
        .schedule(
            INTERVAL,
            INTERVAL,
            () -> {
              if (replica.isSettled()) {
                var unused = request();
              }
            });
  }

  private void afterStart() {
    if (!replica.isCaughtUp()) {
      replica.getThreadContext().schedule(AFTER_START, this::afterStart);
    } else if (!replica.rejoin.founded) {
      var unused = request();
    }
  }

  /** Appends a marker, and returns what is found at it. Thread-safe. */
  public CompletableFuture<StateHashes> request() {
    long ticket = tickets.incrementAndGet();
    CompletableFuture<StateHashes> result = new CompletableFuture<>();
    requests.put(ticket, result);
    submit(ticket, replica.settings.timing().longestAnswer());
    return result
        .orTimeout(DEADLINE.toSeconds(), TimeUnit.SECONDS)
        .whenComplete((found, error) -> requests.remove(ticket));
  }

  /** Appends the marker again until this replica has taken part; a snapshot may cover it. */
  private void submit(long ticket, Duration pause) {
    if (requests.containsKey(ticket) && !replica.isClosed()) {
      var unused =
          replica.protocol().submit(new KeepAliveRequest(MARKER, new long[] {ticket}, MARKER));
      replica.getThreadContext().schedule(pause, () -> submit(ticket, pause.multipliedBy(2)));
    }
  }

  /**
   * Called after an entry was handed to the apply thread. Ignores markers from before the start.
   */
  void handedOver(Indexed<? extends RaftLogEntry> entry) {
    if (entry.entry() instanceof KeepAliveEntry marker
        && Arrays.equals(marker.sessionIds(), MARKER)
        && replica.isCaughtUp()) {
      replica.onApplyThread(() -> capture(entry.index(), marker.commandSequenceNumbers()[0]));
    }
  }

  /** Runs on the apply thread; the hash is computed on another. */
  private void capture(long index, long ticket) {
    boolean follows =
        !replica.recovery.lost
            && replica.service.stopped == null
            && replica.snapshotIndex() < index;
    if (!follows || (hashes.size() == KEPT && !hashes.firstEntry().getValue().isDone())) {
      return;
    }
    if (hashes.size() == KEPT) {
      hashes.pollFirstEntry();
    }
    StateMachine.Image image = replica.service.machine.capture();
    CompletableFuture<String> hash =
        CompletableFuture.supplyAsync(
            () -> hash(image), task -> Async.daemon("state-hash", task).start());
    hashes.put(index, hash);
    CompletableFuture<StateHashes> result = requests.remove(ticket);
    hash.thenComposeAsync(own -> compare(index, own), replica.getThreadContext())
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

  /** Returns this replica's hash at an index; empty if it has none, or not yet. */
  private String hashAt(long index) {
    CompletableFuture<String> hash = hashes.get(index);
    return hash == null ? "" : hash.getNow("");
  }

  private CompletableFuture<StateHashes> compare(long index, String own) {
    Map<ReplicaId, String> found = new ConcurrentHashMap<>(Map.of(replica.settings.local(), own));
    List<ReplicaId> members = replica.messaging.peers.roster().ids();
    return Async.allOf(
            members.stream()
                .filter(id -> !found.containsKey(id))
                .map(id -> ask(id, index, FIRST_PAUSE).thenAccept(hash -> found.put(id, hash)))
                .toList())
        .thenApply(
            all -> {
              found.values().removeIf(String::isEmpty);
              StateHashes result = new StateHashes(index, found);
              if (!result.areEqual()) {
                differ(result, own, members.size());
              }
              return result;
            });
  }

  /** Asks until the other replica has its hash; gives up if that takes long, or it is silent. */
  private CompletableFuture<String> ask(ReplicaId other, long index, Duration pause) {
    return new CompletableFuture<Void>()
        .completeOnTimeout(null, pause.toMillis(), TimeUnit.MILLISECONDS)
        .thenCompose(later -> replica.ask(other, SUBJECT, Longs.toByteArray(index)))
        .thenCompose(
            hash ->
                hash.length > 0 || pause.compareTo(LONGEST_PAUSE) > 0
                    ? CompletableFuture.completedFuture(new String(hash, US_ASCII))
                    : ask(other, index, pause.multipliedBy(2)))
        .exceptionally(error -> "");
  }

  /** Thread-safe. */
  private void differ(StateHashes found, String own, int members) {
    Collection<String> all = found.byReplica().values();
    Optional<String> majority =
        all.stream().filter(hash -> 2 * Collections.frequency(all, hash) > members).findFirst();
    String odd =
        found.byReplica().entrySet().stream()
            .filter(each -> !Optional.of(each.getValue()).equals(majority))
            .map(each -> each.getKey().name())
            .sorted()
            .collect(Collectors.joining(", "));
    String what =
        (majority.isPresent()
                ? "the state of %s differed from the majority's at entry %d, and is replaced"
                : "the states of %s differ at entry %d, and no majority agrees on one")
            .formatted(odd, found.index());
    LOG.error("{}: {}: {}", replica.partition, what, found.byReplica());
    alarm = new PartitionAlarm(PartitionAlarm.Kind.STATE_DIFFERS, Instant.now(), what);
    if (majority.isPresent() && !majority.get().equals(own)) {
      replica.onApplyThread(() -> discard(found.index(), what));
    }
  }

  /** Discards the state, unless that was done since the index. Runs on the apply thread. */
  private void discard(long index, String why) {
    if (index > discardedAt) {
      discardedAt = replica.getLastApplied();
      replica.service.stop(new IllegalStateException(why));
    }
  }
}
