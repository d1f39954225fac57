package io.vantage.cluster.raft.engine;

import static com.google.common.base.Preconditions.checkState;

import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.storage.log.RaftLogReader;
import io.atomix.protocols.raft.storage.log.entry.TimestampedEntry;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.Roster;
import io.vantage.cluster.codec.RecordCodec;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This replica's {@link VoterList} of one partition. Replicas exchange theirs from time to time and
 * keep the newer one. A leader does so with each follower before it sends entries, in every term
 * and after every change: whoever holds an entry knows the voters of its time, or later ones. That
 * is all that Raft's proof needs of a configuration in the log (ADR 39).
 *
 * <p>All methods run on the Raft thread unless noted.
 */
public final class Voters {
  private static final Logger LOG = LoggerFactory.getLogger(Voters.class);
  static final String SUBJECT = "members";

  /**
   * @param ready whether the sender may vote and has caught up
   */
  private record Greeting(VoterList membership, boolean ready) {}

  private static final RecordCodec CODEC = RecordCodec.forMessages(Greeting.class);

  private final RaftReplica replica;
  private final Peers peers;
  private final ReplicaId local;
  private final VoterFile file;
  private final EngineMembers engine;

  /** Those that this process has exchanged memberships with, and whether they were ready. */
  private final Map<ReplicaId, Boolean> met = new ConcurrentHashMap<>();

  private volatile VoterList now;
  private boolean started;

  Voters(RaftReplica replica) {
    this.replica = replica;
    this.peers = replica.messaging.peers;
    this.local = replica.settings.local();
    this.file = new VoterFile(replica.shared.directory(replica.partition).resolve(SUBJECT));
    this.engine = new EngineMembers(replica);
    now = file.read().orElseGet(this::configured);
    peers.update(replica.partition, now);
    explainDifference();
    replica.answer(
        SUBJECT,
        (from, greeting) -> {
          heard(from, greeting);
          return greeting();
        });
  }

  private VoterList configured() {
    Roster roster = replica.partition.isSystem() ? peers.roster() : Roster.of(List.of());
    // A replica stores its voter list before its first log entry.
    checkState(
        replica.getLogWriter().getLastEntry() == null,
        "%s is missing. Start with an empty data directory, and the other replicas will fill it",
        file.file());
    return VoterList.configured(peers.system().voters(), roster).with(peers.system().partitions());
  }

  private void explainDifference() {
    Roster stored = now.roster();
    List<ReplicaId> asked = replica.settings.ids();
    if (replica.partition.isSystem()
        && !(asked.containsAll(stored.ids()) && stored.ids().containsAll(asked))) {
      LOG.warn(
          "the setting \"members\" lists {}, but the cluster has {}, and that counts. Members change"
              + " with \"vantage member\"; the setting tells where to find them with an empty disk",
          asked,
          stored.ids());
    }
  }

  /** Starts following the leader. Thread-safe, before any request arrives. */
  void start() {
    engine.start(now.voters(), peers.roster().ids());
    peers.onChange(() -> replica.getThreadContext().execute(this::followRoster));
    replica
        .getThreadContext()
        .execute(
            () -> {
              started = true;
              followRoster();
              replica.transition(RaftServer.Role.FOLLOWER);
            });
  }

  private void followRoster() {
    if (replica.isClosed() || !started) {
      return;
    }
    if (now.version() == 0 && !replica.partition.isSystem() && peers.system().version() > 0) {
      now = VoterList.configured(peers.system().voters(), now.roster());
      peers.update(replica.partition, now);
    }
    engine.update(now.voters(), peers.roster().ids(), false);
  }

  // ---- queries, thread-safe

  VoterList now() {
    return now;
  }

  /** Returns the replicas whose majority decides. */
  public List<ReplicaId> ids() {
    return now.voters();
  }

  /** Returns whether this replica is the only voter of a log that has had a committed entry. */
  boolean wasSoleVoter() {
    return now.cluster() != 0 && ids().equals(List.of(local));
  }

  /** Returns the voters except this replica. */
  List<ReplicaId> others() {
    return ids().stream().filter(id -> !id.equals(local)).toList();
  }

  /** Returns whether leadership may be moved to a replica: it votes, and does not leave. */
  public boolean mayTakeOver(ReplicaId id) {
    return ids().contains(id) && !peers.roster().change().removes(id);
  }

  /** Returns whether memberships were exchanged since the start, which entries must wait for. */
  boolean hasMet(ReplicaId other) {
    return met.containsKey(other);
  }

  boolean isReady(ReplicaId other) {
    return met.getOrDefault(other, false);
  }

  // ---- exchanges

  /**
   * Exchanges memberships; fails if the other replica is silent or of another cluster. Thread-safe.
   */
  CompletableFuture<Void> exchange(ReplicaId other) {
    return replica
        .ask(other, SUBJECT, greeting())
        .handleAsync(
            (answer, error) -> {
              if (error != null) {
                throw new IllegalStateException(other + " does not answer", error);
              }
              checkState(heard(other, answer), "%s has the data of another cluster", other);
              return null;
            },
            replica.getThreadContext());
  }

  private byte[] greeting() {
    boolean joins = replica.partition.isSystem() && !ids().contains(local);
    boolean ready = replica.rejoin.done.isDone() && replica.isCaughtUp();
    return CODEC.encode(new Greeting(now, ready && (!joins || peers.mayJoin.getAsBoolean())));
  }

  /** Returns whether the sender is of this cluster. */
  private boolean heard(ReplicaId other, byte[] bytes) {
    checkState(!replica.isClosed(), "%s is closed", local);
    if (peers.roster().removed().contains(other)) {
      return true; // its certificate is still valid, but what it says no longer counts
    }
    Greeting greeting = CODEC.decode(bytes, Greeting.class);
    VoterList theirs = greeting.membership;
    boolean foreign = now.isOfAnotherCluster(theirs);
    if (replica.partition.isSystem()) {
      noteForeign(other, foreign);
    }
    if (foreign) {
      met.remove(other);
      return false;
    }
    boolean isEmpty = now.version() == 0 && !replica.rejoin.done.isDone();
    if (isEmpty || now.cluster() == theirs.cluster() || peers.admits(other)) {
      adopt(theirs);
      met.put(other, greeting.ready);
    }
    return true;
  }

  private void noteForeign(ReplicaId other, boolean foreign) {
    if (!foreign) {
      peers.foreign.remove(other);
    } else if (peers.addresses().stream().anyMatch(each -> each.id().equals(other))
        && peers.foreign.add(other)) {
      LOG.error(
          "{} and {} have the data of different clusters, and refuse each other", local, other);
    }
  }

  private void adopt(VoterList theirs) {
    VoterList newest = theirs.isNewerThan(now) ? theirs : now;
    if (newest != now && (newest.hasChanged() || !newest.hasVoters(now.voters()))) {
      replica.setTerm(newest.term());
      // An election must not be begun with some voters and won with others.
      if (replica.getRole() == RaftServer.Role.LEADER) {
        replica.setLeader(null);
      }
      if (replica.getRole() != RaftServer.Role.INACTIVE) {
        replica.transition(RaftServer.Role.FOLLOWER);
      }
    }
    if (newest.version() > 0) {
      store(newest.inCluster(now.cluster() != 0 ? now.cluster() : theirs.cluster()));
    }
  }

  /** Makes a membership this replica's, on disk first. */
  void store(VoterList next) {
    VoterList before = now;
    if (next.equals(before)) {
      return;
    }
    replica.disk.watch(() -> file.write(next));
    now = next;
    peers.update(replica.partition, next);
    engine.update(next.voters(), peers.roster().ids(), !next.agreed());
    Roster roster = next.roster();
    if (next.hasChanged() && !roster.equals(before.roster())) {
      LOG.info("members: {} {}", roster.ids(), roster.change());
      peers.exclusion().ifPresent(LOG::warn);
    }
  }

  // ---- as the leader

  /**
   * Takes over the membership before the first entry of a term. That of the founders can stay, as
   * its first change leaves the voters alone.
   */
  void lead() {
    if (now.version() != 1) {
      store(now.inTerm(replica.getTerm()));
    }
  }

  /** Names a new cluster after the time of its first entry, which all agree on once committed. */
  void nameCluster() {
    if (now.cluster() != 0 || replica.getLogReader().getFirstIndex() != 1) {
      return;
    }
    try (RaftLogReader reader = replica.getLog().openReader(1)) {
      if (reader.hasNext() && reader.next().entry() instanceof TimestampedEntry first) {
        store(now.inCluster(first.timestamp()));
        tellAll(peers.roster().ids());
      }
    }
  }

  void tellAll(List<ReplicaId> members) {
    members.stream().filter(id -> !id.equals(local)).forEach(this::exchange);
  }
}
