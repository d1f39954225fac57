package io.vantage.cluster.raft.engine;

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
import io.vantage.cluster.raft.storage.ReopeningLogReader;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The members as the engine sees them: whom it sends entries to, and whose answers it counts. Its
 * own way to change them is unsafe (docs/workarounds.md) and unused. All methods run on the Raft
 * thread, or before the start.
 */
public final class EngineMembers {
  /** The engine stores and acts on a configuration when its index is committed; these never are. */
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
   * @param members also get entries, but do not count
   * @param announce whether a leader must tell its followers even if nothing changes for the engine
   */
  void update(List<ReplicaId> voters, List<ReplicaId> members, boolean announce) {
    Map<ReplicaId, Type> next = types(voters, members);
    if (next.equals(types) && !announce) {
      return;
    }
    types = next;
    List<RaftMemberContext> before = List.copyOf(engine.getRemoteMemberStates());
    for (RaftMemberContext state : before) {
      Type type = next.get(replicaOf(state.getMember().memberId()));
      if (type != null) { // else the engine forgets the appends in flight, and miscounts them
        state.getMember().update(type, Instant.now());
      } else if (state.getLogReader() instanceof ReopeningLogReader reader) {
        reader.close();
      }
    }
    long index = Math.max(BEYOND_THE_LOG, engine.getConfiguration().index()) + 1;
    engine.configure(configuration(index, next));
    if (replica.getRole() == RaftServer.Role.LEADER) {
      engine.getRemoteMemberStates().stream()
          .filter(state -> !before.contains(state))
          .forEach(replica.maintenance::serve);
    }
  }

  /** This replica always is a follower to the engine; {@link RaftReplica#mayLead} knows better. */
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

  /** A service that the engine demands, but only asks for the name of this replica. */
  record Alone(ReplicaId local) implements ClusterMembershipService {
    @Override
    public Member getLocalMember() {
      return Member.builder(idOf(local)).withAddress(Address.from("127.0.0.1", 1)).build();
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
