package io.vantage.server.remote;

import io.vantage.cluster.Cluster;
import io.vantage.cluster.ClusterMessaging;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.Rpc;
import io.vantage.concurrent.Async;
import io.vantage.model.DatapathId;
import io.vantage.network.Fence;
import io.vantage.network.Fences;
import io.vantage.network.Masters;
import io.vantage.network.Network;
import io.vantage.northbound.AppRequest;
import io.vantage.northbound.Switch;
import io.vantage.runtime.apps.AppFailedException;
import io.vantage.runtime.apps.Apps;
import io.vantage.runtime.apps.FailClosed;
import io.vantage.runtime.apps.PacketFilter;
import io.vantage.server.remote.RemoteCalls.Announcement;
import io.vantage.server.remote.RemoteCalls.Lease;
import io.vantage.server.remote.RemoteCalls.Loss;
import io.vantage.server.remote.RemoteCalls.Offer;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Tracks the remote apps of the cluster, and runs a {@link RemoteApp} proxy for each on this
 * replica.
 *
 * <p>Subscriptions are not replicated through Raft, because they end with their connection and must
 * be able to move while a partition has no leader. Instead, the replica that an app is connected to
 * (its home) announces the app's subscription twice a second, and the others drop a subscription
 * after four seconds without an announcement. If two subscriptions have the same name, the newer
 * one ends the older one.
 *
 * <p>Thread-safe and non-blocking. One thread makes all changes, and it is idle while there are no
 * subscriptions.
 */
public final class RemoteApps implements AutoCloseable {

  /** The time that an app has to answer a REST request. */
  public static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

  private static final int MAX_APPS = 16;
  private static final Duration TICK = Duration.ofMillis(20);
  private static final Duration HEARTBEAT_INTERVAL = Duration.ofMillis(500);

  /**
   * How long a new app waits for the masters, and for the rules that send it its packets. It then
   * starts without those that are missing.
   */
  private static final Duration READY_TIMEOUT = Duration.ofSeconds(2);

  /**
   * After this time without contact to a majority, the apps are told to connect to another replica.
   */
  private static final Duration ISOLATION_TIMEOUT = Duration.ofMillis(1500);

  private static final String ISOLATED = "this replica cannot reach a majority of the cluster";
  private static final String REPLACED = "another app with the name %s has started";

  public final Crashes crashes;
  final Copies copies = new Copies();
  final Apps apps;
  final CommandRouter commands;
  private final Cluster cluster;
  private final Network network;
  private final Fences fences;
  private final Predicate<String> isTaken;
  private final Predicate<String> isInstalledScript;
  private final Predicate<String> isUnproven;
  private final ScheduledExecutorService worker = Async.thread("remote-apps");
  private final Map<String, Subscriber> subscribers = copies.active;
  private final Map<String, RemoteApp> running = new ConcurrentHashMap<>();
  private boolean ticking;
  private long lastHeartbeatNanos;
  private volatile long lastMajorityNanos;

  /**
   * Creates the registry, which starts to serve other replicas at once.
   *
   * @param isTaken whether a built-in or installed app has this name
   * @param isInstalledScript whether the replicas run copies of a Python app with this name
   * @param isUnproven whether the copy on this replica may be of a version that has not worked yet
   */
  public RemoteApps(
      Cluster cluster,
      Network network,
      Apps apps,
      Predicate<String> isTaken,
      Predicate<String> isInstalledScript,
      Predicate<String> isUnproven) {
    this.isUnproven = isUnproven;
    this.isInstalledScript = isInstalledScript;
    this.crashes = new Crashes(this, network);
    this.cluster = cluster;
    this.network = network;
    this.fences = new Fences(network);
    this.apps = apps;
    this.isTaken = isTaken;
    this.commands = new CommandRouter(this, new Masters(cluster, network.view()));
    ClusterMessaging messaging = cluster.messaging();
    RemoteCalls.ANNOUNCE.serve(messaging, this::onAnnouncement);
    RemoteCalls.OFFER.serve(messaging, (from, offer) -> offer(cluster.local(), offer));
    RemoteCalls.REQUEST.serve(
        messaging,
        (from, call) ->
            Optional.ofNullable(subscribers.get(call.app()))
                .map(app -> app.outlet.request(call.request()))
                .orElseGet(() ->
                    CompletableFuture.completedFuture(
                        new AppRequest.Response(503, "app " + call.app() + " is reconnecting"))));
    RemoteCalls.EXECUTE.serve(
        messaging, (from, command) -> CompletableFuture.completedFuture(commands.execute(command)));
    RemoteCalls.NOTIFY.serve(
        messaging,
        (from, news) -> {
          Optional.ofNullable(subscribers.get(news.app())).ifPresent(app -> notifyApp(app, news));
          return Rpc.acknowledge();
        });
  }

  /** Returns the names of the remote apps. */
  public Set<String> names() {
    return Set.copyOf(running.keySet());
  }

  /** Returns whether a copy of an app works, but none stands by. */
  public boolean lacksStandby(String app) {
    return !copies.isVacant(app) && !copies.hasStandby(app);
  }

  /** Returns whether this replica has a copy of an app, but not the one that works. */
  public boolean standsByHere(String app) {
    return !subscribers.containsKey(app) && copies.announcement().standbys().contains(app);
  }

  /** Returns the subscription of the copy of an app that runs. */
  public Optional<Subscription> subscriptionOf(String app) {
    return Optional.ofNullable(running.get(app)).map(each -> each.lease.subscription());
  }

  /** Passes a REST request to an app, or returns empty if the app does not run. */
  public Optional<CompletableFuture<AppRequest.Response>> serve(String app, AppRequest request) {
    return Optional.ofNullable(running.get(app))
        .map(each ->
            RemoteCalls.REQUEST.call(
                cluster.messaging(),
                each.lease.home(),
                new RemoteCalls.Request(app, request),
                REQUEST_TIMEOUT));
  }

  /** Returns whether a copy of an app is about to take over, or is still adding its rules here. */
  boolean isBusy(String app) {
    return copies.isVacant(app)
        || Optional.ofNullable(subscribers.get(app))
            .filter(each -> each.outlet.isBusy())
            .isPresent();
  }

  /** Returns the sorted names of the remote apps that subscribe to any packets. */
  public List<String> takingPackets() {
    return running.values().stream()
        .filter(app -> !app.lease.subscription().filters().isEmpty())
        .map(RemoteApp::name)
        .sorted()
        .toList();
  }

  /**
   * Adds a subscription with this replica as its home. The outlet is notified when a majority of
   * the replicas and the masters of all switches know the subscription, or when it is refused.
   * Packets may arrive before that.
   */
  public Subscriber subscribe(Subscription subscription, Subscriber.Outlet outlet) {
    Subscriber added = new Subscriber(this, new Lease(subscription, cluster.local()), outlet);
    schedule(
        Duration.ZERO,
        () ->
            refusal(added.lease)
                .ifPresentOrElse(
                    outlet::end, subscription.standby() ? () -> standBy(added) : () -> add(added)));
    return added;
  }

  private Optional<String> refusal(Lease lease) {
    RemoteApp before = running.get(lease.app());
    if (hasTakenName(lease)) {
      return Optional.of(lease.app() + " is the name of a built-in or installed app");
    } else if (before == null && running.size() >= MAX_APPS) {
      return Optional.of(MAX_APPS + " remote apps run already");
    }
    return before == null
            || lease.subscription().standby()
            || Lease.AGE.compare(lease, before.lease) >= 0
        ? Optional.empty()
        : Optional.of(REPLACED.formatted(lease.app()));
  }

  private boolean hasTakenName(Lease lease) {
    return isTaken.test(lease.app())
        && !(lease.subscription().standby() && isInstalledScript.test(lease.app()));
  }

  private void standBy(Subscriber added) {
    copies.standbys.add(added);
    reconcile();
    subscribers.values().forEach(Subscriber::heartbeat);
    var _ = announce().thenRun(added.outlet::standingBy);
  }

  private void recordStart(String app) {
    if (!isTaken.test(app)) {
      crashes.recordStart(app);
    }
  }

  /** Notes that a copy has stopped on purpose. */
  void finished(Subscriber copy) {
    schedule(
        Duration.ZERO,
        () -> {
          if (subscribers.get(copy.lease.app()) == copy) {
            List<Fence> current = Fence.ofRemoval(network.view(), copy.lease.app());
            crashes.recordStop(copy.lease.app(), current);
            // The next version of an installed app, or a standby, goes on with the same filters.
            if (!isTaken.test(copy.lease.app()) && !copies.hasStandby(copy.lease.app())) {
              var _ = storeFilters(copy.lease.app(), List.of(), current);
            }
          }
        });
  }

  /** Completes when this replica has stored those of the filters that fail closed. */
  private CompletableFuture<?> storeFilters(
      String app, List<PacketFilter> filters, List<Fence> current) {
    return FailClosed.change(network.view(), app, filters)
        .<CompletableFuture<?>>map(command ->
            network
                .submit(command.fencedBy(current))
                .thenCompose(receipt -> network.await(receipt, READY_TIMEOUT))
                .exceptionally(error -> null)) // The next heartbeat tries again.
        .orElse(CompletableFuture.completedFuture(null));
  }

  private CompletableFuture<?> storeFilters(Subscriber copy) {
    String app = copy.lease.app();
    Set<PacketFilter> filters = new LinkedHashSet<>();
    if (isUnproven.test(app)) { // If this version is refused, it must not have opened the firewall.
      filters.addAll(apps.composer.failClosed.byApp().get(app));
    }
    filters.addAll(copy.lease.subscription().filters());
    return storeFilters(app, List.copyOf(filters), List.of(Fence.ofApp(network.view(), app)));
  }

  private void add(Subscriber added) {
    if (added.lease.subscription().attempt() == 0) {
      apps.composer.conflicts.forget(added.lease.app());
    }
    recordStart(added.lease.app());
    lastMajorityNanos = subscribers.isEmpty() ? System.nanoTime() : lastMajorityNanos;
    Optional.ofNullable(subscribers.put(added.lease.app(), added))
        .ifPresent(RemoteApps::endReplaced);
    reconcile();
    CompletableFuture<?> mastersKnow = announceToMasters();
    var _ =
        announce()
            .thenAccept(isKnown -> {
              if (isKnown) {
                CompletableFuture.allOf(
                        mastersKnow,
                        endEarlierCopies(added.lease.app()),
                        storeFilters(added),
                        apps.composer.whenRequestsAreInForce(READY_TIMEOUT))
                    .thenRun(added.outlet::subscribed);
              } else {
                added.outlet.leave(ISOLATED);
              }
            });
  }

  /**
   * Keeps a paused replica from removing the new copy's rules on behalf of an earlier one. The copy
   * waits only briefly for that, because it must be able to start during an election.
   */
  private CompletableFuture<?> endEarlierCopies(String app) {
    return fences
        .begin(Fence.ofCopy(network.view(), app).next(System.currentTimeMillis()))
        .handle((_, _) -> null)
        .completeOnTimeout(null, HEARTBEAT_INTERVAL.toNanos(), TimeUnit.NANOSECONDS);
  }

  private static void endReplaced(Subscriber old) {
    if (old.lease.subscription().standby()) {
      old.outlet.leave(REPLACED.formatted(old.lease.app()));
    } else {
      old.outlet.end(REPLACED.formatted(old.lease.app()));
    }
    old.close();
  }

  void unsubscribe(Subscriber gone) {
    schedule(
        Duration.ZERO,
        () -> {
          if (subscribers.remove(gone.lease.app(), gone) || copies.standbys.remove(gone)) {
            reconcile();
            var _ = announce();
          }
        });
  }

  /**
   * Announces the local subscriptions, and completes with whether a majority has acknowledged them.
   */
  private CompletableFuture<Boolean> announce() {
    return RemoteCalls.ANNOUNCE
        .callMajority(cluster, copies.announcement(), HEARTBEAT_INTERVAL)
        .thenApply(answered -> {
          int acknowledged = 1 + Collections.frequency(answered.values(), true);
          boolean isMajority = 2 * acknowledged > cluster.members().size();
          lastMajorityNanos = isMajority ? System.nanoTime() : lastMajorityNanos;
          return isMajority;
        });
  }

  /**
   * Announces the local subscriptions to the leaders of all partitions, and completes when each has
   * responded or timed out. A majority is not enough, because a master outside it would not send
   * the app the first packets of its switches.
   */
  private CompletableFuture<?> announceToMasters() {
    Announcement announcement = copies.announcement();
    List<ReplicaId> masters =
        cluster.partitions().values().stream()
            .flatMap(log -> log.leadership().leader().stream())
            .filter(leader -> !leader.equals(cluster.local()))
            .distinct()
            .toList();
    return Async.gather(
        masters,
        master ->
            RemoteCalls.ANNOUNCE.call(cluster.messaging(), master, announcement, READY_TIMEOUT));
  }

  /** Runs a proxy for the newest subscription of each name, and ends older local subscriptions. */
  private void reconcile() {
    Map<String, Lease> newest = copies.newest();
    newest.values().removeIf(this::hasTakenName);
    subscribers.values().stream()
        .filter(each -> !each.lease.equals(newest.get(each.lease.app())))
        .forEach(RemoteApps::endReplaced);
    for (RemoteApp app : running.values()) {
      // While a standby takes over, the packets wait for it.
      if (!newest.containsKey(app.name()) && !copies.hasStandby(app.name())) {
        running.remove(app.name());
        app.stopper.run();
      }
    }
    newest.values().forEach(this::run);
    if (!ticking && !(running.isEmpty() && copies.isEmpty())) {
      ticking = true;
      lastHeartbeatNanos = System.nanoTime();
      schedule(TICK, this::tick);
    }
  }

  private void run(Lease lease) {
    RemoteApp app = running.get(lease.app());
    if (app != null
        && !app.stopped
        && app.isFallbackPacketHandler() == lease.subscription().late()
        && app.lease.subscription().filters().equals(lease.subscription().filters())
        && app.lease.subscription().watched().equals(lease.subscription().watched())
        && app.lease.subscription().removals() == lease.subscription().removals()) {
      app.renew(lease);
      return;
    }

    try {
      RemoteApp proxy = new RemoteApp(this, lease);
      apps.start(proxy, Apps.Isolation.OTHER_PROCESS);
      proxy.stopper = apps.stopperOf(proxy.name());
    } catch (AppFailedException stopping) {
      // This replica is stopping, so the proxy is no longer needed.
    }
  }

  /** Records a proxy that the runtime has started. */
  void register(RemoteApp app) {
    running.put(app.name(), app);
  }

  private void tick() {
    long now = System.nanoTime();
    subscribers.values().forEach(each -> each.expire(now));
    copies.promote().ifPresent(this::add);
    if (now - lastHeartbeatNanos >= HEARTBEAT_INTERVAL.toNanos()) {
      lastHeartbeatNanos = now;
      heartbeat();
    }
    ticking = !(running.isEmpty() && copies.isEmpty());
    if (ticking) {
      schedule(TICK, this::tick);
    }
  }

  private void heartbeat() {
    copies.expire();
    subscribers.keySet().forEach(this::recordStart);
    subscribers.values().forEach(this::storeFilters);
    copies.standbys.forEach(Subscriber::heartbeat);
    reconcile();
    for (RemoteApp app : running.values()) {
      long lost = app.lost.getAndSet(0);
      if (lost > 0) {
        notifyHome(app.lease.home(), new Loss(app.name(), lost), HEARTBEAT_INTERVAL);
      }
      long missed = app.missedCopies.getAndSet(0);
      if (missed > 0) {
        notifyHome(
            app.lease.home(), new RemoteCalls.MissedCopies(app.name(), missed), HEARTBEAT_INTERVAL);
      }
    }
    if (!subscribers.isEmpty() || !copies.standbys.isEmpty()) {
      subscribers.values().forEach(Subscriber::heartbeat);
      var _ = announce().thenAccept(isKnown -> leaveIfIsolated());
    }
  }

  private void leaveIfIsolated() {
    if (System.nanoTime() - lastMajorityNanos > ISOLATION_TIMEOUT.toNanos()) {
      subscribers.values().forEach(each -> each.outlet.leave(ISOLATED));
    }
  }

  /** Counts a command of an app that has not reached its switch. */
  void countLostCommand(String app) {
    Optional.ofNullable(running.get(app)).ifPresent(each -> each.lost.incrementAndGet());
  }

  /** Runs a task on the worker thread after a delay, unless this object is closed first. */
  void schedule(Duration delay, Runnable task) {
    Async.tryExecute(later -> worker.schedule(later, delay.toNanos(), TimeUnit.NANOSECONDS), task);
  }

  /** Returns a switch on behalf of an app, if this replica is its master. */
  Optional<Switch> switchOf(String app, DatapathId dpid) {
    return Optional.ofNullable(running.get(app)).flatMap(each -> each.context.switchOf(dpid));
  }

  /**
   * Offers a packet to an app. Fails if the app is not at this home, or if the home does not
   * answer.
   */
  CompletableFuture<Verdict> offer(ReplicaId home, Offer offer) {
    if (!home.equals(cluster.local())) {
      return RemoteCalls.OFFER.call(
          cluster.messaging(), home, offer, Duration.ofNanos(offer.timeoutNanos()));
    }
    Subscriber subscriber = subscribers.get(offer.app());
    return subscriber == null
        ? CompletableFuture.failedFuture(new IllegalStateException(offer.app() + " is not here"))
        : subscriber.offer(offer.packet(), offer.timeoutNanos());
  }

  /** Passes the copy of a packet to an app, and completes when its home has got it. */
  CompletableFuture<?> copy(ReplicaId home, RemoteCalls.Copy copy, Duration timeout) {
    if (!home.equals(cluster.local())) {
      return RemoteCalls.NOTIFY.call(cluster.messaging(), home, copy, timeout);
    }
    Optional.ofNullable(subscribers.get(copy.app())).ifPresent(app -> app.copy(copy.packet()));
    return CompletableFuture.completedFuture(null);
  }

  void notifyHome(ReplicaId home, RemoteCalls.Notification news, Duration timeout) {
    var _ = RemoteCalls.NOTIFY.call(cluster.messaging(), home, news, timeout);
  }

  private CompletableFuture<Rpc.Empty> onAnnouncement(ReplicaId from, Announcement announcement) {
    return CompletableFuture.supplyAsync(
        () -> {
          copies.record(from, announcement);
          announcement.standbys().stream()
              .map(subscribers::get)
              .filter(Objects::nonNull)
              .forEach(Subscriber::heartbeat);
          reconcile();
          return Rpc.EMPTY;
        },
        worker);
  }

  private void notifyApp(Subscriber app, RemoteCalls.Notification news) {
    switch (news) {
      case Loss loss -> app.lost(loss.commands());
      case RemoteCalls.Copy copy -> app.copy(copy.packet());
      case RemoteCalls.MissedCopies missed -> app.missCopies(missed.count());
      case RemoteCalls.SwitchRefusal report -> app.outlet.refused(report.refusal());
      case RemoteCalls.Removal report -> app.outlet.flowRemoved(report.removed());
    }
  }

  /**
   * Stops without notifying the other replicas. Their packets then wait for the apps to reconnect
   * elsewhere.
   */
  @Override
  public void close() {
    worker.shutdownNow();
  }
}
