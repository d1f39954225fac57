package io.vantage.server.rest;

import io.javalin.http.Context;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.PartitionLog;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import io.vantage.model.FlowEntry;
import io.vantage.model.FlowState;
import io.vantage.model.SwitchInfo;
import io.vantage.network.NetworkView;
import io.vantage.runtime.AppStatistics;
import io.vantage.seer.elector.SeerStatus;
import io.vantage.seer.placement.TrackRecord;
import io.vantage.server.openapi.Description;
import io.vantage.server.openapi.Route;
import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/** Metrics of this replica in the Prometheus text format (0.0.4), all read anew at each request. */
@Description("Metrics for Prometheus.")
record MetricsResource(ApiContext backend) {
  private static final Duration PATIENCE = Duration.ofSeconds(1);

  @Route(value = "GET /metrics", answers = "text/plain", replicated = false)
  @Description("Returns the metrics of this replica for Prometheus")
  void getMetrics(Context context) {
    PrometheusMeterRegistry all = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    new JvmMemoryMetrics().bindTo(all);
    new JvmThreadMetrics().bindTo(all);
    new ProcessorMetrics().bindTo(all);
    new UptimeMetrics().bindTo(all);
    cluster(all);
    network(all);
    apps(all);
    seer(all);
    context.contentType("text/plain; version=0.0.4; charset=utf-8").result(all.scrape());
  }

  private void cluster(MeterRegistry all) {
    ReplicaId local = backend.cluster().local();
    Map<PartitionId, PartitionLog> logs = backend.cluster().partitions();
    new Metric(all, "ready", "1 if this replica is ready, else 0.")
        .is(backend.health().get().ready() ? 1 : 0);
    new Metric(all, "leads", "1 if this replica leads the partition, else 0.")
        .each("partition", logs, log -> log.leadership().isLedBy(local) ? 1 : 0);
    new Metric(all, "term", "Raft term of the partition; increases with every election.")
        .each("partition", logs, log -> log.leadership().term());
    new Metric(all, "applied_index", "Index of the latest commit that this replica has applied.")
        .each("partition", logs, PartitionLog::appliedIndex);
  }

  private void network(MeterRegistry all) {
    NetworkView view = backend.view();
    var topology = view.topology();
    Map<FlowState, Long> flows = new EnumMap<>(FlowState.class);
    EnumSet.allOf(FlowState.class).forEach(state -> flows.put(state, 0L));
    for (DatapathId dpid : topology.switches().keySet()) {
      List<FlowEntry> others = view.flows(dpid, entry -> entry.state() != FlowState.ADDED);
      others.forEach(entry -> flows.merge(entry.state(), 1L, Long::sum));
      flows.merge(FlowState.ADDED, Math.max(0L, view.flowCount(dpid) - others.size()), Long::sum);
    }
    new Metric(all, "switches", "Known switches.").is(topology.switches().size());
    new Metric(all, "switches_connected", "Known switches that are connected to a master.")
        .is(topology.switches().values().stream().filter(SwitchInfo::connected).count());
    new Metric(all, "links", "Links between switches, counting each direction.")
        .is(topology.links().size());
    new Metric(all, "hosts", "Known hosts.").is(topology.hosts().size());
    new Metric(all, "flows", "Flow rules by their state on the switches.")
        .each("state", flows, Long::longValue);
  }

  private void apps(MeterRegistry all) {
    Map<String, AppStatistics> apps = backend.apps().statistics();
    new Metric(all, "app_packets_total", "Packets passed to an app on this replica.")
        .each("app", apps, AppStatistics::packets);
    new Metric(all, "app_late_total", "Calls of an app that exceeded its time budget.")
        .each("app", apps, AppStatistics::late);
    new Metric(all, "app_failures_total", "Exceptions thrown by an app.")
        .each("app", apps, AppStatistics::failures);
  }

  /** Metrics of the whole cluster, the same on every replica: do not sum them. */
  private void seer(MeterRegistry all) {
    try {
      SeerStatus status = ApiContext.await(backend.seer().status(), PATIENCE, "no answer");
      status.trackRecord().ifPresent(record -> seer(all, record));
    } catch (Problem e) {
      // the other metrics still matter
    }
  }

  private static void seer(MeterRegistry all, TrackRecord record) {
    new Metric(all, "seer_moves_total", "Leadership moves by SEER in the whole cluster.")
        .is(record.moves());
    new Metric(
            all, "seer_response_milliseconds", "Total response time if SEER had moved no leader.")
        .is(Math.round(record.stayedMillis()));
    String saved = "Part of seer_response_milliseconds saved by moving leaders.";
    new Metric(all, "seer_saved_milliseconds", saved).is(Math.round(record.savedMillis()));
  }

  /** A counter if its name ends in {@code _total}, else a gauge. */
  private record Metric(MeterRegistry all, String name, String help) {
    void is(long value, String... labels) {
      if (name.endsWith("_total")) {
        Counter.builder("vantage_" + name)
            .description(help)
            .tags(labels)
            .register(all)
            .increment(value);
      } else {
        Gauge.builder("vantage_" + name, () -> value).description(help).tags(labels).register(all);
      }
    }

    /** Adds a sample for each key. */
    <T> void each(String label, Map<?, T> items, ToLongFunction<T> value) {
      items.forEach((key, item) -> is(value.applyAsLong(item), label, key.toString()));
    }
  }
}
