package io.vantage.runtime;

import static com.google.common.base.Preconditions.checkState;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.PartitionLog;
import io.vantage.cluster.ReplicaId;
import io.vantage.concurrent.Async;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.FlowCounters;
import io.vantage.model.FlowKey;
import io.vantage.model.FlowRule;
import io.vantage.model.Group;
import io.vantage.model.Host;
import io.vantage.model.Meter;
import io.vantage.model.PortCounters;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkCommands;
import io.vantage.network.NetworkListener;
import io.vantage.network.NetworkView;
import io.vantage.network.Receipt;
import io.vantage.network.StateKey;
import io.vantage.network.StateMap;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.AppCounter;
import io.vantage.northbound.AppMap;
import io.vantage.northbound.PacketHandler;
import io.vantage.northbound.PacketInterceptor;
import io.vantage.northbound.Switch;
import io.vantage.path.Paths;
import io.vantage.southbound.SwitchChannel;
import java.net.InetAddress;
import java.time.Clock;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * An app's access to its replica, with everything that the app has registered. Reads go to the
 * local view, changes to the cluster.
 */
final class RuntimeContext implements AppContext, AutoCloseable {
  final List<PacketHandler> handlers = new CopyOnWriteArrayList<>();
  final List<Runnable> stopTasks = new CopyOnWriteArrayList<>();
  final MapUpdates updates;
  private final AppRuntime app;
  private final Dispatcher dispatcher;
  private final NetworkView view;

  /** The settings of the app, if it has any. */
  volatile Optional<AppSettings<?>> settings = Optional.empty();

  private final Set<NetworkView.Subscription> subscriptions = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  RuntimeContext(AppRuntime app, Dispatcher dispatcher) {
    this.app = app;
    this.dispatcher = dispatcher;
    this.view = dispatcher.view;
    this.updates = new MapUpdates(app.name, dispatcher.time);
  }

  /** Ends handlers and subscriptions; a subscription that comes later ends at once. */
  @Override
  public void close() {
    closed = true;
    handlers.clear();
    updates.close();
    subscriptions.forEach(NetworkView.Subscription::close);
    subscriptions.clear();
  }

  private NetworkView.Subscription keep(NetworkView.Subscription subscription) {
    NetworkView.Subscription kept =
        () -> {
          subscription.close();
          subscriptions.remove(subscription);
        };
    subscriptions.add(subscription);
    if (closed) { // asked last, so that either this or close() ends it
      kept.close();
    }
    return kept;
  }

  @Override
  public ReplicaId replica() {
    return dispatcher.cluster.local();
  }

  @Override
  public Clock clock() {
    return dispatcher.time.clock();
  }

  @Override
  public long nanoTime() {
    return dispatcher.nanoTime.getAsLong();
  }

  @Override
  public NetworkView network() {
    return app.isolated ? view.subscribingBy(this::follow) : view;
  }

  @Override
  public Paths paths() {
    return dispatcher.edges.paths();
  }

  @Override
  public void onPacketIn(PacketHandler handler) {
    handlers.add(handler);
  }

  @Override
  public void intercept(PacketInterceptor interceptor) {
    checkState(!app.isolated, "an installed app cannot guard what others send");
    keep(dispatcher.interceptors.add(interceptor));
  }

  @Override
  public void onEvent(NetworkListener listener) {
    follow(listener);
  }

  private NetworkView.Subscription follow(NetworkListener listener) {
    NetworkListener counted =
        (partition, index, event) -> {
          app.events.increment();
          app.guarded("an event", () -> listener.onEvent(partition, index, event));
        };
    return keep(app.isolated ? app.thread.follow(view, counted) : view.subscribe(counted));
  }

  @Override
  public <C extends Record> void configure(C defaults, Consumer<C> onChange) {
    AppSettings<C> mine = new AppSettings<>(app, defaults, onChange);
    settings = Optional.of(mine);
    keep(view.subscribe(mine));
    mine.apply();
  }

  @Override
  public boolean isShared(ConnectPoint port) {
    return dispatcher.edges.isShared(port);
  }

  @Override
  public boolean isEdge(ConnectPoint place) {
    return dispatcher.edges.isEdge(place);
  }

  @Override
  public boolean leads(DatapathId dpid) {
    return isUpToDate()
        && dispatcher.router.logOf(dpid).filter(PartitionLog::isSettledLeader).isPresent();
  }

  @Override
  public boolean leadsCluster() {
    return dispatcher.cluster.partition(PartitionId.SYSTEM).isSettledLeader()
        && isUpToDate()
        && settings.map(now -> now.readable).orElse(true)
        && dispatcher.apps.wanted.test(app.name);
  }

  @Override
  public boolean isUpToDate() {
    return dispatcher.cluster.isUpToDate();
  }

  @Override
  public Optional<Switch> switchOf(DatapathId dpid) {
    return dispatcher.router.acting(dpid).map(Function.identity());
  }

  @Override
  public CompletableFuture<List<PortCounters>> portCounters(DatapathId dpid) {
    return ask(dpid, SwitchChannel::portStatistics);
  }

  @Override
  public CompletableFuture<List<FlowCounters>> flowCounters(DatapathId dpid) {
    return ask(dpid, SwitchChannel::flowStatistics)
        .thenApply(all -> all.stream().filter(FlowCounters::isComplete).toList());
  }

  private <T> CompletableFuture<T> ask(
      DatapathId dpid, Function<SwitchChannel, CompletableFuture<T>> question) {
    Optional<SwitchHandle> near = dispatcher.router.acting(dpid);
    if (near.isEmpty()) {
      String reason = "switch " + dpid + " is not led by this replica";
      return answer(CompletableFuture.failedFuture(new IllegalStateException(reason)));
    }
    return answer(question.apply(near.get().channel));
  }

  @Override
  public CompletableFuture<Collection<Receipt>> addFlows(Collection<FlowRule> rules) {
    return submit(NetworkCommands.addFlows(rules));
  }

  @Override
  public CompletableFuture<Collection<Receipt>> removeFlows(Collection<FlowKey> keys) {
    return submit(NetworkCommands.removeFlows(keys));
  }

  @Override
  public CompletableFuture<Receipt> putGroup(Group group) {
    return submit(new NetworkCommand.PutGroup(group));
  }

  @Override
  public CompletableFuture<Receipt> removeGroup(DatapathId dpid, int id) {
    return submit(new NetworkCommand.RemoveGroup(dpid, id));
  }

  @Override
  public CompletableFuture<Receipt> putMeter(Meter meter) {
    return submit(new NetworkCommand.PutMeter(meter));
  }

  @Override
  public CompletableFuture<Receipt> removeMeter(DatapathId dpid, int id) {
    return submit(new NetworkCommand.RemoveMeter(dpid, id));
  }

  @Override
  public <V> AppMap<V> map(String name, Function<V, String> write, Function<String, V> read) {
    return new ReplicatedMap<>(this, new StateMap(dispatcher.network, app.name, name), write, read);
  }

  @Override
  public AppCounter counter(String name) {
    StateKey key = new StateKey(app.name, StateKey.COUNTERS, name);
    return new AppCounter() {
      @Override
      public long get() {
        return view.state(key).map(entry -> Long.parseLong(entry.value())).orElse(0L);
      }

      @Override
      public CompletableFuture<Long> add(long summand) {
        PartitionId partition = view.partitionOf(key);
        return answer(
            commit(new NetworkCommand.AddToCounter(partition, key, summand))
                .thenApply(Receipt::value));
      }
    };
  }

  @Override
  public void learn(Host host) {
    dispatcher.probes.learn(host);
  }

  @Override
  public CompletableFuture<Boolean> confirm(Host host, InetAddress address) {
    return answer(dispatcher.probes.confirm(host, address));
  }

  @Override
  public void forget(Host host) {
    submit(new NetworkCommand.RemoveHost(host));
  }

  @Override
  public void send(ConnectPoint port, byte[] frame) {
    dispatcher.router.take(
        new ForwardedPacket.Departure(port, frame), Backlog.OtherLeaderAction.CARRY);
  }

  @Override
  public void broadcast(byte[] frame, ConnectPoint except) {
    dispatcher.router.broadcast(frame, except);
  }

  @Override
  public void schedule(Duration delay, Runnable task) {
    app.thread.schedule(delay, () -> app.guarded("a task", task));
  }

  @Override
  public void every(Duration period, Runnable task) {
    app.thread.every(period, () -> app.guarded("a task", task));
  }

  @Override
  public void onStop(Runnable task) {
    stopTasks.add(task);
  }

  private CompletableFuture<Receipt> submit(NetworkCommand command) {
    return warned(commit(command));
  }

  private CompletableFuture<Receipt> commit(NetworkCommand command) {
    return unlessStopped(() -> dispatcher.network.submit(command));
  }

  /**
   * A change may follow on an answer that comes after the app's end, when its rules and state are
   * gone.
   */
  <T> CompletableFuture<T> unlessStopped(Supplier<CompletableFuture<T>> change) {
    return app.thread.isClosed()
        ? CompletableFuture.failedFuture(new IllegalStateException("the app has been stopped"))
        : change.get();
  }

  /** Wraps an answer for the app. */
  <T> CompletableFuture<T> answer(CompletableFuture<T> answer) {
    return app.isolated ? new AppAnswer<>(answer, app.thread) : answer;
  }

  private CompletableFuture<Collection<Receipt>> submit(List<? extends NetworkCommand> commands) {
    List<CompletableFuture<Receipt>> commits = commands.stream().map(this::commit).toList();
    return warned(
        Async.allOf(commits)
            .thenApply(done -> commits.stream().map(CompletableFuture::join).toList()));
  }

  private <T> CompletableFuture<T> warned(CompletableFuture<T> commit) {
    return answer(
        commit.whenComplete(
            (done, error) -> {
              if (error != null) {
                dispatcher.log.warn("app {} could not have its change committed", app.name, error);
              }
            }));
  }
}
