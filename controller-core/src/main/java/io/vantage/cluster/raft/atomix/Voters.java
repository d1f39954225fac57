package io.vantage.cluster.raft.atomix;

import static com.google.common.base.Preconditions.checkState;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.storage.log.RaftLogReader;
import io.atomix.protocols.raft.storage.log.entry.TimestampedEntry;
import io.vantage.cluster.ClusterMembership;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.Rpc;
import io.vantage.cluster.raft.atomix.storage.DamagedDataException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains this replica's {@link VoterList} for one partition. Heartbeats carry its version. If
 * the versions of two replicas differ, they exchange their lists and keep the newer one.
 *
 * <p>A leader exchanges lists with each follower before it sends entries, in every term and after
 * every change. So a replica that holds an entry also knows the voters at the time of that entry,
 * or later ones. Raft's safety proof requires nothing more, so the list does not have to be in the
 * log (ADR 39).
 *
 * <p>All methods run on the Raft thread unless noted.
 */
public final class Voters {
  private static final Logger LOG = LoggerFactory.getLogger(Voters.class);
  static final Rpc<Exchange, Exchange> EXCHANGE = Rpc.of("members", Exchange.class, Exchange.class);

  /** The message in which two replicas exchange their lists. */
  record Exchange(VoterList voterList, Standing standing) {}

  /**
   * What a replica says about itself and the receiver, beside its list.
   *
   * @param ready whether the sender may vote and has caught up
   * @param senderTenure the {@link Tenure} of the sender's disk
   * @param receiverTenure the latest tenure of the receiver's name that the sender knows of
   */
  record Standing(boolean ready, int senderTenure, int receiverTenure) {}

  private final RaftReplica replica;
  private final Peers peers;
  private final ReplicaId local;
  private final VoterFile file;
  private final EngineMembers engine;

  /** The replicas whose lists this process knows, and what they have last said. */
  private final Map<ReplicaId, Standing> standings = new ConcurrentHashMap<>();

  /** The replicas with which a heartbeat has started an exchange that has not ended yet. */
  private final Set<ReplicaId> beingAsked = ConcurrentHashMap.newKeySet();

  private volatile VoterList current;
  private boolean started;

  Voters(RaftReplica replica) {
    this.replica = replica;
    this.peers = replica.messaging.peers;
    this.local = replica.settings.local();
    this.file = new VoterFile(replica.shared.directory(replica.partition).resolve(VoterFile.NAME));
    this.engine = new EngineMembers(replica);
    current = file.read().orElseGet(this::configured);
    peers.update(replica.partition, current);
    warnIfSettingsDiffer();
    replica.serve(
        EXCHANGE,
        (from, request) -> {
          onExchange(from, request);
          return messageFor(from);
        });
  }

  private VoterList configured() {
    ClusterMembership membership =
        replica.partition.isSystem() ? peers.membership() : ClusterMembership.of(List.of());
    // A replica stores its voter list before its first log entry.
    if (replica.getLogWriter().getLastEntry() != null) {
      throw new DamagedDataException(file.file() + " is missing");
    }
    return VoterList.configured(peers.system().voters(), membership)
        .with(peers.system().partitions());
  }

  private void warnIfSettingsDiffer() {
    ClusterMembership stored = current.membership();
    List<ReplicaId> configured = replica.settings.ids();
    if (replica.partition.isSystem()
        && !(configured.containsAll(stored.ids()) && stored.ids().containsAll(configured))) {
      LOG.warn(
          "the setting 'members' lists {}, but the cluster has {}. Change its replicas"
              + " with \"vantage replica\". The setting only gives their addresses",
          configured,
          stored.ids());
    }
  }

  /** Starts as a follower. Any thread may call this, but only before the first request arrives. */
  void start() {
    engine.start(current.voters(), peers.membership().ids());
    peers.onChange(() -> replica.getThreadContext().execute(this::followMembership));
    replica
        .getThreadContext()
        .execute(() -> {
          started = true;
          followMembership();
          replica.transition(RaftServer.Role.FOLLOWER);
        });
  }

  private void followMembership() {
    if (replica.isClosed() || !started) {
      return;
    }
    if (current.version() == 0 && !replica.partition.isSystem() && peers.system().version() > 0) {
      current = VoterList.configured(peers.system().voters(), current.membership());
      peers.update(replica.partition, current);
    }
    engine.update(current.voters(), peers.membership().ids(), false);
  }

  // ---- queries, thread-safe

  VoterList current() {
    return current;
  }

  /** Returns the voters. */
  public List<ReplicaId> ids() {
    return current.voters();
  }

  /** Returns whether this replica has learned the ID of its cluster. */
  public boolean hasClusterId() {
    return current.cluster() != 0;
  }

  /** Returns the voters except this replica. */
  List<ReplicaId> others() {
    return ids().stream().filter(id -> !id.equals(local)).toList();
  }

  /**
   * Returns whether leadership may be transferred to a replica. That replica must be a voter that
   * is not leaving.
   */
  public boolean mayBecomeLeader(ReplicaId id) {
    return ids().contains(id) && !peers.membership().change().removes(id);
  }

  /**
   * Returns whether this process has exchanged lists with a replica. Until then, it must not accept
   * entries from that replica.
   */
  boolean hasExchangedWith(ReplicaId other) {
    return standings.containsKey(other);
  }

  boolean isReady(ReplicaId other) {
    return hasExchangedWith(other) && standings.get(other).ready;
  }

  // ---- heartbeats

  /** Returns whether a heartbeat tells nothing new about the voters. Thread-safe. */
  boolean knows(ReplicaId other, PartitionStatus status) {
    Standing known = standings.get(other);
    return current.hasVersion(status.voters())
        && known != null
        && known.ready == status.standing().ready
        && known.senderTenure == status.standing().senderTenure
        && known.receiverTenure == status.standing().receiverTenure;
  }

  /**
   * Returns whether a heartbeat comes from the disk of another cluster or of a removed member.
   * Thread-safe.
   */
  boolean isOutsider(ReplicaId other, PartitionStatus status) {
    return current.belongsToAnotherCluster(status.voters())
        || isFromRemovedMember(other, status.standing());
  }

  /**
   * Reads a heartbeat, and returns whether its sender is a member with the same list. If the lists
   * differ, this starts an exchange, so that a later heartbeat agrees.
   */
  boolean agreesWith(ReplicaId other, PartitionStatus status) {
    if (current.hasVersion(status.voters())) {
      onExchange(other, new Exchange(current, status.standing()));
      return !isFromRemovedMember(other, status.standing());
    }
    var _ = exchangeInTurn(other);
    return false;
  }

  /**
   * Exchanges lists after the other partitions have done so, unless this one is already waiting for
   * that. The future never fails. Thread-safe.
   */
  public CompletableFuture<Void> exchangeInTurn(ReplicaId other) {
    return beingAsked.add(other)
        ? peers.askInTurn(other, () -> exchange(other)).thenRun(() -> beingAsked.remove(other))
        : completedFuture(null);
  }

  // ---- exchanges

  /**
   * Exchanges lists with another replica. Fails if that replica does not respond, or has the data
   * of another cluster or of a removed member. Thread-safe.
   */
  public CompletableFuture<Void> exchange(ReplicaId other) {
    return replica
        .call(other, EXCHANGE, messageFor(other))
        .handleAsync(
            (response, error) -> {
              if (error != null) {
                throw new IllegalStateException(other + " does not answer", error);
              }
              checkState(onExchange(other, response), "%s has the data of another cluster", other);
              checkState(
                  !isFromRemovedMember(other, response.standing),
                  "%s has the data of a removed replica",
                  other);
              return null;
            },
            replica.getThreadContext());
  }

  private Exchange messageFor(ReplicaId other) {
    return new Exchange(current, standingTowards(other));
  }

  /** Thread-safe. */
  Standing standingTowards(ReplicaId other) {
    boolean joins = replica.partition.isSystem() && !ids().contains(local);
    boolean ready = replica.rejoin.done.isDone() && replica.isCaughtUp();
    return new Standing(
        ready && (!joins || peers.mayJoin.getAsBoolean()),
        peers.tenure.ofDisk(),
        peers.membership().tenureOf(other));
  }

  private boolean isFromRemovedMember(ReplicaId other, Standing standing) {
    return standing.senderTenure < peers.membership().tenureOf(other);
  }

  /** Handles another replica's list, and returns whether the sender belongs to this cluster. */
  private boolean onExchange(ReplicaId other, Exchange message) {
    checkState(!replica.isClosed(), "%s is closed", local);

    VoterList remote = message.voterList;
    boolean foreign = current.belongsToAnotherCluster(remote.asVersion());
    if (peers.membership().isRemoved(other) || isFromRemovedMember(other, message.standing)) {
      return !foreign; // ignore a removed replica, even though its certificate is still valid
    }
    if (replica.partition.isSystem()) {
      recordWhetherForeign(other, foreign);
    }
    if (foreign) {
      standings.remove(other);
      return false;
    }
    boolean isEmpty = current.version() == 0 && !replica.rejoin.done.isDone();
    if (isEmpty || current.cluster() == remote.cluster() || peers.acceptsRequestsFrom(other)) {
      peers.tenure.observe(message.standing.receiverTenure);
      adopt(remote);
      standings.put(other, message.standing);
    }
    return true;
  }

  private void recordWhetherForeign(ReplicaId other, boolean foreign) {
    if (!foreign) {
      peers.foreign.remove(other);
    } else if (peers.addresses().stream().anyMatch(each -> each.id().equals(other))
        && peers.foreign.add(other)) {
      LOG.error(
          "{} and {} have the data of different clusters, and refuse each other", local, other);
    }
  }

  private void adopt(VoterList remote) {
    if (peers.tenure.hasEnded() && remote.includes(local)) {
      return; // the list means a new member that has our name
    }
    VoterList newest = remote.isNewerThan(current) ? remote : current;
    if (newest != current && (newest.hasChanged() || !newest.hasVoters(current.voters()))) {
      replica.setTerm(newest.term());
      // Step down, so that an election cannot start with one set of voters and end with another.
      if (replica.getRole() == RaftServer.Role.LEADER) {
        replica.setLeader(null);
      }
      if (replica.getRole() != RaftServer.Role.INACTIVE) {
        replica.transition(RaftServer.Role.FOLLOWER);
      }
    }
    if (newest.version() > 0) {
      store(newest.inCluster(current.cluster() != 0 ? current.cluster() : remote.cluster()));
    }
  }

  /** Writes a list to disk, and then starts using it. */
  void store(VoterList next) {
    VoterList before = current;
    if (next.equals(before)) {
      return;
    }
    replica.disk.watch(() -> {
      if (before.version() == 0) {
        replica.shared.foundingMark().delete();
      }
      file.write(next);
    });
    current = next;
    peers.update(replica.partition, next);
    engine.update(next.voters(), peers.membership().ids(), !next.agreed());
    ClusterMembership membership = next.membership();
    if (next.hasChanged() && !membership.equals(before.membership())) {
      LOG.info("replicas: {} {}", membership.ids(), membership.change());
      peers.exclusionReason().ifPresent(LOG::warn);
    }
  }

  // ---- as the leader

  /**
   * Writes this leader's term into the list, before the term's first entry. The initial list
   * (version 1) keeps its term, because the first change of that list does not alter the voters.
   */
  void onElected() {
    if (current.version() != 1) {
      store(current.inTerm(replica.getTerm()));
    }
  }

  /**
   * Gives a new cluster its ID, which is the timestamp of its first log entry. All replicas agree
   * on that entry once it is committed.
   */
  void assignClusterId() {
    if (current.cluster() != 0 || replica.getLogReader().getFirstIndex() != 1) {
      return;
    }
    try (RaftLogReader reader = replica.getLog().openReader(1)) {
      if (reader.hasNext() && reader.next().entry() instanceof TimestampedEntry first) {
        store(current.inCluster(first.timestamp()));
        exchangeWithAll(peers.membership().ids());
      }
    }
  }

  void exchangeWithAll(List<ReplicaId> members) {
    members.stream().filter(id -> !id.equals(local)).forEach(this::exchange);
  }
}
