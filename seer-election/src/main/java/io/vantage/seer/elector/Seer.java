package io.vantage.seer.elector;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.vantage.cluster.Cluster;
import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.PartitionLog;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.Rpc;
import io.vantage.concurrent.Async;
import io.vantage.model.DatapathId;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkView;
import io.vantage.network.maintenance.Drain;
import io.vantage.seer.elector.SeerStatus.Counters;
import io.vantage.seer.measurement.Agent;
import io.vantage.seer.measurement.RequestCounters;
import io.vantage.seer.measurement.SicknessDetector;
import io.vantage.seer.measurement.Telemetry;
import io.vantage.seer.measurement.TelemetryInbox;
import io.vantage.seer.measurement.TelemetryInbox.TelemetryMessage;
import io.vantage.seer.placement.Decision;
import io.vantage.seer.placement.Explanation;
import io.vantage.seer.placement.Load;
import io.vantage.seer.placement.Placement;
import io.vantage.seer.placement.Situation;
import io.vantage.seer.placement.Strategy;
import io.vantage.seer.placement.VantageStrategy;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs SEER on one replica. It measures with an {@link Agent}, shares the measurements, and decides
 * which replica leads each partition.
 *
 * <p>Only one replica decides, which is called the elector. It is the leader of the system
 * partition, once that leader has caught up with the log. The elector's transfer requests carry its
 * Raft term, so that the requests of a former elector are refused. SEER moves the leader of the
 * system partition only if it is sick (see {@link TakeoverDecider}).
 *
 * <p>Only the elector receives the telemetry of the others, unless the strategy {@linkplain
 * Strategy#learns learns} from a long history. It decides when new telemetry has arrived, so it has
 * no fast timer of its own.
 *
 * <p>Failures inside SEER are caught, counted and logged, because the partitions work without it.
 * The class is thread-safe and never blocks. All decisions are made on its own thread.
 */
public final class Seer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Seer.class);

  /**
   * A new elector waits this long before it decides, so that it has telemetry from all replicas.
   */
  private static final double WARM_UP_MILLIS = 1_000;

  /** The history gets a sample this often. The same timer makes up for any missed event. */
  private static final long SAMPLE_MILLIS = 2_000;

  /**
   * Takes the measurements. It is public, so that callers can report the round-trip times between
   * this replica and its switches.
   */
  public final Agent agent;

  /** The strategy that takes its moves from another process. */
  public final RemoteStrategy remote;

  private final Cluster cluster;
  private final NetworkView view;
  private final SeerSettings settings;
  private final Function<String, Strategy> strategies;
  private final SwitchMover switchMover;
  private final TransferRequestHandler transferHandler;
  private final TakeoverDecider takeovers;
  private final Failures failures = new Failures();
  private final ScheduledExecutorService thread;
  private final TelemetryInbox inbox;
  private final Placement placement;
  private final OutgoingTransfers outgoingTransfers;
  private final ElectorStateSync electorStateSync;
  private final ManualTransfers manualTransfers = new ManualTransfers();
  private final ResponseTimeHistory history = new ResponseTimeHistory();
  private final AtomicBoolean willTick = new AtomicBoolean();

  private OptionalLong latestTerm = OptionalLong.empty();
  private double warmUpStartMillis;
  private String refusedStrategy = "";
  private List<ReplicaId> replicas = List.of();
  private volatile String strategy = SeerSettings.OFF;
  private volatile Agent.Audience audience = Agent.Audience.NOBODY;

  /**
   * Creates SEER. Nothing happens until {@link #start} is called.
   *
   * @param traffic the request counters of this replica
   * @param strategies creates a strategy by name, or throws {@link IllegalArgumentException}
   */
  public Seer(
      Cluster cluster,
      NetworkView view,
      RequestCounters traffic,
      Load.Probe load,
      SeerSettings settings,
      Function<String, Strategy> strategies,
      SwitchMover switchMover) {
    this.switchMover = switchMover;
    this.cluster = cluster;
    this.view = view;
    this.settings = settings;
    this.remote = new RemoteStrategy(settings.limits().staleMillis());
    this.strategies =
        name ->
            name.equals(RemoteStrategy.NAME)
                ? remote.restart(cluster.ids())
                : strategies.apply(name);
    this.transferHandler = new TransferRequestHandler(cluster);
    SicknessDetector detector = new SicknessDetector();
    this.takeovers = new TakeoverDecider(cluster, view, detector);
    this.inbox = new TelemetryInbox(Set.copyOf(cluster.ids()), cluster.partitions().keySet());
    this.thread = Async.thread("seer-elector-" + cluster.local());
    this.placement = new Placement(situation -> List.of(), settings.limits());
    this.outgoingTransfers =
        new OutgoingTransfers(
            cluster,
            transferHandler,
            settings,
            placement,
            task -> execute("completing a transfer", task));
    this.electorStateSync = new ElectorStateSync(cluster, placement, history);
    this.agent = new Agent(cluster, traffic, load, detector, () -> audience);
  }

  /** Starts to measure and, as elector, to decide. Must be called only once. */
  public void start() {
    Agent.TELEMETRY.serve(cluster.messaging(), this::received);
    Agent.VITALS.serve(
        cluster.messaging(),
        (from, vitals) -> {
          takeovers.received(from, vitals, this::allowsTakeover);
          return Rpc.acknowledge();
        });
    TransferRequestHandler.TRANSFER.serve(cluster.messaging(), transferHandler::handle);
    ElectorStateSync.SYNC.serve(
        cluster.messaging(), (from, state) -> electorStateSync.received(state));
    cluster.onLeadership(
        leadership -> execute("recording a new leader", () -> leadershipChanged(leadership)));
    cluster.onLeadership(takeovers::leadershipChanged);
    switchMover.start();
    view.subscribe((partition, index, event) -> {
      if (event instanceof NetworkEvent.ConfigurationChanged changed
          && changed.key().startsWith("seer.")) {
        tickSoon();
      }
    });
    thread.scheduleWithFixedDelay(
        failures.guarded("taking a sample", this::sample), 0, SAMPLE_MILLIS, TimeUnit.MILLISECONDS);
    agent.start(settings.period(), task -> failures.guarded("measuring", task));
  }

  private void leadershipChanged(Leadership leadership) {
    // The elector requests all of SEER's transfers itself, and there are none while SEER is off.
    boolean knowsAllTransfers = isOff() || electorTerm().isPresent();
    outgoingTransfers.leadershipChanged(
        leadership,
        knowsAllTransfers,
        allowsTakeover(leadership.partition()) ? takeovers.sick() : Set.of());
    tickSoon();
  }

  private boolean isOff() {
    return strategy.equals(SeerSettings.OFF);
  }

  /**
   * Returns whether the strategy ever transfers leaders. The strategies "off" and "native" do not.
   */
  public boolean movesLeaders() {
    return !isOff() && !strategy.equals("native");
  }

  /**
   * Every strategy needs a healthy elector. But other strategies than the default one must deal
   * with sick leaders themselves, so that an experiment shows what they achieve.
   */
  private boolean allowsTakeover(PartitionId partition) {
    return partition.isSystem() ? movesLeaders() : strategy.equals(VantageStrategy.NAME);
  }

  // ---- telemetry

  /** Queues a telemetry message from any replica, including this one. Thread-safe. */
  private CompletableFuture<Rpc.Empty> received(ReplicaId from, Telemetry telemetry) {
    boolean deciding = cluster.partition(PartitionId.SYSTEM).leadership().isLedBy(cluster.local());
    int unread = inbox.add(new TelemetryMessage(from, telemetry, nowMillis()), deciding);
    history.add(telemetry.reports());
    // Decide once for all replicas, at the pace of this one or of any that reports faster.
    if ((deciding || audience == Agent.Audience.ALL_REPLICAS)
        && (from.equals(cluster.local()) || unread > 1)) {
      tickSoon();
    }
    return Rpc.acknowledge();
  }

  /** Reads all new telemetry. Returns whether there was any. */
  private boolean readTelemetry() {
    List<TelemetryMessage> messages = inbox.take();
    for (TelemetryMessage message : messages) {
      try {
        Telemetry telemetry = message.telemetry();
        placement.observe(inbox.arrived(message.from(), telemetry, message.atMillis()));
        inbox
            .reports(telemetry, message.atMillis())
            .forEach(report -> placement.report(message.from(), report));
      } catch (RuntimeException e) {
        failures.caught("reading telemetry from " + message.from(), e);
      }
    }
    return !messages.isEmpty();
  }

  // ---- decisions

  /** Thread-safe. */
  private void tickSoon() {
    if (willTick.compareAndSet(false, true)) {
      execute(
          "deciding",
          () -> {
            willTick.set(false);
            tick();
          });
    }
  }

  private void sample() {
    refresh();
    history.endPeriod(nowMillis(), latestTerm.isPresent() ? explainUsedPartitions() : List.of());
  }

  /** Follows the configuration, and notices whether this replica is the elector. */
  private void refresh() {
    applyConfiguration();
    // Call isOperational() before view.configuration(). Only in this order does "true" prove that
    // the configuration read below has all manual transfers from before this replica started.
    boolean upToDate = cluster.isOperational();
    manualTransfers.readConfiguration(view.configuration(), upToDate, nowMillis(), Instant.now());
    OptionalLong term = electorTerm();
    if (!term.equals(latestTerm)) {
      latestTerm = term;
      warmUpStartMillis = nowMillis();
    }
  }

  private void tick() {
    refresh();
    OptionalLong term = latestTerm;
    boolean needsTelemetry = term.isPresent() || placement.learns();
    if (isOff() || !needsTelemetry || !readTelemetry()) {
      return;
    }
    if (term.isEmpty()) {
      placement.learnWithoutDeciding(situation());
      return;
    }
    if (isWarmingUp()) {
      return;
    }
    electorStateSync.adoptTrackRecord();
    for (Decision decision : placement.decide(situation())) {
      Placement.targetOf(decision)
          .ifPresent(to -> outgoingTransfers.request(term.getAsLong(), decision, to));
    }
    switchMover.moveNext(placement);
    electorStateSync.broadcast(term.getAsLong(), nowMillis());
  }

  private boolean isWarmingUp() {
    return nowMillis() - warmUpStartMillis < WARM_UP_MILLIS;
  }

  /**
   * Applies the strategy that is set in the cluster configuration, or else in this replica's
   * settings.
   */
  private void applyConfiguration() {
    String configured =
        view.configuration().getOrDefault(SeerSettings.STRATEGY_KEY, settings.strategy());
    if (!replicas.equals(cluster.ids())) {
      onReplicasChanged();
    }
    if (configured.equals(strategy) || configured.equals(refusedStrategy)) {
      return;
    }
    try {
      if (configured.equals(SeerSettings.OFF)) {
        // The preferred successors are the replicas that should take over a partition when its
        // leader fails or is drained. Clear them, because nothing updates them while SEER is off.
        electorStateSync.setPreferredSuccessors(Map.of());
        placement.reset();
        placement.use(situation -> List.of());
      } else {
        Strategy created = strategies.apply(configured);
        if (isOff()) {
          // No replica has sent telemetry while SEER was off. Wait for it, because a replica that
          // has not reported would count as dead.
          warmUpStartMillis = nowMillis();
        }
        placement.use(created);
      }
      refusedStrategy = "";
      strategy = configured;
      audience =
          isOff()
              ? Agent.Audience.NOBODY
              : placement.learns() ? Agent.Audience.ALL_REPLICAS : Agent.Audience.ELECTOR;
      LOG.info("SEER: strategy {}", configured);
    } catch (IllegalArgumentException e) {
      refusedStrategy = configured;
      LOG.warn("SEER: {}. Strategy {} stays in use", e.getMessage(), strategy);
    }
  }

  /** Recreates the strategy, because each instance is built for a fixed set of replicas. */
  private void onReplicasChanged() {
    replicas = cluster.ids();
    inbox.setReplicas(Set.copyOf(replicas));
    takeovers.setReplicas(replicas);
    placement.retain(replicas);
    if (!isOff()) {
      placement.use(strategies.apply(strategy));
    }
  }

  /** Returns the current term if this replica is the elector. */
  private OptionalLong electorTerm() {
    PartitionLog system = cluster.partition(PartitionId.SYSTEM);
    Leadership leadership = system.leadership();
    boolean isElector = leadership.isLedBy(cluster.local()) && system.leadsIn(leadership.term());
    return isElector ? OptionalLong.of(leadership.term()) : OptionalLong.empty();
  }

  private Situation situation() {
    SetMultimap<PartitionId, DatapathId> switches = HashMultimap.create();
    view.assignments().forEach((dpid, partition) -> switches.put(partition, dpid));
    List<ReplicaId> mayLead = Drain.mayLead(cluster, view);
    SortedMap<PartitionId, Situation.Partition> partitions = new TreeMap<>();
    for (PartitionLog log : cluster.partitions().values()) {
      if (!log.id().isSystem()) {
        Leadership leadership = log.leadership();
        List<ReplicaId> targets =
            manualTransfers.isPinned(leadership, nowMillis()) ? List.of() : mayLead;
        partitions.put(
            log.id(),
            new Situation.Partition(leadership.leader(), switches.get(log.id()), targets));
      }
    }
    return new Situation(nowMillis(), mayLead, takeovers.sick(), partitions);
  }

  // ---- status

  private Collection<Explanation> explainUsedPartitions() {
    Map<PartitionId, Explanation> all = placement.explain(id -> List.of());
    all.keySet().retainAll(Set.copyOf(view.assignments().values()));
    return all.values();
  }

  /** Returns the response times of the last ten minutes, oldest first. */
  public List<ResponseTimeHistory.Sample> history() {
    return history.samples();
  }

  /**
   * Returns this replica's view of SEER. Only the elector has decisions, and the measurements of
   * others.
   */
  public CompletableFuture<SeerStatus> status() {
    try {
      return CompletableFuture.supplyAsync(this::describe, thread)
          .whenComplete((described, failure) -> {
            if (failure != null) {
              failures.caught("reading the status", failure.getCause());
            }
          });
    } catch (RejectedExecutionException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private SeerStatus describe() {
    // Do not wait for the next tick, because a user who has just set the strategy expects to see it
    // in the status.
    refresh();
    double now = nowMillis();
    OptionalLong term = latestTerm;
    if (term.isEmpty() && !isOff()) {
      // This replica is not the elector, so tick() may not have read the latest telemetry. The
      // elector must leave the telemetry to tick(), which decides only if there is new telemetry.
      readTelemetry();
    }
    electorStateSync.adoptTrackRecord();
    boolean deciding = !isOff() && term.isPresent();
    // The others may not have had the time to report to a new elector.
    List<ReplicaId> reporting =
        (deciding ? cluster.ids() : List.of(cluster.local()))
            .stream().filter(id -> !isWarmingUp() || !placement.isSilent(id, now)).toList();
    return new SeerStatus(
        cluster.local(),
        strategy,
        deciding,
        term.orElse(0),
        now,
        placement.observations().stream()
            .filter(each -> !isOff() && reporting.contains(each.replica()))
            .toList(),
        reporting.stream().filter(id -> placement.isSilent(id, now)).toList(),
        takeovers.sick(),
        deciding ? placement.explain(outgoingTransfers::latest) : new TreeMap<>(),
        Optional.of(placement.trackRecord(now)).filter(record -> !isOff() || record.moves() > 0),
        settings.vantageStrategy(),
        new Counters(
            transferHandler.refused(), inbox.lost(), failures.count(), failures.latestFailure()));
  }

  private void execute(String activity, Runnable task) {
    Async.tryExecute(thread, failures.guarded(activity, task));
  }

  static double nowMillis() {
    return System.nanoTime() / 1e6;
  }

  @Override
  public void close() {
    agent.close();
    thread.shutdownNow();
  }
}
