package io.vantage.seer.placement;

import com.google.common.collect.Maps;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Spreads leaders over sites (groups of replicas that can fail together), so that the loss of one
 * site affects as few partitions as possible. The bonus for a transfer grows linearly with the
 * difference between the numbers of leaders at the two sites, so transfers cannot go round in
 * circles. Without configured sites, each replica is a site, and only partitions with switches
 * count.
 */
final class SiteSpread {

  private final VantageSettings settings;
  private final Map<PartitionId, ReplicaId> leaders = new HashMap<>();
  private final Map<PartitionId, Move> moves = new HashMap<>();

  private record Move(ReplicaId to, double atMillis) {}

  SiteSpread(VantageSettings settings) {
    this.settings = settings;
  }

  /** Records the current leaders. */
  void observe(Situation situation) {
    moves.values().removeIf(move -> situation.nowMillis() - move.atMillis > CpuModel.MOVING_MILLIS);
    leaders.clear();
    leaders.putAll(
        Maps.filterKeys(
            situation.leaders(),
            id ->
                !settings.sites().isEmpty()
                    || !situation.partitions().get(id).switches().isEmpty()));
    moves.forEach((id, move) -> leaders.replace(id, move.to));
  }

  /** Records a decided transfer. */
  void moving(PartitionId partition, ReplicaId to, double nowMillis) {
    moves.put(partition, new Move(to, nowMillis));
    leaders.replace(partition, to);
  }

  /**
   * Returns the bonus for transferring leadership to another replica, in milliseconds per request.
   */
  double transferBonus(PartitionId partition, ReplicaId leader, ReplicaId other) {
    if (!leaders.containsKey(partition) || site(leader).equals(site(other))) {
      return 0;
    }
    long difference = leaderCount(site(leader)) - leaderCount(site(other));
    return (difference - 1) * settings.spreadMillis();
  }

  private long leaderCount(Set<ReplicaId> site) {
    return leaders.values().stream().filter(site::contains).count();
  }

  private Set<ReplicaId> site(ReplicaId replica) {
    return settings.sites().stream()
        .filter(site -> site.contains(replica))
        .findFirst()
        .orElse(Set.of(replica));
  }
}
