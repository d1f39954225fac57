package io.vantage.cluster.raft.atomix;

import io.vantage.cluster.ClusterMembership;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import java.util.List;
import java.util.function.Function;

/** What a replica could send to make itself the only member of a cluster. */
public final class ForgedExchange {

  private ForgedExchange() {}

  /** Learns the cluster's ID from a first answer, and then claims a newer membership. */
  public static void send(Replica forger, ReplicaMessaging victim) {
    Function<VoterList, VoterList> exchange =
        list -> {
          byte[] bytes =
              Voters.EXCHANGE
                  .requestFormat()
                  .encode(new Voters.Exchange(list, new Voters.Standing(true, 1, 0)));
          byte[] answer =
              victim
                  .receive(forger.id(), Voters.EXCHANGE.in(PartitionId.SYSTEM).subject(), bytes)
                  .join();
          return Voters.EXCHANGE.responseFormat().decode(answer).voterList();
        };
    List<ReplicaId> alone = List.of(forger.id());
    ClusterMembership membership = ClusterMembership.of(List.of(forger));
    VoterList known = exchange.apply(VoterList.configured(alone, membership));
    var _ = exchange.apply(known.next(known.term() + 1, alone, membership));
  }
}
