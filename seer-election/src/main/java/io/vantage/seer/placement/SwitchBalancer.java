package io.vantage.seer.placement;

import io.vantage.cluster.PartitionId;
import io.vantage.model.DatapathId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntToDoubleFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Chooses a switch to move to another partition, if moving leaders is not enough. That is the case
 * if one partition overloads any replica, or if its switches are so far apart that no leader is
 * near to all of them.
 *
 * <p>A switch moves only if another partition has been clearly better for it for some time. So
 * leaders always move first, and a short disturbance moves no switch. A leader without spare CPU
 * time gets no switches, so nothing moves on a saturated machine.
 */
final class SwitchBalancer {
  private static final double PERIOD_MILLIS = 500;

  /** Switches with fewer packet-ins a second stay where they are. */
  private static final double MIN_RATE = 0.2;

  /** A move must save this much per request. */
  private static final double MIN_GAIN_MILLIS = 3;

  /** How long a gain must have lasted. */
  private static final double LASTING_MILLIS = 20_000;

  /** The same, if the leader needs nearly all of its CPU time itself. */
  private static final double LASTING_IF_OVERLOADED_MILLIS = 2_000;

  private record Option(
      DatapathId dpid,
      PartitionId to,
      int leader,
      CpuModel.Work work,
      double currentMillis,
      double gainMillis) {}

  private final ClusterMetrics metrics;
  private final CpuModel cpu;
  private Map<DatapathId, Double> gainsSince = Map.of();
  private double chosenAt = Double.NEGATIVE_INFINITY;

  SwitchBalancer(ClusterMetrics metrics, CpuModel cpu) {
    this.metrics = metrics;
    this.cpu = cpu;
  }

  /**
   * Returns the move that saves the most time, if one is due. Call it after each round of
   * decisions.
   */
  Optional<Reassignment> choose(
      Situation situation, Map<PartitionId, Demand> demands, Predicate<DatapathId> mayMove) {
    double now = situation.nowMillis();
    if (now - chosenAt < PERIOD_MILLIS) {
      return Optional.empty();
    }
    chosenAt = now;
    List<Option> options = new ArrayList<>();
    situation
        .partitions()
        .forEach((id, partition) -> {
          if (mayLoseSwitches(id, situation)) {
            partition.switches().stream()
                .filter(dpid -> metrics.packetInRate(dpid) >= MIN_RATE && mayMove.test(dpid))
                .forEach(dpid ->
                    bestOption(dpid, id, demands.get(id), situation).ifPresent(options::add));
          }
        });
    gainsSince =
        options.stream()
            .collect(
                Collectors.toMap(Option::dpid, each -> gainsSince.getOrDefault(each.dpid, now)));
    Optional<Option> best =
        options.stream()
            .filter(each ->
                now - gainsSince.get(each.dpid)
                    >= (cpu.isOverloaded(each.work.leader())
                        ? LASTING_IF_OVERLOADED_MILLIS
                        : LASTING_MILLIS))
            .max(Comparator.comparingDouble(each -> each.gainMillis * each.work.perSecond()));
    best.ifPresent(move -> cpu.moving(move.dpid, move.work, move.leader));
    return best.map(move ->
        new Reassignment(
            move.dpid,
            move.to,
            "its leader saves %.1f ms of %.1f ms per request"
                .formatted(move.gainMillis, move.currentMillis)));
  }

  /**
   * A partition that shares its leader with another one keeps its switches, unless that leader is
   * overloaded. It has usually just left a disturbed replica, and needs its switches to find the
   * way back.
   */
  private boolean mayLoseSwitches(PartitionId id, Situation situation) {
    Situation.Partition partition = situation.partitions().get(id);
    return partition.switches().size() > 1
        && !partition.targets().isEmpty()
        && cpu.workOf(id)
            .filter(work ->
                cpu.isOverloaded(work.leader())
                    || Collections.frequency(
                            situation.leaders().values(), partition.leader().orElseThrow())
                        == 1)
            .isPresent();
  }

  private Optional<Option> bestOption(
      DatapathId dpid, PartitionId from, Demand demand, Situation situation) {
    CpuModel.Work all = cpu.workOf(from).orElseThrow();
    CpuModel.Work part = all.part(metrics.packetInRate(dpid));
    IntToDoubleFunction responseMillis =
        leader ->
            metrics.rtt(leader, dpid)
                + demand.commits() * metrics.majorityRtt(leader)
                + cpu.waitMillis(all, part, leader);
    double current = responseMillis.applyAsDouble(all.leader());
    return situation.leaders().entrySet().stream()
        .filter(each -> situation.partitions().get(from).targets().contains(each.getValue()))
        .map(each -> {
          int leader = metrics.indexOf(each.getValue());
          return new Option(
              dpid,
              each.getKey(),
              leader,
              part,
              current,
              current - responseMillis.applyAsDouble(leader));
        })
        .filter(each -> each.gainMillis > MIN_GAIN_MILLIS) // false for NaN
        .filter(each -> !metrics.load(each.leader).isStarved())
        .max(Comparator.comparingDouble(Option::gainMillis));
  }
}
