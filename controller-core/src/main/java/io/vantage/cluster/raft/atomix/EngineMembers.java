package io.vantage.cluster.raft.atomix;

import io.atomix.cluster.ClusterMembershipEventListener;
import io.atomix.cluster.ClusterMembershipService;
import io.atomix.cluster.Member;
import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.cluster.RaftMember;
import io.atomix.protocols.raft.cluster.RaftMember.Type;
import io.atomix.protocols.raft.cluster.impl.DefaultRaftMember;
import io.atomix.protocols.raft.cluster.impl.RaftClusterContext;
import io.atomix.protocols.raft.cluster.impl.RaftMemberContext;
import io.atomix.protocols.raft.storage.system.Configuration;
import io.atomix.utils.net.Address;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.raft.atomix.storage.ReopeningLogReader;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Configures the engine's members: which replicas receive entries, and whose responses count
 * towards a majority. The engine's own membership changes are unsafe (see
 * docs/development/workarounds.md), so they are not used. All methods run on the Raft thread, or
 * before the start.
 */
public final class EngineMembers {
  /**
   * An index that is never committed. Configurations get this index, because the engine would store
   * them and act on them once their index is committed.
   */
  private static final long BEYOND_THE_LOG = 1L << 62;

  private final RaftReplica replica;
  private final RaftClusterContext engine;
  private Map<ReplicaId, Type> types = Map.of();

  EngineMembers(RaftReplica replica) {
    this.replica = replica;
    this.engine = replica.getCluster();
  }

  public static MemberId idOf(ReplicaId replica) {
    return MemberId.from(replica.name());
  }

  static ReplicaId replicaOf(MemberId member) {
    return new ReplicaId(member.id());
  }

  void start(List<ReplicaId> voters, List<ReplicaId> members) {
    engine.getMember(idOf(replica.settings.local())).update(Type.ACTIVE, Instant.now());
    if (engine.getConfiguration() == null) {
      engine.configure(configuration(0, types(voters, members)));
    }
  }

  /**
   * Passes new voters and members to the engine.
   *
   * @param members all members. Those that are not voters receive entries, but do not count towards
   *     a majority
   * @param announce whether a leader must notify its followers even if the engine's configuration
   *     stays the same
   */
  void update(List<ReplicaId> voters, List<ReplicaId> members, boolean announce) {
    Map<ReplicaId, Type> newTypes = types(voters, members);
    if (newTypes.equals(types) && !announce) {
      return;
    }
    types = newTypes;
    for (RaftMemberContext state : List.copyOf(engine.getRemoteMemberStates())) {
      Type type = newTypes.get(replicaOf(state.getMember().memberId()));
      if (type != null) {
        // Update in place, or the engine miscounts appends in flight.
        state.getMember().update(type, Instant.now());
      } else if (state.getLogReader() instanceof ReopeningLogReader reader) {
        reader.close();
      }
    }
    long index = Math.max(BEYOND_THE_LOG, engine.getConfiguration().index()) + 1;
    engine.configure(configuration(index, newTypes));
    if (replica.getRole() == RaftServer.Role.LEADER) {
      replica.maintenance.followers.update();
    }
  }

  /**
   * Returns the engine's type for each member. The local replica is always active, because {@link
   * RaftReplica#mayLead} decides whether it may lead.
   */
  private Map<ReplicaId, Type> types(List<ReplicaId> voters, List<ReplicaId> members) {
    Map<ReplicaId, Type> all = new TreeMap<>();
    members.forEach(id -> all.put(id, Type.PROMOTABLE));
    voters.forEach(id -> all.put(id, Type.ACTIVE));
    all.put(replica.settings.local(), Type.ACTIVE);
    return all;
  }

  private static Configuration configuration(long index, Map<ReplicaId, Type> types) {
    Instant now = Instant.now();
    List<RaftMember> members = new ArrayList<>();
    types.forEach((id, type) -> members.add(new DefaultRaftMember(idOf(id), type, now)));
    return new Configuration(index, 0, now.toEpochMilli(), members);
  }

  /**
   * A stub of the membership service that the engine requires. The engine only asks it for the
   * local replica's name.
   */
  record LocalMembershipService(Member local) implements ClusterMembershipService {
    /**
     * Builds the member once, because the engine asks for it with every message, and building one
     * draws a UUID.
     */
    LocalMembershipService(ReplicaId id) {
      this(Member.builder(idOf(id)).withAddress(Address.from("127.0.0.1", 1)).build());
    }

    @Override
    public Member getLocalMember() {
      return local;
    }

    @Override
    public Set<Member> getMembers() {
      throw new UnsupportedOperationException();
    }

    @Override
    public Member getMember(MemberId id) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void addListener(ClusterMembershipEventListener listener) {}

    @Override
    public void removeListener(ClusterMembershipEventListener listener) {}
  }
}
