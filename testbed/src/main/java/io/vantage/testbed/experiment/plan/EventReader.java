package io.vantage.testbed.experiment.plan;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.SetMultimap;
import io.vantage.testbed.experiment.plan.Injection.Kind;
import io.vantage.testbed.topology.Sites;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Reads the list {@code events} of an experiment file, for one network and number of replicas. */
record EventReader(Sites sites, int replicas, double seconds) {
  private static final List<String> OF_REPLICA =
      List.of("delay", "loss", "cpu", "cpu-limit", "disk", "isolated");
  private static final List<String> ACTIONS =
      ImmutableList.<String>builder().addAll(OF_REPLICA).add("hot-spot", "fail", "restore").build();
  private static final double MAX_DELAY_SECONDS = 10;

  /** Returns the events in chronological order. */
  List<Injection> read(FileValue events) {
    List<Map.Entry<FileValue, Injection>> sorted =
        events.list().stream()
            .map(event -> Map.entry(event, event(event)))
            .sorted(Comparator.comparingDouble(each -> each.getValue().seconds()))
            .toList();
    SetMultimap<Kind, Integer> failed = HashMultimap.create();
    for (Map.Entry<FileValue, Injection> each : sorted) {
      Injection event = each.getValue();
      if (EnumSet.of(Kind.REPLICA_FAILURE, Kind.SWITCH_FAILURE, Kind.LINK_FAILURE)
          .contains(event.kind())) {
        boolean changes =
            event.disturbs()
                ? failed.put(event.kind(), event.target())
                : failed.remove(event.kind(), event.target());
        each.getKey()
            .check(
                changes,
                event.disturbs()
                    ? "must not fail something that has failed already"
                    : "must not restore something that has not failed");
        if (event.kind() == Kind.LINK_FAILURE) {
          var _ = each.getKey().locate(() -> sites.withoutLinks(failed.get(Kind.LINK_FAILURE)));
        }
      }
    }
    return sorted.stream().map(Map.Entry::getValue).toList();
  }

  private Injection event(FileValue event) {
    Map<String, FileValue> fields =
        event.fields(ImmutableList.<String>builder().add("at", "replica").addAll(ACTIONS).build());
    List<String> actions = ACTIONS.stream().filter(fields::containsKey).toList();
    event.check(
        fields.containsKey("at") && actions.size() == 1,
        "need 'at' and exactly one of " + String.join(", ", ACTIONS));
    String action = actions.get(0);
    FileValue value = fields.get(action);
    event.check(
        fields.containsKey("replica") == OF_REPLICA.contains(action),
        "need 'replica' for %s, and for nothing else".formatted(String.join(", ", OF_REPLICA)));
    double at = fields.get("at").seconds(0, seconds);
    return switch (action) {
      case "delay" ->
          new Injection(
              at,
              Kind.DELAY,
              replica(fields.get("replica")),
              1_000 * value.seconds(0, MAX_DELAY_SECONDS));
      case "cpu" -> new Injection(at, Kind.CPU, replica(fields.get("replica")), value.share(0, 99));
      case "cpu-limit" ->
          new Injection(at, Kind.CPU_LIMIT, replica(fields.get("replica")), value.share(1, 100));
      case "loss" ->
          new Injection(at, Kind.LOSS, replica(fields.get("replica")), value.share(0, 50));
      case "disk" ->
          new Injection(
              at, Kind.SLOW_DISK, replica(fields.get("replica")), 1_000 * value.seconds(0, 1));
      case "isolated" ->
          new Injection(
              at,
              Kind.ISOLATION,
              replica(fields.get("replica")),
              value.oneOf(List.of(true, false)) ? 1 : 0);
      case "hot-spot" -> new Injection(at, Kind.HOT_SPOT, site(value), Scenario.HOT_SHARE);
      default -> failure(at, value, action.equals("fail") ? 1 : 0);
    };
  }

  private Injection failure(double at, FileValue target, double value) {
    if (target.isList()) {
      target.check(target.list().size() == 2, "must name the two sites of a link");
      int link =
          target.locate(
              () -> sites.linkBetween(site(target.list().get(0)), site(target.list().get(1))));
      return new Injection(at, Kind.LINK_FAILURE, link, value);
    }
    return target.text().matches("r\\d+")
        ? new Injection(at, Kind.REPLICA_FAILURE, replica(target), value)
        : new Injection(at, Kind.SWITCH_FAILURE, site(target), value);
  }

  /** Returns the number of a replica, which is 0 for {@code r1}. */
  int replica(FileValue name) {
    List<String> names =
        IntStream.rangeClosed(1, replicas).mapToObj(number -> "r" + number).toList();
    return names.indexOf(name.oneOf(names));
  }

  private int site(FileValue name) {
    return name.locate(() -> sites.named(name.text()));
  }
}
