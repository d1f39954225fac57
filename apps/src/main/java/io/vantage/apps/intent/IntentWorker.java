package io.vantage.apps.intent;

import io.vantage.model.DatapathId;
import io.vantage.network.NetworkView;
import io.vantage.network.ProtectedPorts;
import io.vantage.northbound.AppMap;
import io.vantage.northbound.CoalescingTask;
import io.vantage.northbound.InternalContext;
import io.vantage.northbound.RuleReconciler;
import io.vantage.northbound.RuleSteps;
import io.vantage.northbound.Step;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Runs the {@link Intents} app on one replica. While this replica leads the system partition, it
 * runs an {@link IntentPlanner} on the app's thread. Events that arrive during a run are handled
 * together in the next one.
 */
final class IntentWorker {

  /** How often the planner gets the chance to review the metrics and the statuses. */
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  /** The delay after an exception, so that a bug cannot keep the processor busy. */
  private static final Duration FAILURE_BACKOFF = Duration.ofSeconds(5);

  private final Set<String> changedKeys = ConcurrentHashMap.newKeySet();

  /** Whether an intent has changed while this replica did not lead. */
  private final AtomicBoolean hasHandedOver = new AtomicBoolean();

  private final InternalContext context;
  private final RuleReconciler reconciler;
  private final CoalescingTask publishTask;
  private final AppMap<Optional<Intent>> intents;
  private final AppMap<IntentStatus> statuses;

  // Used on the app's thread only.
  private Optional<IntentPlanner> planner = Optional.empty();
  private long nextTryNanos;

  IntentWorker(InternalContext context) {
    this.context = context;
    reconciler = RuleReconciler.onLeader(context);
    publishTask = new CoalescingTask(context, Duration.ZERO, this::publish);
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
    intents.onChange((key, _) -> onChange(key));
    context.onEvent((_, _, event) -> {
      if (ProtectedPorts.isChangedBy(event) || CoalescingTask.isTopologyChange(event)) {
        replanIfLeader();
      }
    });
    context.every(CHECK_INTERVAL, this::replanIfLeader);
    context.onClusterLeader(() -> {
      planner = Optional.empty();
      reconciler.replan();
    });
    reconciler.setPlanner(this::plan);
  }

  private void replanIfLeader() {
    if (context.leadsCluster()) {
      reconciler.replan();
    }
  }

  private void onChange(String key) {
    if (context.leadsCluster()) {
      changedKeys.add(key);
      reconciler.replan();
    } else {
      hasHandedOver.set(true);
    }
  }

  private void publish() {
    planner.filter(any -> context.leadsCluster()).ifPresent(IntentPlanner::publishStatuses);
  }

  private RuleSteps plan(NetworkView image, Consumer<DatapathId> outdated) {
    long now = context.nanoTime();
    if (now - nextTryNanos < 0) {
      return sw -> Step.done(context.rulesIn(image).on(sw.id()));
    }
    Optional<IntentPlanner> before = hasHandedOver.getAndSet(false) ? Optional.empty() : planner;
    planner = Optional.empty();
    nextTryNanos = now + FAILURE_BACKOFF.toNanos(); // stays in effect if the code below throws
    Set<String> keys = new HashSet<>(changedKeys);
    changedKeys.removeAll(keys);
    IntentPlanner current =
        before.orElseGet(
            () -> new IntentPlanner(context, intents, statuses, image, publishTask::request));
    RuleSteps steps = current.plan(image, keys, outdated);
    planner = Optional.of(current);
    nextTryNanos = now;
    return steps;
  }
}
