package io.vantage.server.rest;

import io.javalin.http.Context;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.PartitionLog;
import io.vantage.cluster.ReplicaId;
import io.vantage.dispatch.AppStatistics;
import io.vantage.model.DatapathId;
import io.vantage.model.Device;
import io.vantage.model.FlowState;
import io.vantage.network.NetworkView;
import io.vantage.seer.elector.SeerStatus;
import io.vantage.seer.placement.TrackRecord;
import io.vantage.server.openapi.Description;
import io.vantage.server.openapi.Route;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.function.ToLongFunction;

/** Metrics of this replica in the Prometheus text format (0.0.4). */
record MetricsResource(ApiContext backend) {
  private static final Duration PATIENCE = Duration.ofSeconds(1);

  @Route(value = "GET /metrics", answers = "text/plain", replicated = false)
  @Description("Returns the metrics of this replica for Prometheus")
  void getMetrics(Context context) {
    StringBuilder all = new StringBuilder();
    cluster(all);
    network(all);
    apps(all);
    seer(all);
    process(all);
    context.contentType("text/plain; version=0.0.4; charset=utf-8");
    context.result(all.toString());
  }

  private void cluster(StringBuilder all) {
    ReplicaId local = backend.cluster().local();
    Map<PartitionId, PartitionLog> logs = backend.cluster().partitions();
    metric(all, "ready", "1 if this replica is ready, else 0.")
        .is(backend.health().get().ready() ? 1 : 0);
    metric(all, "leads", "1 if this replica leads the partition, else 0.")
        .each("partition", logs, log -> log.leadership().isLedBy(local) ? 1 : 0);
    metric(all, "term", "Raft term of the partition; increases with every election.")
        .each("partition", logs, log -> log.leadership().term());
    metric(all, "applied_index", "Index of the latest commit that this replica has applied.")
        .each("partition", logs, PartitionLog::appliedIndex);
  }

  private void network(StringBuilder all) {
    NetworkView view = backend.view();
    var topology = view.topology();
    Map<FlowState, Long> flows = new EnumMap<>(FlowState.class);
    EnumSet.allOf(FlowState.class).forEach(state -> flows.put(state, 0L));
    for (DatapathId device : topology.devices().keySet()) {
      view.flows(device).forEach(entry -> flows.merge(entry.state(), 1L, Long::sum));
    }
    metric(all, "switches", "Known switches.").is(topology.devices().size());
    metric(all, "switches_connected", "Known switches that are connected to a master.")
        .is(topology.devices().values().stream().filter(Device::connected).count());
    metric(all, "links", "Links between switches, counting each direction.")
        .is(topology.links().size());
    metric(all, "hosts", "Known hosts.").is(topology.hosts().size());
    metric(all, "flows", "Flow rules by their state on the switches.")
        .each("state", flows, Long::longValue);
  }

  private void apps(StringBuilder all) {
    Map<String, AppStatistics> apps = backend.apps().statistics();
    metric(all, "app_packets_total", "Packets passed to an app on this replica.")
        .each("app", apps, AppStatistics::packets);
    metric(all, "app_late_total", "Calls of an app that exceeded its time budget.")
        .each("app", apps, AppStatistics::late);
    metric(all, "app_failures_total", "Exceptions thrown by an app.")
        .each("app", apps, AppStatistics::failures);
  }

  /** Metrics of the whole cluster, the same on every replica: do not sum them. */
  private void seer(StringBuilder all) {
    try {
      SeerStatus status = ApiContext.await(backend.seer().status(), PATIENCE, "no answer");
      status.trackRecord().ifPresent(record -> seer(all, record));
    } catch (Problem e) {
      // the other metrics still matter
    }
  }

  private static void seer(StringBuilder all, TrackRecord record) {
    metric(all, "seer_moves_total", "Leadership moves by SEER in the whole cluster.")
        .is(record.moves());
    metric(all, "seer_response_milliseconds", "Total response time if SEER had moved no leader.")
        .is(Math.round(record.stayedMillis()));
    String saved = "Part of seer_response_milliseconds saved by moving leaders.";
    metric(all, "seer_saved_milliseconds", saved).is(Math.round(record.savedMillis()));
  }

  private static void process(StringBuilder all) {
    var runtime = ManagementFactory.getRuntimeMXBean();
    var memory = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
    metric(all, "uptime_seconds", "Time since this replica started.")
        .is(runtime.getUptime() / 1000);
    metric(all, "heap_used_bytes", "Used heap, including garbage.").is(memory.getUsed());
    metric(all, "heap_max_bytes", "Maximum heap size.").is(memory.getMax());
  }

  /** Begins a metric: a counter if its name ends in {@code _total}, else a gauge. */
  private static Metric metric(StringBuilder all, String name, String help) {
    String kind = name.endsWith("_total") ? "counter" : "gauge";
    all.append("# HELP vantage_%1$s %2$s\n# TYPE vantage_%1$s %3$s\n".formatted(name, help, kind));
    return new Metric(all, "vantage_" + name);
  }

  /** A metric at the end of the text, with one sample per label value. */
  private record Metric(StringBuilder all, String name) {
    void is(long value) {
      all.append(name).append(' ').append(value).append('\n');
    }

    /** Adds a sample for each key; names of apps, partitions and states need no escaping. */
    <T> void each(String label, Map<?, T> items, ToLongFunction<T> value) {
      items.forEach(
          (key, item) ->
              new Metric(all, "%s{%s=\"%s\"}".formatted(name, label, key))
                  .is(value.applyAsLong(item)));
    }
  }
}
