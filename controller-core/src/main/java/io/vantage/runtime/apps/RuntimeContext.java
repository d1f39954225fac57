package io.vantage.runtime.apps;

import static com.google.common.base.Preconditions.checkState;

import com.google.common.collect.Lists;
import io.vantage.cluster.Cluster;
import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.PartitionLog;
import io.vantage.cluster.ReplicaId;
import io.vantage.concurrent.Async;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.counters.Counters;
import io.vantage.model.counters.EntryCounters;
import io.vantage.model.counters.FlowCounters;
import io.vantage.model.counters.FlowRemoved;
import io.vantage.model.counters.PortCounters;
import io.vantage.model.counters.TableCounters;
import io.vantage.model.layout.Stage;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.DesiredEntry;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.model.rule.Meter;
import io.vantage.network.Confirmations;
import io.vantage.network.Fence;
import io.vantage.network.Network;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkListener;
import io.vantage.network.NetworkView;
import io.vantage.network.PortAlarm;
import io.vantage.network.Receipt;
import io.vantage.network.StateMap;
import io.vantage.northbound.AppCounter;
import io.vantage.northbound.AppMap;
import io.vantage.northbound.AppRequest;
import io.vantage.northbound.DesiredRules;
import io.vantage.northbound.InternalContext;
import io.vantage.northbound.PacketHandler;
import io.vantage.northbound.PacketInterceptor;
import io.vantage.northbound.PacketKind;
import io.vantage.northbound.Refusal;
import io.vantage.northbound.Switch;
import io.vantage.path.FloodTree;
import io.vantage.path.LinkMetrics;
import io.vantage.path.Paths;
import io.vantage.runtime.delivery.Backlog;
import io.vantage.runtime.delivery.ForwardedPacket;
import io.vantage.runtime.delivery.LinkLoads;
import io.vantage.runtime.delivery.MasteredSwitches;
import io.vantage.runtime.delivery.PacketInterceptors;
import io.vantage.runtime.delivery.PacketRouter;
import io.vantage.runtime.delivery.SwitchHandle;
import io.vantage.runtime.flooding.Edges;
import io.vantage.runtime.hosts.HostLearning;
import io.vantage.runtime.hosts.HostProbes;
import io.vantage.southbound.SwitchChannel;
import java.net.InetAddress;
import java.time.Clock;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Implements the {@link InternalContext} of one app instance. Reads go to the local view, and
 * changes go to the cluster.
 */
public final class RuntimeContext implements InternalContext, AutoCloseable {
  final Registrations registrations;
  final AppCommits commits;
  final SwitchReports reports;
  final MapUpdates updates;
  final AppRuntime app;
  private final Cluster cluster;

  private final Edges edges;
  private final MasteredSwitches switches;
  private final PacketRouter router;
  private final PacketInterceptors interceptors;
  private final HostLearning hosts;
  private final HostProbes probes;
  private final AppSettingsReader settingsReader;
  private final Confirmations confirmations;
  private final ScheduledExecutorService timer;
  private final NetworkView view;
  private final LinkLoads loads;

  /** The settings of the app, if it has any. */
  volatile Optional<AppSettings<?>> settings = Optional.empty();

  public RuntimeContext(
      AppRuntime app,
      Cluster cluster,
      Network network,
      Edges edges,
      MasteredSwitches switches,
      PacketRouter router,
      PacketInterceptors interceptors,
      HostLearning hosts,
      HostProbes probes,
      AppSettingsReader settingsReader,
      Confirmations confirmations,
      LinkLoads loads,
      ScheduledExecutorService timer) {
    this.confirmations = confirmations;
    this.timer = timer;
    this.loads = loads;
    this.app = app;
    this.cluster = cluster;

    this.view = network.view();
    this.edges = edges;
    this.switches = switches;
    this.router = router;
    this.interceptors = interceptors;
    this.hosts = hosts;
    this.probes = probes;
    this.settingsReader = settingsReader;
    this.registrations = new Registrations();
    this.commits = new AppCommits(app, network);
    this.reports = new SwitchReports(app);
    this.updates = new MapUpdates(app.name, app.time);
  }

  /** Creates a context that differs from another only in the fence of its changes. */
  private RuntimeContext(RuntimeContext other, Fence fence) {
    this.confirmations = other.confirmations;
    this.timer = other.timer;
    this.loads = other.loads;
    this.app = other.app;
    this.cluster = other.cluster;
    this.view = other.view;
    this.edges = other.edges;
    this.switches = other.switches;
    this.router = other.router;
    this.interceptors = other.interceptors;
    this.hosts = other.hosts;
    this.probes = other.probes;
    this.settingsReader = other.settingsReader;
    this.registrations = other.registrations;
    this.commits = other.commits.fencedBy(fence);
    this.reports = other.reports;
    this.updates = other.updates;
  }

  @Override
  public InternalContext asLeader() {
    return new RuntimeContext(this, Fence.ofLeader(cluster.partition(PartitionId.SYSTEM)));
  }

  @Override
  public InternalContext asMasterOf(DatapathId dpid) {
    return new RuntimeContext(this, switches.masters.fenceOf(dpid));
  }

  @Override
  public void close() {
    registrations.close();
    reports.close();
    updates.close();
  }

  @Override
  public String name() {
    return app.name;
  }

  @Override
  public ReplicaId replica() {
    return cluster.local();
  }

  @Override
  public Clock clock() {
    return app.time.clock();
  }

  @Override
  public long nanoTime() {
    return app.time.nanoTime().getAsLong();
  }

  @Override
  public NetworkView network() {
    return app.isolated ? view.withSubscriber(this::subscribe) : view;
  }

  @Override
  public Paths paths() {
    return edges.paths();
  }

  @Override
  public void onPacketIn(PacketKind kind, PacketHandler handler) {
    registrations.handlers.get(kind).add(handler);
  }

  @Override
  public NetworkView.Subscription requestPackets(Match match, Predicate<DatapathId> onSwitches) {
    if (!app.isBuiltIn()) {
      var _ = commits.claimTable();
    }
    return registrations.track(
        app.apps.composer.requests.add(app, Stage.FORWARDING, match, onSwitches));
  }

  @Override
  public void requestUnmatchedPackets(Predicate<DatapathId> onSwitches) {
    registrations.track(
        app.apps.composer.requests.add(app, Stage.FLOOD, Match.of(MatchField.UNICAST), onSwitches));
  }

  @Override
  public void failClosed(Match match) {
    if (!app.isBuiltIn()) {
      PacketFilter filter = new PacketFilter(List.of(), match, /* failsClosed= */ true);
      registrations.closedFilters.add(filter);
      registrations.track(app.apps.composer.failClosed.add(app.name, filter));
    }
  }

  @Override
  public void requestCopies(Match match, Predicate<DatapathId> onSwitches) {
    registrations.track(app.apps.composer.requests.watch(match, onSwitches));
  }

  @Override
  public void onCopy(Consumer<PacketIn> listener) {
    registrations.track(app.apps.composer.watchers.add(app, listener));
  }

  @Override
  public void onMastered(Consumer<DatapathId> listener) {
    registrations.track(
        switches.onMastered(dpid ->
            app.thread.execute(() -> app.callSafely("an event", () -> listener.accept(dpid)))));
  }

  @Override
  public void onClusterLeader(Runnable listener) {
    registrations.track(
        switches.onClusterLeader(
            () -> app.thread.execute(() -> app.callSafely("an event", listener))));
  }

  @Override
  public void onFlowRemoved(Consumer<FlowRemoved> listener) {
    reports.removalListeners.add(listener);
  }

  @Override
  public void onError(Consumer<Refusal> listener) {
    if (reports.errorListeners.isEmpty()) {
      registrations.track(
          view.subscribe((partition, index, event) ->
              reports
                  .refusalIn(event)
                  .filter(refusal -> leads(refusal.dpid()))
                  .ifPresent(reports::refused)));
    }
    reports.errorListeners.add(listener);
  }

  @Override
  public void intercept(PacketInterceptor interceptor) {
    checkState(!app.isolated, "an installed app cannot intercept the packets of other apps");
    registrations.track(interceptors.add(interceptor));
  }

  @Override
  public void onEvent(NetworkListener listener) {
    subscribe(listener);
  }

  private NetworkView.Subscription subscribe(NetworkListener listener) {
    NetworkListener counted = new GuardedListener(app, listener);
    return registrations.track(
        app.isolated ? app.thread.subscribe(view, counted) : view.subscribe(counted));
  }

  @Override
  public <C extends Record> void configure(C defaults, Consumer<C> onChange) {
    AppSettings<C> registered = new AppSettings<>(app, view, settingsReader, defaults, onChange);
    app.context.settings = Optional.of(registered);
    registrations.track(view.subscribe(registered));
    registered.apply();
  }

  @Override
  public FloodTree floodTree() {
    return edges.floodTree();
  }

  @Override
  public boolean isSettled(ConnectPoint port) {
    return edges.discovery().isSettled(port);
  }

  @Override
  public void onSettled(Consumer<ConnectPoint> listener) {
    registrations.track(
        edges
            .discovery()
            .onSettled(port -> app.callSafely("an event", () -> listener.accept(port))));
  }

  @Override
  public boolean isEdge(ConnectPoint port) {
    return edges.isEdge(port);
  }

  @Override
  public boolean leads(DatapathId dpid) {
    return hasCaughtUp()
        && switches.masters.logOf(dpid).filter(PartitionLog::isUpToDateLeader).isPresent();
  }

  @Override
  public boolean leadsCluster() {
    return cluster.partition(PartitionId.SYSTEM).isUpToDateLeader() && mayAct();
  }

  @Override
  public List<Leadership> leaderships() {
    return cluster.partitions().values().stream()
        .filter(PartitionLog::isUpToDateLeader)
        .map(PartitionLog::leadership)
        .toList();
  }

  @Override
  public boolean isMasterOf(DatapathId dpid) {
    return switches.active(dpid).isPresent() && leads(dpid) && mayAct();
  }

  private boolean mayAct() {
    return hasCaughtUp()
        && app.context
            .settings
            .map(current -> current.readable && !current.isDeliveryPending.get())
            .orElse(true)
        && app.isEnabled();
  }

  @Override
  public void reportPendingWork(BooleanSupplier hasPendingWork) {
    registrations.workReports.add(hasPendingWork);
  }

  /** Asks the app on its thread. An app that does not answer in time counts as busy. */
  public CompletableFuture<Boolean> hasPendingWork(Duration timeout) {
    if (registrations.workReports.isEmpty()) {
      return CompletableFuture.completedFuture(false);
    }
    CompletableFuture<Boolean> answer = new CompletableFuture<>();
    schedule(
        Duration.ZERO,
        () ->
            answer.complete(
                registrations.workReports.stream().anyMatch(BooleanSupplier::getAsBoolean)));
    timer.schedule(() -> answer.complete(true), timeout.toNanos(), TimeUnit.NANOSECONDS);
    return answer;
  }

  @Override
  public boolean hasCaughtUp() {
    return cluster.isOperational();
  }

  @Override
  public Optional<Switch> switchOf(DatapathId dpid) {
    return switches.active(dpid).map(reports::viewOf);
  }

  @Override
  public CompletableFuture<Counters<PortCounters>> portCounters(DatapathId dpid) {
    return readCounters(dpid, SwitchChannel::portStatistics);
  }

  @Override
  public CompletableFuture<Counters<FlowCounters>> flowCounters(DatapathId dpid) {
    return readCounters(
        dpid,
        channel ->
            channel
                .flowStatistics()
                .thenApply(all -> all.stream().filter(FlowCounters::isFullyDecoded).toList()));
  }

  @Override
  public CompletableFuture<Counters<FlowCounters>> ownFlowCounters(DatapathId dpid) {
    return readCounters(
        dpid,
        channel ->
            app.table
                .number()
                .map(channel::flowStatistics)
                .orElse(CompletableFuture.completedFuture(List.of()))
                .thenApply(all ->
                    all.stream()
                        .filter(each -> each.isFullyDecoded() && !each.rule().isTableMiss())
                        .toList()));
  }

  @Override
  public CompletableFuture<Counters<TableCounters>> tableCounters(DatapathId dpid) {
    return readCounters(dpid, SwitchChannel::tableStatistics);
  }

  @Override
  public CompletableFuture<Counters<EntryCounters>> groupCounters(DatapathId dpid) {
    return readCounters(dpid, SwitchChannel::groupStatistics);
  }

  @Override
  public CompletableFuture<Counters<EntryCounters>> meterCounters(DatapathId dpid) {
    return readCounters(dpid, SwitchChannel::meterStatistics);
  }

  private <T> CompletableFuture<Counters<T>> readCounters(
      DatapathId dpid, Function<SwitchChannel, CompletableFuture<List<T>>> query) {
    Optional<SwitchHandle> sw = switches.active(dpid);
    if (sw.isEmpty()) {
      String reason = "switch " + dpid + " is not led by this replica";
      return app.forApp(CompletableFuture.failedFuture(new IllegalStateException(reason)));
    }
    return app.forApp(
        query.apply(sw.get().channel).thenApply(items -> new Counters<>(clock().instant(), items)));
  }

  @Override
  public CompletableFuture<Collection<Receipt>> addFlows(Collection<FlowRule> rules) {
    return commits.addFlows(rules);
  }

  @Override
  public FlowRule asStored(FlowRule rule) {
    return commits.asStored(rule);
  }

  @Override
  public CompletableFuture<Collection<Receipt>> removeFlows(Collection<FlowKey> keys) {
    return commits.removeFlows(keys);
  }

  @Override
  public CompletableFuture<Receipt> putGroup(Group group) {
    return commits.changeGroup(
        group.dpid(),
        group.id(),
        new NetworkCommand.PutGroup(app.isolated ? group.withOwner(app.name) : group));
  }

  @Override
  public CompletableFuture<Receipt> removeGroup(DatapathId dpid, int id) {
    return commits.changeGroup(dpid, id, new NetworkCommand.RemoveGroup(dpid, id));
  }

  @Override
  public CompletableFuture<Receipt> putMeter(Meter meter) {
    return commits.changeMeter(
        meter.dpid(),
        meter.id(),
        new NetworkCommand.PutMeter(app.isolated ? meter.withOwner(app.name) : meter));
  }

  @Override
  public CompletableFuture<Receipt> removeMeter(DatapathId dpid, int id) {
    return commits.changeMeter(dpid, id, new NetworkCommand.RemoveMeter(dpid, id));
  }

  @Override
  public CompletableFuture<List<DesiredEntry>> whenAnswered(
      DesiredRules entries, Duration timeout) {
    List<FlowRule> rules =
        app.isBuiltIn() ? entries.rules() : entries.rules().stream().map(this::asStored).toList();
    return within(
        timeout,
        confirmations.answered(rules, entries.meters(), entries.groups()),
        Lists.transform(rules, FlowRule::key));
  }

  @Override
  public CompletableFuture<List<DesiredEntry>> whenInstalled(
      Collection<FlowKey> keys, Duration timeout) {
    List<FlowKey> stored = keys.stream().map(commits::asStored).toList();
    return within(timeout, confirmations.installed(stored), stored);
  }

  private <T> CompletableFuture<T> within(
      Duration timeout, CompletableFuture<T> future, List<FlowKey> keys) {
    if (!future.isDone()) {
      Async.tryExecute(
          task -> timer.schedule(task, timeout.toNanos(), TimeUnit.NANOSECONDS),
          () -> {
            if (!future.isDone()) {
              future.completeExceptionally(new TimeoutException("the switches have not answered"));
            }
          });
    }
    if (app.isBuiltIn()) {
      return future;
    }
    return app.forApp(
        future.thenCompose(
            answer -> app.apps.composer.whenInForce(keys, timeout).thenApply(done -> answer)));
  }

  @Override
  public <V> AppMap<V> mapOf(
      String owner, String name, Function<V, String> write, Function<String, V> read) {
    return new ReplicatedMap<>(this, new StateMap(commits.network, owner, name), write, read);
  }

  @Override
  public CompletableFuture<Boolean> publish(Collection<? extends Record> facts) {
    return commits.publish(facts);
  }

  @Override
  public AppCounter counterOf(String owner, String name) {
    return commits.counter(owner, name);
  }

  @Override
  public void learn(Host host) {
    if (paths().isEdge(host.location()) && view.topology().awaitedLink(host.location()).isEmpty()) {
      hosts.learn(host);
    } else if (!HostProbes.isKnown(host, view.topology())) {
      // A port that leads to an unmanaged switch also receives frames from hosts that are attached
      // to other switches. So a host is recorded at such a port only if it answers a probe.
      host.addresses().forEach(address -> probes.confirm(host, address));
    }
  }

  @Override
  public CompletableFuture<Boolean> confirm(Host host, InetAddress address) {
    return app.forApp(probes.confirm(host, address));
  }

  @Override
  public void reportBlocked(ConnectPoint port, String message) {
    PortAlarm.raise(PortAlarm.Kind.BLOCKED, port, message, view, clock().millis())
        .ifPresent(commits::submit);
  }

  @Override
  public void forget(Host host) {
    commits.submit(new NetworkCommand.RemoveHost(host));
  }

  @Override
  public void send(ConnectPoint port, byte[] frame) {
    router.route(new ForwardedPacket.Departure(port, frame), Backlog.OtherLeaderAction.FORWARD);
  }

  @Override
  public void redeliver(PacketIn packet) {
    router.redeliver(packet);
  }

  @Override
  public void broadcast(byte[] frame, ConnectPoint except) {
    router.broadcast(frame, except);
  }

  @Override
  public void schedule(Duration delay, Runnable task) {
    app.thread.schedule(delay, () -> app.callSafely("a task", task));
  }

  @Override
  public void every(Duration period, Runnable task) {
    app.thread.every(period, () -> app.callSafely("a task", task));
  }

  @Override
  public CompletableFuture<LinkMetrics> linkMetrics() {
    return app.forApp(loads.currentMetrics());
  }

  @Override
  public void serve(String method, String path, Function<AppRequest, ?> handler) {
    registrations.operations.add(new AppOperation(method, path, handler));
  }

  @Override
  public void onStop(Runnable task) {
    registrations.stopTasks.add(task);
  }
}
