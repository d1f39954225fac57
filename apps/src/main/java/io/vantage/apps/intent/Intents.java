package io.vantage.apps.intent;

import com.google.auto.service.AutoService;
import io.vantage.apps.support.CoalescingTask;
import io.vantage.model.FlowState;
import io.vantage.network.NetworkEvent;
import io.vantage.northbound.App;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.AppMap;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Maintains intents: compiles them on the replica that leads the cluster, and again whenever the
 * network changes. Instances on other replicas only watch whether they lead. All work is done on
 * the app's own thread, which events wake; events that arrive while it works are handled together.
 */
@AutoService(App.class)
public final class Intents implements App {
  /** Name of the map of intents, by the ids that their owners have chosen. */
  public static final String MAP = "intents";

  /** Name of the map of their status; see {@link IntentStatus}. */
  public static final String STATUS_MAP = "status";

  /** Name of the counter that provides the numbers of intents. */
  public static final String NUMBERS = "numbers";

  /** A new leader of the cluster notices its role within this time. */
  private static final Duration TICK = Duration.ofMillis(50);

  /** Prevents a defect from keeping the processor busy. */
  private static final Duration AFTER_FAILURE = Duration.ofSeconds(5);

  private final Set<String> changed = ConcurrentHashMap.newKeySet();
  private volatile AppContext context;
  private volatile CoalescingTask wakeup;
  private volatile AppMap<Optional<Intent>> intents;
  private volatile AppMap<IntentStatus> statuses;

  // Used on the app's thread only.
  private Optional<IntentReconciler> reconciler = Optional.empty();
  private long nextTryNanos;

  @Override
  public String name() {
    return Intent.OWNER;
  }

  @Override
  public void start(AppContext given) {
    context = given;
    wakeup = new CoalescingTask(given, Duration.ZERO, this::look);
    nextTryNanos = given.nanoTime();
    intents =
        given.map(
            MAP,
            intent -> IntentCodec.encode(intent.orElseThrow()),
            text -> IntentCodec.decode(text).intent());
    statuses =
        given.map(
            STATUS_MAP,
            IntentCodec::encode,
            text -> IntentCodec.decodeStatus(text).orElseGet(() -> IntentStatus.unknown(0)));
    intents.onChange(
        (key, intent) -> {
          changed.add(key);
          wakeup.request();
        });
    wakeup.follow(event -> concernsIntents(event) && context.leadsCluster());
    given.every(TICK, this::look);
  }

  private static boolean concernsIntents(NetworkEvent event) {
    if (event instanceof NetworkEvent.FlowChanged flow) {
      return flow.entry().rule().owner().equals(Intent.OWNER)
          && flow.entry().state() != FlowState.PENDING_ADD;
    }
    if (event instanceof NetworkEvent.GroupChanged group) {
      return group.entry().group().owner().equals(Intent.OWNER)
          && group.entry().state() != FlowState.PENDING_ADD;
    }
    return CoalescingTask.isTopologyChange(event);
  }

  private void look() {
    if (!context.leadsCluster()) {
      reconciler = Optional.empty();
      changed.clear();
      return;
    }
    long now = context.nanoTime();
    if (now - nextTryNanos < 0) {
      return;
    }
    Optional<IntentReconciler> before = reconciler;
    reconciler = Optional.empty();
    nextTryNanos = now + AFTER_FAILURE.toNanos(); // in case one of these throws
    Set<String> keys = new HashSet<>(changed);
    changed.removeAll(keys);
    IntentReconciler mine =
        before.orElseGet(
            () -> new IntentReconciler(context, intents, statuses, wakeup::request, now));
    mine.look(keys, now);
    reconciler = Optional.of(mine);
    nextTryNanos = now;
  }
}
