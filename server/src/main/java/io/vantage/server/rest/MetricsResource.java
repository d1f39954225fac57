package io.vantage.server.rest;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Lists;
import com.google.common.collect.Multiset;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.registry.Collector;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.PartitionLog;
import io.vantage.cluster.ReplicaId;
import io.vantage.concurrent.DelayHistogram;
import io.vantage.model.DatapathId;
import io.vantage.model.SwitchInfo;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowState;
import io.vantage.network.NetworkView;
import io.vantage.network.RuleIndex;
import io.vantage.runtime.apps.AppStatistics;
import io.vantage.seer.elector.SeerStatus;
import io.vantage.seer.placement.TrackRecord;
import io.vantage.server.admin.Administration;
import io.vantage.server.admin.Await;
import io.vantage.server.admin.Delays;
import io.vantage.server.admin.ReplicatedState;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.cluster.MetricsApi;
import io.vantage.server.api.network.AlarmApi;
import io.vantage.server.api.schema.RawResponse;
import io.vantage.server.api.schema.Types;
import io.vantage.server.security.Identity;
import java.time.Duration;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToDoubleFunction;

/**
 * Serves the metrics of this replica in the Prometheus text format (0.0.4). All values are read
 * again for each request.
 */
record MetricsResource(
    Administration admin, Delays delays, DelayHistogram packetInDelays, Identity identity)
    implements MetricsApi {
  private static final Duration SEER_TIMEOUT = Duration.ofSeconds(1);

  @Override
  public RawResponse getMetrics() {
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    // These names break the conventions of Prometheus.
    registry
        .config()
        .meterFilter(
            MeterFilter.deny(
                id -> Set.of("system.cpu.count", "process.cpu.time").contains(id.getName())));
    new JvmMemoryMetrics().bindTo(registry);
    new JvmThreadMetrics().bindTo(registry);
    new ProcessorMetrics().bindTo(registry);
    new UptimeMetrics().bindTo(registry);
    addCluster(registry);
    addNetwork(registry);
    addApps(registry);
    addSeer(registry);
    addAlarms(registry);
    addDelays(registry);
    return new RawResponse(
        "text/plain; version=0.0.4; charset=utf-8", registry.scrape().getBytes(UTF_8));
  }

  private void addAlarms(MeterRegistry registry) {
    Multiset<AlarmApi.AlarmKind> kinds =
        HashMultiset.create(
            Lists.transform(admin.alarms.list(Optional.empty()), AlarmApi.AlarmResponse::kind));
    Metric active = new Metric(registry, "alarms", "Active alarms, as this replica sees them.");
    EnumSet.allOf(AlarmApi.AlarmKind.class)
        .forEach(kind -> active.set(kinds.count(kind), "kind", Types.jsonName(kind)));
    new Metric(
            registry,
            "certificate_expiry_timestamp_seconds",
            "When the certificate of this replica expires, in Unix time.")
        .set(identity.keys().chain().get(0).getNotAfter().toInstant().getEpochSecond());
  }

  private void addDelays(PrometheusMeterRegistry registry) {
    addHistogram(
        registry,
        "commit",
        "Time from this replica's request for a change until its commit.",
        delays.commits);
    addHistogram(
        registry,
        "packet_in",
        "Time that this replica and its built-in apps need for a packet-in.",
        packetInDelays);
    addHistogram(
        registry,
        "flow_installation",
        "Time from the commit of a rule until its switch's confirmation is committed, for a sample of the rules.",
        delays.installations);
  }

  private static void addHistogram(
      PrometheusMeterRegistry registry, String name, String help, DelayHistogram delays) {
    HistogramSnapshot snapshot =
        HistogramSnapshot.builder()
            .name("vantage_" + name + "_duration_seconds")
            .help(help)
            .dataPoint(
                HistogramSnapshot.HistogramDataPointSnapshot.builder()
                    .classicHistogramBuckets(
                        ClassicHistogramBuckets.of(DelayHistogram.BOUNDS, delays.counts()))
                    .sum(delays.totalSeconds())
                    .build())
            .build();
    Collector collector = () -> snapshot;
    registry.getPrometheusRegistry().register(collector);
  }

  private void addCluster(MeterRegistry registry) {
    ReplicatedState state = admin.state;
    ReplicaId local = state.cluster().local();
    Map<PartitionId, PartitionLog> logs = state.cluster().partitions();
    new Metric(registry, "ready", "1 if this replica is ready, else 0.")
        .set(admin.health.local().ready() ? 1 : 0);
    new Metric(registry, "leads", "1 if this replica leads the partition, else 0.")
        .each("partition", logs, log -> log.leadership().isLedBy(local) ? 1 : 0);
    new Metric(registry, "term", "Raft term of the partition. It increases with every election.")
        .each("partition", logs, log -> log.leadership().term());
    new Metric(
            registry, "applied_index", "Index of the latest commit that this replica has applied.")
        .each("partition", logs, PartitionLog::appliedIndex);
  }

  private void addNetwork(MeterRegistry registry) {
    NetworkView view = admin.state.view();
    var topology = view.topology();
    Map<FlowState, Long> flows = new EnumMap<>(FlowState.class);
    EnumSet.allOf(FlowState.class).forEach(each -> flows.put(each, 0L));
    for (DatapathId dpid : topology.switches().keySet()) {
      RuleIndex rules = view.rules(dpid);
      Collection<FlowEntry> notAdded = rules.notAdded();
      notAdded.forEach(entry -> flows.merge(entry.state(), 1L, Long::sum));
      flows.merge(FlowState.ADDED, (long) rules.size() - notAdded.size(), Long::sum);
    }
    new Metric(registry, "switches", "Known switches.").set(topology.switches().size());
    new Metric(registry, "switches_connected", "Known switches that are connected to a master.")
        .set(topology.switches().values().stream().filter(SwitchInfo::connected).count());
    new Metric(registry, "links", "Links between switches, counting each direction.")
        .set(topology.links().size());
    new Metric(registry, "hosts", "Known hosts.").set(topology.hosts().size());
    new Metric(registry, "flows", "Flow rules by their state on the switches.")
        .each("state", flows, Long::doubleValue);
  }

  private void addApps(MeterRegistry registry) {
    Map<String, AppStatistics> statistics = admin.apps.statistics();
    new Metric(registry, "app_packets_total", "Packets passed to an app on this replica.")
        .each("app", statistics, AppStatistics::packets);
    new Metric(registry, "app_late_total", "Calls of an app that exceeded its time limit.")
        .each("app", statistics, AppStatistics::late);
    new Metric(registry, "app_failures_total", "Exceptions thrown by an app.")
        .each("app", statistics, AppStatistics::failures);
  }

  /**
   * Adds SEER's metrics. They describe the whole cluster and are the same on every replica, so they
   * must not be summed.
   */
  private void addSeer(MeterRegistry registry) {
    try {
      SeerStatus status = Await.result(admin.seer.ownStatus(), SEER_TIMEOUT, "no answer");
      status.trackRecord().ifPresent(record -> addSeer(registry, record));
    } catch (ApiException e) {
      // SEER did not respond. Serve the other metrics anyway.
    }
  }

  private static void addSeer(MeterRegistry registry, TrackRecord record) {
    new Metric(
            registry,
            "seer_moves_total",
            "Number of leader transfers that SEER has made in the whole cluster.")
        .set(record.moves());
    new Metric(
            registry,
            "seer_baseline_response_seconds",
            "Estimated sum of the response times of all requests if SEER had never moved a leader.")
        .set(record.baselineMillis() / 1000);
    String saved =
        "Estimated response time that SEER has saved, compared with"
            + " seer_baseline_response_seconds.";
    new Metric(registry, "seer_saved_seconds", saved).set(record.savedMillis() / 1000);
  }

  /** A metric. It is a counter if its name ends in {@code _total}, and a gauge otherwise. */
  private record Metric(MeterRegistry registry, String name, String help) {
    void set(double value, String... labels) {
      if (name.endsWith("_total")) {
        Counter.builder("vantage_" + name)
            .description(help)
            .tags(labels)
            .register(registry)
            .increment(value);
      } else {
        Gauge.builder("vantage_" + name, () -> value)
            .description(help)
            .tags(labels)
            .register(registry);
      }
    }

    /** Adds a sample for each key. */
    <T> void each(String label, Map<?, T> items, ToDoubleFunction<T> value) {
      items.forEach((key, item) -> set(value.applyAsDouble(item), label, key.toString()));
    }
  }
}
