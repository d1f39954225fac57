package io.vantage.testbed.experiment.run;

import io.vantage.testbed.experiment.plan.Experiment;
import io.vantage.testbed.experiment.plan.Injection;
import io.vantage.testbed.experiment.plan.RecordedDelays;
import io.vantage.testbed.topology.Sites;
import io.vantage.testbed.topology.TopologySpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Applies injections to a testbed, and remembers which are in force. Not thread-safe. */
final class Disturbances {
  private final Experiment experiment;
  private final Testbed testbed;
  private final List<Injection> active = new ArrayList<>();
  private final Set<TopologySpec.SwitchLink> linksDown = new HashSet<>();
  private Sites sites;
  private double replayedSeconds = RecordedDelays.BEFORE_START;

  Disturbances(Experiment experiment, Testbed testbed) {
    this.experiment = experiment;
    this.testbed = testbed;
    this.sites = experiment.sites();
  }

  void inject(Injection injection) {
    active.removeIf(before -> before.isReplacedBy(injection));
    if (injection.disturbs()) {
      active.add(injection);
    }
    int target = injection.target();
    switch (injection.kind()) {
      case DELAY -> testbed.wan().delay(target, injection.value());
      case CPU, CPU_LIMIT ->
          testbed.setCpu(
              target,
              inForce(Injection.Kind.CPU).getOrDefault(target, 0.0),
              inForce(Injection.Kind.CPU_LIMIT).getOrDefault(target, 1.0));
      case LOSS -> testbed.wan().lose(target, injection.value());
      case SLOW_DISK ->
          testbed.setFlushTime(target, Duration.ofNanos((long) (1e6 * injection.value())));
      case ISOLATION -> {
        Set<Integer> isolated = inForce(Injection.Kind.ISOLATION).keySet();
        IntStream.range(0, experiment.replicas())
            .filter(other -> other != target)
            .forEach(other ->
                testbed.wan().cut(target, other, injection.disturbs() || isolated.contains(other)));
      }
      case HOT_SPOT -> {} // The schedule's requests reflect it already.
      case REPLICA_FAILURE -> testbed.setRunning(target, !injection.disturbs());
      case SWITCH_FAILURE -> {
        testbed.setConnected(target, !injection.disturbs());
        updateLinks();
      }
      case LINK_FAILURE -> {
        sites = experiment.sites().withoutLinks(inForce(Injection.Kind.LINK_FAILURE).keySet());
        replay(replayedSeconds);
        updateLinks();
      }
    }
  }

  /** Applies the recorded delays of a time. All other delays follow from the links that work. */
  void replay(double seconds) {
    replayedSeconds = seconds;
    testbed
        .wan()
        .reroute(experiment.recordedDelays().delaysTo(sites, experiment.replicaSites(), seconds));
  }

  /** Returns the values of the injections of one kind that are in force, by their target. */
  private Map<Integer, Double> inForce(Injection.Kind kind) {
    return active.stream()
        .filter(each -> each.kind() == kind)
        .collect(Collectors.toMap(Injection::target, Injection::value));
  }

  private void updateLinks() {
    List<TopologySpec.SwitchLink> links = experiment.sites().topology().links();
    for (int number = 0; number < links.size(); number++) {
      TopologySpec.SwitchLink link = links.get(number);
      boolean down =
          inForce(Injection.Kind.LINK_FAILURE).containsKey(number)
              || inForce(Injection.Kind.SWITCH_FAILURE).keySet().stream()
                  .anyMatch(site -> link.joins(experiment.sites().dpid(site)));
      if (down ? linksDown.add(link) : linksDown.remove(link)) {
        testbed.setLinkState(link, !down);
      }
    }
  }
}
