package io.vantage.seer.elector;

import io.vantage.cluster.Cluster;
import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.PartitionLog;
import io.vantage.cluster.ReplicaId;
import io.vantage.network.NetworkView;
import io.vantage.network.maintenance.Drain;
import io.vantage.seer.measurement.SicknessDetector;
import io.vantage.seer.measurement.Vitals;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes partitions over from {@linkplain SicknessDetector sick} leaders (ADR 60). Every replica
 * decides for itself whether it is the successor, because the elector may be the sick one.
 * Thread-safe, and never blocks.
 */
final class TakeoverDecider {
  private static final Logger LOG = LoggerFactory.getLogger(TakeoverDecider.class);

  /** Each successor waits this much longer than the one before it, in case that one cannot lead. */
  private static final double SLOT_MILLIS = 200;

  /** A replica that has just recovered, and has become a leader, still looks late for this long. */
  private static final double GRACE_MILLIS = 500;

  /** A takeover that helps for less than this was not worth its cost. */
  private static final double BRIEF_MILLIS = 2_000;

  /** After this long without a sick leader, takeovers are immediate again. */
  private static final double CAUTION_MILLIS = 10_000;

  /** The recent sicknesses of the leaders of one partition. */
  private static final class History {
    Optional<ReplicaId> leader = Optional.empty();
    double leaderSince;
    double takenOverAt = Double.NEGATIVE_INFINITY;
    double cautiousUntil = Double.NEGATIVE_INFINITY;
    double lastSickAt = Double.NEGATIVE_INFINITY;
    double dueAt;
    boolean isLogged;

    void leaderChanged(ReplicaId to, double now) {
      takenOverAt = now - lastSickAt < GRACE_MILLIS ? now : Double.NEGATIVE_INFINITY;
      leader = Optional.of(to);
      leaderSince = now;
      lastSickAt = Double.NEGATIVE_INFINITY;
    }

    /**
     * Records that the leader is sick. If it has only just taken over, the fault wanders or follows
     * the leader. Fleeing is useless then, so the next sicknesses must first prove to last.
     */
    void leaderIsSick(double now) {
      if (now - lastSickAt > SicknessDetector.VALID_MILLIS) {
        boolean isRestless = now - takenOverAt < BRIEF_MILLIS || now < cautiousUntil;
        cautiousUntil = isRestless ? now + CAUTION_MILLIS : now;
        dueAt = isRestless ? now + BRIEF_MILLIS : Math.max(now, leaderSince + GRACE_MILLIS);
        isLogged = false;
      } else if (now > dueAt) {
        cautiousUntil = now;
      }
      lastSickAt = now;
    }
  }

  private final Cluster cluster;
  private final NetworkView view;
  private final SicknessDetector detector;
  private final Map<PartitionId, History> histories = new HashMap<>();

  TakeoverDecider(Cluster cluster, NetworkView view, SicknessDetector detector) {
    this.cluster = cluster;
    this.detector = detector;
    this.view = view;
  }

  synchronized void setReplicas(List<ReplicaId> replicas) {
    detector.setReplicas(replicas);
  }

  synchronized void leadershipChanged(Leadership current) {
    History history = histories.computeIfAbsent(current.partition(), first -> new History());
    if (!current.leader().equals(history.leader)) {
      current.leader().ifPresent(leader -> history.leaderChanged(leader, Seer.nowMillis()));
    }
  }

  synchronized Set<ReplicaId> sick() {
    return detector.sick(Seer.nowMillis());
  }

  /**
   * Reads the vitals of any replica, and starts the takeovers that are due.
   *
   * @param isAllowed selects the partitions that the current strategy lets this replica take over
   */
  synchronized void received(ReplicaId from, Vitals vitals, Predicate<PartitionId> isAllowed) {
    detector.add(from, vitals, Seer.nowMillis());
    if (!vitals.accused().isEmpty()) {
      Set<ReplicaId> sick = sick();
      histories.forEach((partition, history) -> {
        if (isAllowed.test(partition) && history.leader.filter(sick::contains).isPresent()) {
          takeOverIfDue(cluster.partition(partition), history, sick);
        }
      });
    }
  }

  private void takeOverIfDue(PartitionLog log, History history, Set<ReplicaId> sick) {
    double now = Seer.nowMillis();
    ReplicaId leader = history.leader.orElseThrow();
    if (detector.accusers(leader).isEmpty()) {
      return; // It has just recovered.
    }
    history.leaderIsSick(now);
    Leadership current = log.leadership();
    int rank = successors(log, leader, sick).indexOf(cluster.local());
    if (current.isLedBy(leader) && rank >= 0 && now >= history.dueAt + rank * SLOT_MILLIS) {
      log.takeOver(current);
      if (!history.isLogged) {
        history.isLogged = true;
        LOG.info("SEER: taking {} over from {}, which is sick", log.id(), leader);
      }
    }
  }

  /**
   * Only an accuser may succeed, because it has shown that it is punctual. Those with fewer leaders
   * come first, so that takeovers do not gather all leaders for the next fault.
   */
  private List<ReplicaId> successors(PartitionLog log, ReplicaId leader, Set<ReplicaId> sick) {
    List<ReplicaId> healthy = new ArrayList<>(detector.accusers(leader));
    healthy.removeAll(sick);
    healthy.retainAll(Drain.mayLead(cluster, view));
    Collections.rotate(healthy, -log.id().number());
    return Stream.concat(
            log.preferredSuccessors().stream().filter(healthy::contains), healthy.stream())
        .distinct()
        .sorted(
            Comparator.<ReplicaId, Boolean>comparing(id -> !detector.hasRoomFor(id, leader))
                .thenComparing(this::leaderCount))
        .toList();
  }

  /** Returns how many partitions with switches a replica leads. */
  private long leaderCount(ReplicaId replica) {
    return view.assignments().values().stream()
        .distinct()
        .filter(id -> cluster.partition(id).leadership().isLedBy(replica))
        .count();
  }
}
