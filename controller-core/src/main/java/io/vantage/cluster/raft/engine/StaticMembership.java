package io.vantage.cluster.raft.engine;

import io.atomix.cluster.ClusterMembershipEventListener;
import io.atomix.cluster.ClusterMembershipService;
import io.atomix.cluster.Member;
import io.atomix.cluster.MemberId;
import io.atomix.utils.net.Address;
import io.vantage.cluster.ClusterSettings;
import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/** The engine's view of the cluster: the configured replicas, which never change. Immutable. */
public final class StaticMembership implements ClusterMembershipService {
  private final Map<MemberId, Member> members = new LinkedHashMap<>();
  private final Member local;

  StaticMembership(ClusterSettings settings) {
    for (Replica replica : settings.members()) {
      MemberId id = idOf(replica.id());
      // The engine never opens connections itself, so it does not use the address. A numeric one
      // avoids a DNS lookup.
      members.put(
          id, Member.builder(id).withAddress(Address.from("127.0.0.1", replica.port())).build());
    }
    local = members.get(idOf(settings.local()));
  }

  public static MemberId idOf(ReplicaId replica) {
    return MemberId.from(replica.name());
  }

  static ReplicaId replicaOf(MemberId member) {
    return new ReplicaId(member.id());
  }

  @Override
  public Member getLocalMember() {
    return local;
  }

  @Override
  public Set<Member> getMembers() {
    return new LinkedHashSet<>(members.values());
  }

  @Override
  public Member getMember(MemberId id) {
    return members.get(id);
  }

  @Override
  public void addListener(ClusterMembershipEventListener listener) {
    // Membership never changes.
  }

  @Override
  public void removeListener(ClusterMembershipEventListener listener) {
    // Membership never changes.
  }
}
