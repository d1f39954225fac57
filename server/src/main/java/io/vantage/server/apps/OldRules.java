package io.vantage.server.apps;

import com.google.common.collect.Lists;
import io.vantage.cluster.Cluster;
import io.vantage.cluster.Rpc;
import io.vantage.concurrent.Async;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.Fence;
import io.vantage.network.Fences;
import io.vantage.network.Network;
import io.vantage.network.NetworkView;
import io.vantage.network.store.NetworkCommands;
import io.vantage.northbound.DesiredRules;
import io.vantage.runtime.apps.AddedRules;
import io.vantage.runtime.apps.Apps;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the rules that the old version of a Java app has left, because they could let packets
 * pass that the new version would block. The instances on the replicas add their rules at different
 * times. So a rule is removed only when all replicas that answer have run the new version for a
 * moment, and none of them has added it again. Thread-safe.
 */
final class OldRules implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(OldRules.class);
  private static final Rpc<Candidates, Needed> ASK =
      Rpc.of("apps.rules.needed", Candidates.class, Needed.class);
  private static final Rpc<Candidates, Rpc.Empty> REMOVED =
      Rpc.of("apps.rules.removed", Candidates.class);

  /** The time that a new instance gets to add its rules again. */
  private static final Duration GRACE = Duration.ofSeconds(2);

  private static final Duration RETRY_DELAY = Duration.ofMillis(500);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final int KEYS_PER_CALL = 1_000;

  private final Cluster cluster;
  private final Network network;
  private final Apps apps;
  private final Fences fences;
  private final ScheduledExecutorService worker = Async.thread("old-rules");
  private final Map<String, Start> lastStarts = new ConcurrentHashMap<>();

  private record Start(String app, String sha256, long nanos) {
    boolean isOlderThan(Duration age) {
      return System.nanoTime() - nanos >= age.toNanos();
    }
  }

  private record Candidates(String app, String sha256, List<FlowKey> keys) {}

  /**
   * The answer of a replica.
   *
   * @param isReady whether it has run the new version for long enough
   */
  private record Needed(boolean isReady, List<FlowKey> keys) {}

  OldRules(Cluster cluster, Network network, Apps apps) {
    this.cluster = cluster;
    this.network = network;
    this.apps = apps;
    this.fences = new Fences(network);
  }

  /** Starts to answer the other replicas. */
  void start() {
    ASK.serve(cluster.messaging(), (_, asked) -> CompletableFuture.completedFuture(needed(asked)));
    REMOVED.serve(
        cluster.messaging(),
        (_, removed) -> {
          instanceFor(removed).ifPresent(instance -> instance.restore(removed.keys));
          return Rpc.acknowledge();
        });
  }

  private Needed needed(Candidates asked) {
    return instanceFor(asked)
        .map(instance -> new Needed(true, instance.neededAmong(asked.keys)))
        .orElse(new Needed(false, List.of()));
  }

  private Optional<AddedRules> instanceFor(Candidates asked) {
    return Optional.ofNullable(lastStarts.get(asked.app))
        .filter(start -> start.sha256.equals(asked.sha256) && start.isOlderThan(GRACE))
        .flatMap(start -> apps.addedRulesOf(start.app));
  }

  /** Notes that a version of an app has started on this replica. */
  void started(String app, String sha256) {
    Start start = new Start(app, sha256, System.nanoTime());
    Start before = lastStarts.put(app, start);
    if (before != null && !before.sha256.equals(sha256)) {
      // A paused replica must not remove the new version's rules for an earlier upgrade.
      var _ = fences.begin(Fence.ofCopy(network.view(), app).next(System.currentTimeMillis()));
      removeAfter(GRACE, start);
    }
  }

  private void removeAfter(Duration delay, Start start) {
    Async.tryExecute(
        task -> worker.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS), () -> remove(start));
  }

  private void remove(Start start) {
    if (!start.equals(lastStarts.get(start.app)) || !apps.runs(start.app)) {
      return;
    } else if (start.isOlderThan(AddedRules.LIFETIME)) {
      LOG.warn(
          "app {} may still have rules of its old version, because some replicas do not run the new one. To remove them, stop the app and start it again",
          start.app);
      return;
    }
    NetworkView view = network.view();
    List<Fence> run = Fence.ofRemoval(view, start.app);
    List<FlowKey> keys =
        view.assignments().keySet().stream()
            .flatMap(dpid -> DesiredRules.requestedBy(view, dpid, start.app).rules().stream())
            // Drop rules go last, so that none opens the way for another rule.
            .sorted(Comparator.comparing(FlowRule::drops))
            .map(FlowRule::key)
            .toList();
    CompletableFuture<Boolean> isDone = CompletableFuture.completedFuture(true);
    for (List<FlowKey> part : Lists.partition(keys, KEYS_PER_CALL)) {
      isDone =
          isDone.thenComposeAsync(
              goesOn ->
                  goesOn
                      ? removeUnneeded(start, part, run)
                      : CompletableFuture.completedFuture(false),
              worker);
    }
    var _ =
        isDone.whenComplete((done, error) -> {
          if (error != null || !done) {
            removeAfter(RETRY_DELAY, start);
          }
        });
  }

  private CompletableFuture<Boolean> removeUnneeded(
      Start start, List<FlowKey> keys, List<Fence> run) {
    return ASK.callAll(cluster, new Candidates(start.app, start.sha256, keys), TIMEOUT)
        .thenCompose(answers -> {
          if (2 * answers.size() <= cluster.ids().size()
              || !answers.values().stream().allMatch(Needed::isReady)) {
            return CompletableFuture.completedFuture(false);
          }
          Set<FlowKey> needed =
              answers.values().stream()
                  .flatMap(each -> each.keys.stream())
                  .collect(Collectors.toSet());
          List<FlowKey> old = keys.stream().filter(key -> !needed.contains(key)).toList();
          return Async.allOf(
                  NetworkCommands.removeFlows(old).stream()
                      .map(removal -> network.submit(removal.fencedBy(run)))
                      .toList())
              // An instance may have added one of these rules just after its answer.
              .thenCompose(_ ->
                  REMOVED.callAll(cluster, new Candidates(start.app, start.sha256, old), TIMEOUT))
              .thenApply(_ -> true);
        });
  }

  @Override
  public void close() {
    worker.shutdownNow();
  }
}
