package io.vantage.runtime.apps;

import io.vantage.cluster.PartitionId;
import io.vantage.concurrent.Async;
import io.vantage.concurrent.WarningLimiter;
import io.vantage.model.DatapathId;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.ReservedMetadata;
import io.vantage.network.AppTables;
import io.vantage.network.CommandRejectedException;
import io.vantage.network.FactStore;
import io.vantage.network.Fence;
import io.vantage.network.FencedNetwork;
import io.vantage.network.Network;
import io.vantage.network.NetworkCommand;
import io.vantage.network.OutdatedDecisionException;
import io.vantage.network.Receipt;
import io.vantage.network.RuleOwnership;
import io.vantage.network.StateKey;
import io.vantage.network.store.NetworkCommands;
import io.vantage.northbound.AppCounter;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/** Commits the changes of one app instance, for as long as it runs. Thread-safe. */
final class AppCommits {
  private static final int MAX_FACTS_PER_STEP = 256;

  private final AppRuntime app;

  /** Adds the fences of the app's run, and those of {@link #fencedBy}. */
  final Network network;

  private final WarningLimiter log;

  AppCommits(AppRuntime app, Network network) {
    this(
        app,
        new FencedNetwork(network, () -> List.of(Fence.ofApp(network.view(), app.name))),
        new WarningLimiter(LoggerFactory.getLogger(AppCommits.class), 1, Duration.ofMinutes(1)));
  }

  private AppCommits(AppRuntime app, Network network, WarningLimiter log) {
    this.app = app;
    this.network = network;
    this.log = log;
  }

  /** Returns an object whose changes count only while a further fence holds. */
  AppCommits fencedBy(Fence fence) {
    return new AppCommits(app, new FencedNetwork(network, () -> List.of(fence)), log);
  }

  CompletableFuture<Receipt> submit(NetworkCommand command) {
    return logFailure(commit(command));
  }

  CompletableFuture<Receipt> commit(NetworkCommand command) {
    return unlessStopped(() -> network.change(() -> command));
  }

  /**
   * Makes a change unless the app has been stopped. A callback may still run after the stop, and
   * must not recreate rules or state that have been deleted.
   */
  <T> CompletableFuture<T> unlessStopped(Supplier<CompletableFuture<T>> change) {
    return app.thread.isClosed()
        ? CompletableFuture.failedFuture(new IllegalStateException("the app has been stopped"))
        : change.get();
  }

  CompletableFuture<Collection<Receipt>> submit(List<? extends NetworkCommand> commands) {
    return logFailure(commitAll(commands));
  }

  private CompletableFuture<Collection<Receipt>> commitAll(
      List<? extends NetworkCommand> commands) {
    List<CompletableFuture<Receipt>> commits = commands.stream().map(this::commit).toList();
    return Async.allOf(commits)
        .thenApply(done -> commits.stream().map(CompletableFuture::join).toList());
  }

  private <T> CompletableFuture<T> logFailure(CompletableFuture<T> commit) {
    return app.forApp(
        commit.whenComplete((done, error) -> {
          if (error != null && !(Async.unwrap(error) instanceof OutdatedDecisionException)) {
            log.warn("could not commit a change of app {}", app.name, error);
          }
        }));
  }

  CompletableFuture<?> claimTable() {
    return logFailure(app.table.use(CompletableFuture::completedFuture));
  }

  /** Returns a rule of a user's app as it is stored. */
  FlowRule place(FlowRule rule, int table) {
    ReservedMetadata.checkUntouched(rule.actions());
    return AppTables.place(
        rule.toBuilder().owner(app.name).build(), table, network.view().topology());
  }

  /** Returns a rule as it is stored. Until an app has its table, it has no stored rules there. */
  FlowRule asStored(FlowRule rule) {
    if (app.isBuiltIn()) {
      return rule.owner().equals(app.name) ? rule : rule.toBuilder().owner(app.name).build();
    }
    return app.table.number().map(table -> place(rule, table)).orElse(rule);
  }

  FlowKey asStored(FlowKey key) {
    return app.isBuiltIn()
        ? key
        : app.table
            .number()
            .map(table -> AppTables.place(key, table, network.view().topology()))
            .orElse(key);
  }

  CompletableFuture<Collection<Receipt>> addFlows(Collection<FlowRule> given) {
    List<FlowRule> rules = List.copyOf(given);
    return logFailure(
        app.isBuiltIn() || rules.isEmpty()
            ? commitAll(
                NetworkCommands.addFlows(
                    rules.stream()
                        .map(rule -> rule.owner().isEmpty() ? asStored(rule) : rule)
                        .toList()))
            : app.table.use(
                table -> addPlaced(rules.stream().map(rule -> place(rule, table)).toList())));
  }

  CompletableFuture<Collection<Receipt>> addPlaced(List<FlowRule> rules) {
    app.apps.quota.admit(rules);
    app.addedRules.added(rules);
    return commitAll(NetworkCommands.addAppFlows(rules, network.view()));
  }

  CompletableFuture<Collection<Receipt>> removeFlows(Collection<FlowKey> given) {
    List<FlowKey> keys = List.copyOf(given);
    return logFailure(
        app.isBuiltIn() || keys.isEmpty()
            ? commitAll(NetworkCommands.removeFlows(keys))
            : app.table.use(table -> removePlaced(keys.stream().map(this::asStored).toList())));
  }

  /**
   * A key is also removed if its rule is not visible yet, because the app may have just added it.
   */
  CompletableFuture<Collection<Receipt>> removePlaced(List<FlowKey> keys) {
    keys.forEach(key -> RuleOwnership.requireOwnRule(network.view(), key, app.name));
    app.addedRules.removed(keys);
    return commitAll(NetworkCommands.removeFlows(keys));
  }

  CompletableFuture<Receipt> changeGroup(DatapathId dpid, int id, NetworkCommand change) {
    return ifOwn(
        () -> RuleOwnership.requireOwnGroup(network.view(), dpid, id, app.name),
        () -> submit(change));
  }

  CompletableFuture<Receipt> changeMeter(DatapathId dpid, int id, NetworkCommand change) {
    return ifOwn(
        () -> RuleOwnership.requireOwnMeter(network.view(), dpid, id, app.name),
        () -> submit(change));
  }

  private <T> CompletableFuture<T> ifOwn(Runnable check, Supplier<CompletableFuture<T>> change) {
    try {
      if (!app.isBuiltIn()) {
        check.run();
      }
      return change.get();
    } catch (CommandRejectedException e) {
      return logFailure(CompletableFuture.failedFuture(e));
    }
  }

  AppCounter counter(String owner, String name) {
    StateKey key = new StateKey(owner, StateKey.COUNTERS, name);
    return new AppCounter() {
      @Override
      public long get() {
        return network.view().state(key).map(entry -> Long.parseLong(entry.value())).orElse(0L);
      }

      @Override
      public CompletableFuture<Long> add(long delta) {
        PartitionId partition = network.view().partitionOf(key);
        return app.forApp(
            commit(new NetworkCommand.AddToCounter(partition, key, delta))
                .thenApply(Receipt::value));
      }
    };
  }

  CompletableFuture<Boolean> publish(Collection<? extends Record> facts) {
    return submit(
            FactStore.nextChanges(network.view(), app.name, facts).stream()
                .limit(MAX_FACTS_PER_STEP)
                .toList())
        .thenApply(receipts -> !receipts.isEmpty());
  }
}
