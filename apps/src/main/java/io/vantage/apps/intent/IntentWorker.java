package io.vantage.apps.intent;

import io.vantage.network.NetworkEvent;
import io.vantage.network.ProtectedPorts;
import io.vantage.northbound.AppMap;
import io.vantage.northbound.CoalescingTask;
import io.vantage.northbound.InternalContext;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs the {@link Intents} app on one replica. While this replica leads the system partition, it
 * runs an {@link IntentPlanner} on the app's thread. Events that arrive during a run are handled
 * together in the next one.
 */
final class IntentWorker {

  /** How often this replica checks whether it has become the leader of the system partition. */
  private static final Duration TIMEOUT_CHECK_INTERVAL = Duration.ofSeconds(1);

  /** The delay after an exception, so that a bug cannot keep the processor busy. */
  private static final Duration FAILURE_BACKOFF = Duration.ofSeconds(5);

  private final Set<String> changedKeys = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean haveDetoursChanged = new AtomicBoolean();
  private final InternalContext context;
  private final IntentRules rules;
  private final CoalescingTask planTask;
  private final CoalescingTask publishTask;
  private final AppMap<Optional<Intent>> intents;
  private final AppMap<IntentStatus> statuses;

  // Used on the app's thread only.
  private Optional<IntentPlanner> planner = Optional.empty();
  private long nextTryNanos;

  IntentWorker(InternalContext context) {
    this.context = context;
    rules = new IntentRules(context);
    planTask = CoalescingTask.paced(context, Duration.ZERO, this::plan);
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
    intents.onChange((key, intent) -> {
      changedKeys.add(key);
      planTask.request();
    });
    context.onEvent((partition, index, event) -> {
      if (ProtectedPorts.isChangedBy(event) || event instanceof NetworkEvent.PartitionRestored) {
        haveDetoursChanged.set(true);
      }
    });
    planTask.runOn(event ->
        (CoalescingTask.isTopologyChange(event)
                || event instanceof NetworkEvent.GroupChanged
                || context.rules().changedBy(event).isPresent())
            && context.leadsCluster());
    context.every(TIMEOUT_CHECK_INTERVAL, this::plan);
    context.onClusterLeader(this::plan);
  }

  private void publish() {
    planner.filter(any -> context.leadsCluster()).ifPresent(IntentPlanner::publishStatuses);
  }

  private void plan() {
    if (!context.leadsCluster()) {
      rules.handOver();
      planner = Optional.empty();
      changedKeys.clear();
      return;
    }
    long now = context.nanoTime();
    if (now - nextTryNanos < 0) {
      return;
    }
    Optional<IntentPlanner> before = planner;
    planner = Optional.empty();
    nextTryNanos = now + FAILURE_BACKOFF.toNanos(); // stays in effect if the code below throws
    Set<String> keys = new HashSet<>(changedKeys);
    changedKeys.removeAll(keys);
    IntentPlanner current =
        before.orElseGet(() ->
            new IntentPlanner(
                context, intents, statuses, rules, planTask::request, publishTask::request));
    current.update(keys, haveDetoursChanged.getAndSet(false));
    planner = Optional.of(current);
    nextTryNanos = now;
  }
}
