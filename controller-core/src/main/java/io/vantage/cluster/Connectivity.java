package io.vantage.cluster;

import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * Which of the running replicas cannot reach each other. Such a fault is called a partial network
 * partition. Raft alone does not end it: each leader keeps its majority, but a replica that is cut
 * off from that leader neither learns its changes nor can send it any. See ADR 58.
 *
 * @param running the replicas that are known to run. A replica that is cut off from all others
 *     cannot be distinguished from a dead one, and is left out
 * @param cuts the lasting faults between them
 */
public record Connectivity(List<ReplicaId> running, List<Cut> cuts) {
  /** No cut is known. */
  public static final Connectivity COMPLETE = new Connectivity(List.of(), List.of());

  /** One replica gets no responses to its requests to another one. */
  public record Cut(ReplicaId from, ReplicaId to) {
    @Override
    public String toString() {
      return from + " cannot reach " + to;
    }
  }

  public Connectivity {
    running = List.copyOf(running);
    cuts = List.copyOf(cuts);
  }

  public boolean isCut(ReplicaId from, ReplicaId to) {
    return cuts.contains(new Cut(from, to));
  }

  /**
   * Returns those of some replicas that should lead. They are linked with the most replicas, and
   * all with the same ones, so that each of those follows every partition. Without a cut, all may
   * lead.
   */
  public List<ReplicaId> bestConnected(List<ReplicaId> candidates) {
    if (cuts.isEmpty()) {
      return candidates;
    }
    List<ReplicaId> most =
        candidates.stream()
            .map(this::linkedWith)
            .max(Comparator.comparingInt(List::size))
            .orElse(List.of());
    return candidates.stream().filter(id -> linkedWith(id).equals(most)).toList();
  }

  /**
   * Returns the replicas to which a leader can hand over, in order to get its partition to one of
   * the targets. If it reaches no target, the partition must pass a replica in between.
   */
  public List<ReplicaId> nextLeaders(ReplicaId leader, List<ReplicaId> targets) {
    Predicate<ReplicaId> isReached = id -> !id.equals(leader) && !isCut(leader, id);
    List<ReplicaId> direct = targets.stream().filter(isReached).toList();
    return !direct.isEmpty() || targets.contains(leader)
        ? direct
        : running.stream()
            .filter(isReached)
            .filter(id -> targets.stream().anyMatch(target -> areLinked(id, target)))
            .toList();
  }

  /**
   * Returns whether the cuts would leave the other replicas without a leader if one stopped.
   *
   * @param members the number of replicas in the cluster, including those that are down
   */
  public boolean isNeededAsBridge(ReplicaId replica, int members) {
    return !cuts.isEmpty()
        && running.stream()
            .filter(leader -> !leader.equals(replica))
            .noneMatch(leader ->
                2 * linkedWith(leader).stream().filter(id -> !id.equals(replica)).count()
                    > members);
  }

  private List<ReplicaId> linkedWith(ReplicaId id) {
    return running.stream().filter(other -> areLinked(id, other)).toList();
  }

  private boolean areLinked(ReplicaId one, ReplicaId other) {
    return running.contains(one)
        && running.contains(other)
        && !isCut(one, other)
        && !isCut(other, one);
  }
}
