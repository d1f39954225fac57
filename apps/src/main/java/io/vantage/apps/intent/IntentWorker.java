package io.vantage.apps.intent;

import io.vantage.northbound.AppContext;
import io.vantage.northbound.AppMap;
import io.vantage.northbound.CoalescingTask;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Runs the {@link Intents} app on one replica. While this replica leads the system partition, it
 * runs an {@link IntentReconciler} on the app's thread. Events that arrive during a run are handled
 * together in the next one.
 */
final class IntentWorker {

  /** How often this replica checks whether it has become the leader of the system partition. */
  private static final Duration LEADERSHIP_CHECK_INTERVAL = Duration.ofMillis(50);

  /** The delay after an exception, so that a bug cannot keep the processor busy. */
  private static final Duration FAILURE_BACKOFF = Duration.ofSeconds(5);

  private final Set<String> changedKeys = ConcurrentHashMap.newKeySet();
  private final AppContext context;
  private final CoalescingTask reconcileTask;
  private final AppMap<Optional<Intent>> intents;
  private final AppMap<IntentStatus> statuses;

  // Used on the app's thread only.
  private Optional<IntentReconciler> reconciler = Optional.empty();
  private long nextTryNanos;

  IntentWorker(AppContext context) {
    this.context = context;
    reconcileTask = new CoalescingTask(context, Duration.ZERO, this::reconcile);
    nextTryNanos = context.nanoTime();
    intents =
        context.map(
            Intents.MAP,
            intent -> IntentCodec.encode(intent.orElseThrow()),
            text -> IntentCodec.decode(text).intent());
    statuses =
        context.map(
            Intents.STATUS_MAP,
            IntentCodec::encode,
            text -> IntentCodec.decodeStatus(text).orElseGet(() -> IntentStatus.unknown(0)));
  }

  void start() {
    intents.onChange(
        (key, intent) -> {
          changedKeys.add(key);
          reconcileTask.request();
        });
    reconcileTask.runOn(event -> CoalescingTask.isTopologyChange(event) && context.leadsCluster());
    context.every(LEADERSHIP_CHECK_INTERVAL, this::reconcile);
  }

  private void reconcile() {
    if (!context.leadsCluster()) {
      reconciler = Optional.empty();
      changedKeys.clear();
      return;
    }
    long now = context.nanoTime();
    if (now - nextTryNanos < 0) {
      return;
    }
    Optional<IntentReconciler> before = reconciler;
    reconciler = Optional.empty();
    nextTryNanos = now + FAILURE_BACKOFF.toNanos(); // stays in effect if the code below throws
    Set<String> keys = new HashSet<>(changedKeys);
    changedKeys.removeAll(keys);
    IntentReconciler current =
        before.orElseGet(
            () -> new IntentReconciler(context, intents, statuses, reconcileTask::request, now));
    current.reconcile(keys, now);
    reconciler = Optional.of(current);
    nextTryNanos = now;
  }
}
