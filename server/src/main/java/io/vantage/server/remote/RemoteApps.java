package io.vantage.server.remote;

import io.vantage.cluster.Cluster;
import io.vantage.cluster.ReplicaId;
import io.vantage.concurrent.Async;
import io.vantage.model.DatapathId;
import io.vantage.model.FlowRule;
import io.vantage.network.NetworkView;
import io.vantage.northbound.Switch;
import io.vantage.runtime.AppFailedException;
import io.vantage.runtime.Apps;
import io.vantage.server.remote.RemoteMessage.Announcement;
import io.vantage.server.remote.RemoteMessage.Lease;
import io.vantage.server.remote.RemoteMessage.Loss;
import io.vantage.server.remote.RemoteMessage.Offer;
import io.vantage.server.remote.RemoteMessage.Order;
import io.vantage.southbound.Cookies;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The remote apps of the cluster, as this replica knows them.
 *
 * <p>Subscriptions are not replicated: they end with a connection, and must move while partitions
 * have no leader. Each home announces its own twice a second, and the others forget what they have
 * not heard for four seconds. Of two subscriptions with one name, the newer one ends the older.
 *
 * <p>Thread-safe; never blocks. One thread changes the subscriptions; it rests while there are
 * none.
 */
public final class RemoteApps implements AutoCloseable {
  private static final String SUBJECT = "remote-apps";
  private static final int MAX_APPS = 16;
  private static final Duration TICK = Duration.ofMillis(20);
  private static final Duration BEAT = Duration.ofMillis(500);
  private static final Duration LEASE = Duration.ofSeconds(4);

  /** After so long without a majority, the apps are sent to other replicas. */
  private static final Duration ISOLATION = Duration.ofMillis(1500);

  private static final String ISOLATED = "this replica cannot reach a majority of the cluster";
  private static final String REPLACED = "another app with the name %s has started";
  private static final byte[] DONE = {};

  private record Heard(List<Lease> leases, long nanos) {}

  final Apps apps;
  final CommandRouter commands;
  private final Cluster cluster;
  private final Predicate<String> isTaken;
  private final ScheduledExecutorService worker = Async.thread("remote-apps");
  private final Map<String, Subscriber> subscribers = new ConcurrentHashMap<>();
  private final Map<String, RemoteApp> running = new ConcurrentHashMap<>();
  private final Map<ReplicaId, Heard> heard = new HashMap<>();
  private boolean ticking;
  private long lastBeatNanos;
  private volatile long lastMajorityNanos;

  /**
   * Immediately starts to serve other replicas.
   *
   * @param isTaken whether a built-in or installed app has this name
   */
  public RemoteApps(Cluster cluster, NetworkView view, Apps apps, Predicate<String> isTaken) {
    this.cluster = cluster;
    this.apps = apps;
    this.isTaken = isTaken;
    this.commands = new CommandRouter(this, cluster, view);
    cluster.messaging().handle(SUBJECT, this::received);
  }

  /** Returns the names of the remote apps. */
  public Set<String> names() {
    return Set.copyOf(running.keySet());
  }

  /** Returns the names of those that subscribe to any packets, sorted. */
  public List<String> takingPackets() {
    return running.values().stream()
        .filter(app -> !app.lease.subscription().filters().isEmpty())
        .map(RemoteApp::name)
        .sorted()
        .toList();
  }

  /** Returns a rule from a switch, with its owner if it is an ephemeral one of a remote app. */
  public FlowRule withOwner(FlowRule found) {
    return running.keySet().stream()
        .filter(app -> SwitchCommand.cookie(app) == Cookies.ownerCookie(found.cookie()))
        .findAny()
        .map(app -> found.toBuilder().owner(app).build())
        .orElse(found);
  }

  /**
   * Adds a subscription with this replica as its home. The outlet is told when a majority of the
   * replicas knows it, or else why not; packets may arrive before that.
   */
  public Subscriber subscribe(Subscription wanted, Subscriber.Outlet outlet) {
    Subscriber added = new Subscriber(this, new Lease(wanted, cluster.local()), outlet);
    after(Duration.ZERO, () -> refusal(added.lease).ifPresentOrElse(outlet::end, () -> add(added)));
    return added;
  }

  private Optional<String> refusal(Lease lease) {
    RemoteApp before = running.get(lease.app());
    if (isTaken.test(lease.app())) {
      return Optional.of(lease.app() + " is the name of a built-in or installed app");
    } else if (before == null && running.size() >= MAX_APPS) {
      return Optional.of(MAX_APPS + " remote apps run already");
    }
    return before == null || Lease.AGE.compare(lease, before.lease) >= 0
        ? Optional.empty()
        : Optional.of(REPLACED.formatted(lease.app()));
  }

  private void add(Subscriber added) {
    lastMajorityNanos = subscribers.isEmpty() ? System.nanoTime() : lastMajorityNanos;
    Optional.ofNullable(subscribers.put(added.lease.app(), added)).ifPresent(RemoteApps::replaced);
    reconcile();
    var unused =
        announce()
            .thenAccept(
                isKnown -> {
                  if (isKnown) {
                    added.outlet.subscribed();
                  } else {
                    added.outlet.leave(ISOLATED);
                  }
                });
  }

  private static void replaced(Subscriber old) {
    old.outlet.end(REPLACED.formatted(old.lease.app()));
    old.close();
  }

  void unsubscribe(Subscriber gone) {
    after(
        Duration.ZERO,
        () -> {
          if (subscribers.remove(gone.lease.app(), gone)) {
            reconcile();
            var unused = announce();
          }
        });
  }

  private List<Lease> own() {
    return subscribers.values().stream().map(each -> each.lease).toList();
  }

  /** Tells the others of the subscriptions here; completes with whether a majority knows them. */
  private CompletableFuture<Boolean> announce() {
    return cluster
        .askMajority(SUBJECT, RemoteMessage.CODEC.encode(new Announcement(own())), BEAT)
        .thenApply(
            answered -> {
              int knowing = 1 + Collections.frequency(answered.values(), true);
              boolean isMajority = 2 * knowing > cluster.members().size();
              lastMajorityNanos = isMajority ? System.nanoTime() : lastMajorityNanos;
              return isMajority;
            });
  }

  /** Runs a stand-in for the newest subscription of each name, and ends older ones of this home. */
  private void reconcile() {
    Map<String, Lease> newest = new HashMap<>();
    Stream.concat(own().stream(), heard.values().stream().flatMap(each -> each.leases.stream()))
        .forEach(lease -> newest.merge(lease.app(), lease, BinaryOperator.maxBy(Lease.AGE)));
    newest.keySet().removeIf(isTaken);
    subscribers.values().stream()
        .filter(each -> !each.lease.equals(newest.get(each.lease.app())))
        .forEach(RemoteApps::replaced);
    for (RemoteApp app : running.values()) {
      if (!newest.containsKey(app.name())) {
        running.remove(app.name());
        apps.stop(app.descriptor);
      }
    }
    newest.values().forEach(this::run);
    if (!ticking && !(running.isEmpty() && heard.isEmpty())) {
      ticking = true;
      lastBeatNanos = System.nanoTime();
      after(TICK, this::tick);
    }
  }

  private void run(Lease lease) {
    RemoteApp app = running.get(lease.app());
    if (app != null
        && !app.stopped
        && app.descriptor.takesAllPackets() == lease.subscription().late()) {
      app.renew(lease);
      return;
    }

    try {
      apps.start(new RemoteApp.Descriptor(this, lease), Apps.Isolation.OTHER_PROCESS);
    } catch (AppFailedException stopping) {
      // So does this replica.
    }
  }

  /** Records a proxy that the runtime has started. */
  void register(RemoteApp app) {
    running.put(app.name(), app);
  }

  private void tick() {
    long now = System.nanoTime();
    subscribers.values().forEach(each -> each.expire(now));
    if (now - lastBeatNanos >= BEAT.toNanos()) {
      lastBeatNanos = now;
      beat(now);
    }
    ticking = !(running.isEmpty() && heard.isEmpty());
    if (ticking) {
      after(TICK, this::tick);
    }
  }

  private void beat(long nowNanos) {
    heard.values().removeIf(each -> nowNanos - each.nanos > LEASE.toNanos());
    reconcile();
    for (RemoteApp app : running.values()) {
      long lost = app.lost.getAndSet(0);
      if (lost > 0) {
        var unused = request(app.lease.home(), new Loss(app.name(), lost), BEAT);
      }
    }
    if (!subscribers.isEmpty()) {
      subscribers.values().forEach(Subscriber::beat);
      var unused = announce().thenAccept(isKnown -> leaveIfIsolated());
    }
  }

  private void leaveIfIsolated() {
    if (System.nanoTime() - lastMajorityNanos > ISOLATION.toNanos()) {
      subscribers.values().forEach(each -> each.outlet.leave(ISOLATED));
    }
  }

  /** Counts a command of an app that has not reached its switch. */
  void lost(String app) {
    Optional.ofNullable(running.get(app)).ifPresent(each -> each.lost.incrementAndGet());
  }

  /** Runs a task on the one thread, unless this is closed first. */
  void after(Duration delay, Runnable task) {
    Async.tryExecute(later -> worker.schedule(later, delay.toNanos(), TimeUnit.NANOSECONDS), task);
  }

  /** Returns a switch on behalf of an app, if this replica is its master. */
  Optional<Switch> switchOf(String app, DatapathId dpid) {
    return Optional.ofNullable(running.get(app)).flatMap(each -> each.context.switchOf(dpid));
  }

  /** Offers a packet to an app; fails if the app is not at this home, or that does not answer. */
  CompletableFuture<Verdict> offer(ReplicaId home, Offer offer) {
    if (!home.equals(cluster.local())) {
      return request(home, offer, Duration.ofNanos(offer.patienceNanos()))
          .thenApply(answer -> RemoteMessage.CODEC.decode(answer, Verdict.class));
    }
    Subscriber subscriber = subscribers.get(offer.app());
    return subscriber == null
        ? CompletableFuture.failedFuture(new IllegalStateException(offer.app() + " is not here"))
        : subscriber.offer(offer.packet(), offer.patienceNanos());
  }

  CompletableFuture<byte[]> request(ReplicaId to, RemoteMessage message, Duration deadline) {
    return cluster.messaging().request(to, SUBJECT, RemoteMessage.CODEC.encode(message), deadline);
  }

  private CompletableFuture<byte[]> received(ReplicaId from, byte[] bytes) {
    RemoteMessage message = RemoteMessage.CODEC.decode(bytes, RemoteMessage.class);
    if (message instanceof Offer offer) {
      return offer(cluster.local(), offer).thenApply(RemoteMessage.CODEC::encode);
    } else if (message instanceof Order order) {
      return CompletableFuture.completedFuture(new byte[] {commands.execute(order)});
    } else if (message instanceof Loss loss) {
      Optional.ofNullable(subscribers.get(loss.app())).ifPresent(app -> app.lost(loss.commands()));
      return CompletableFuture.completedFuture(DONE);
    }
    return CompletableFuture.supplyAsync(
        () -> {
          heard.put(from, new Heard(((Announcement) message).leases(), System.nanoTime()));
          reconcile();
          return DONE;
        },
        worker);
  }

  /** Stops without a word to the others, whose packets then wait for the apps to move. */
  @Override
  public void close() {
    worker.shutdownNow();
  }
}
