package io.vantage.cluster.raft.engine;

import io.vantage.cluster.ClusterMembership;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.codec.RecordCodec;
import java.util.List;
import java.util.function.Function;

/** What a replica could send to make itself the only member of a cluster. */
public final class ForgedExchange {
  private record Greeting(VoterList membership, boolean ready) {}

  private static final RecordCodec CODEC = RecordCodec.forMessages(Greeting.class);

  private ForgedExchange() {}

  /** Learns the cluster's ID from a first answer, and then claims a newer membership. */
  public static void send(Replica forger, ReplicaMessaging victim) {
    Function<VoterList, VoterList> exchange =
        list -> {
          byte[] bytes = CODEC.encode(new Greeting(list, true));
          byte[] answer =
              victim.receive(forger.id(), Voters.SUBJECT + "/" + PartitionId.SYSTEM, bytes).join();
          return CODEC.decode(answer, Greeting.class).membership;
        };
    List<ReplicaId> alone = List.of(forger.id());
    ClusterMembership membership = ClusterMembership.of(List.of(forger));
    VoterList known = exchange.apply(VoterList.configured(alone, membership));
    var unused = exchange.apply(known.next(known.term() + 1, alone, membership));
  }
}
