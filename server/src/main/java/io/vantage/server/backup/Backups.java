package io.vantage.server.backup;

import static java.util.stream.Collectors.toSet;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.common.util.concurrent.Uninterruptibles;
import io.vantage.apps.acl.Acl;
import io.vantage.apps.intent.Intent;
import io.vantage.apps.intent.Intents;
import io.vantage.cluster.Cluster;
import io.vantage.cluster.PartitionId;
import io.vantage.concurrent.Async;
import io.vantage.model.DatapathId;
import io.vantage.model.SwitchInfo;
import io.vantage.network.Assignment;
import io.vantage.network.FactStore;
import io.vantage.network.Network;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkCommand.AddToCounter;
import io.vantage.network.NetworkCommand.ForgetState;
import io.vantage.network.NetworkCommand.RemoveConfiguration;
import io.vantage.network.StateKey;
import io.vantage.network.store.DesiredState;
import io.vantage.network.store.DesiredState.KnownSwitch;
import io.vantage.network.store.LocalView;
import io.vantage.network.store.NetworkCommands;
import io.vantage.network.store.NetworkTypes;
import io.vantage.server.admin.Await;
import io.vantage.server.api.ApiException;
import io.vantage.server.apps.AppControl;
import io.vantage.server.apps.BuiltInApps;
import io.vantage.server.apps.ListedApps;
import io.vantage.server.apps.supervisor.DesiredApp;
import io.vantage.server.apps.supervisor.Release;
import io.vantage.server.security.Tokens;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * Reads the desired state of a running cluster, and restores it in the same or another cluster.
 *
 * <p>This class is thread-safe. Its methods block, always with a timeout, and report failures with
 * an {@link ApiException}.
 *
 * @param view the view of {@code network}
 * @param assignment chooses partitions for restored switches
 * @param isInternalOwner selects the owners whose rules and state are neither backed up nor
 *     restored
 * @param isInternalKey selects the configuration keys that are neither backed up nor restored,
 *     because they are valid only in this cluster
 */
public record Backups(
    Cluster cluster,
    Network network,
    LocalView view,
    AppControl apps,
    Assignment assignment,
    Predicate<String> isInternalOwner,
    Predicate<String> isInternalKey) {

  /** The configuration key that is set when a restore or an import has completed. */
  public static final String RESTORED_KEY = "backup.restored";

  /** The timeout of each step. It is longer than the cluster's own timeouts. */
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** The maximum number of attempts to read a consistent state. */
  private static final int MAX_ATTEMPTS = 20;

  /** The amount by which the pause grows with each attempt. */
  private static final Duration BACKOFF_STEP = Duration.ofMillis(20);

  /** The maximum number of commands in flight. It keeps a restore from starving other requests. */
  private static final int WINDOW_COMMANDS = 256;

  /** The maximum total size of the commands in flight. */
  private static final int WINDOW_BYTES = 256 << 10;

  private static final String NO_MAJORITY =
      "nothing was read or changed: a partition commits nothing, or this replica lags behind";

  private static final String INTERRUPTED =
      "not committed by the deadline. A part may have changed, so send it again";

  /**
   * Creates a backup of the current state.
   *
   * @param stale see {@link #read}
   */
  public BackupFile backup(boolean stale) {
    Instant created = Instant.now();
    DesiredState state = read(stale);
    List<byte[]> jars = new ArrayList<>();
    BackupFile.installed(state)
        .forEach((name, app) -> {
          String missing = "no replica provides the jar of app " + name;
          for (Release release : app.releases().distinct().toList()) {
            CompletableFuture<byte[]> jar =
                apps.jars
                    .of(release)
                    .exceptionallyCompose(
                        e -> CompletableFuture.failedFuture(ApiException.unavailable(missing)));
            jars.add(Await.result(jar, TIMEOUT, missing));
          }
        });
    return new BackupFile(created, with(Tokens.issuedIn(view.configuration()), state), jars);
  }

  private static DesiredState with(Map<String, String> entries, DesiredState state) {
    Map<String, String> configuration = new TreeMap<>(state.configuration());
    configuration.putAll(entries);
    return state.withConfiguration(configuration);
  }

  /**
   * Returns the desired state, including every change that was acknowledged before this call.
   *
   * @param stale whether to return this replica's local copy instead, which may be out of date but
   *     needs no majority
   */
  DesiredState read(boolean stale) {
    if (stale && !cluster.isOperational()) {
      throw ApiException.unavailable(
          "this replica has not caught up since its start, or has a fault, so its copy may be incomplete. GET /health says why, and another replica may be ready");
    }
    for (int attempt = 0; attempt < (stale ? 1 : MAX_ATTEMPTS); attempt++) {
      Uninterruptibles.sleepUninterruptibly(BACKOFF_STEP.multipliedBy(attempt));
      List<PartitionId> data = view.dataPartitions();
      if (!stale) {
        commit(barriers(data), NO_MAJORITY);
      }
      Optional<DesiredState> state = view.desired(data);
      if (state.isPresent()) {
        return withoutInternals(state.get(), app -> false);
      }
    }
    throw ApiException.unavailable("a switch is between two partitions on this replica. Try again");
  }

  /**
   * Returns a no-op command for each partition. The commands change nothing, because no key and no
   * app has an empty name.
   */
  private static List<NetworkCommand> barriers(List<PartitionId> data) {
    List<NetworkCommand> all = new ArrayList<>(List.of(new RemoveConfiguration("")));
    data.forEach(partition -> all.add(new ForgetState(partition, "")));
    return all;
  }

  private DesiredState withoutInternals(DesiredState state, Predicate<String> skipsFactsOf) {
    DesiredState others = state.without((owner, _) -> isInternalOwner.test(owner));
    return new DesiredState(
        state.switches(),
        others.meters(),
        others.groups(),
        others.flows().stream().filter(TimedRules::isSaved).toList(),
        Maps.filterKeys(
            state.entries(),
            key ->
                !isInternalOwner.test(key.app())
                    && !isIntentStatus(key)
                    && FactStore.publisherOf(key).filter(skipsFactsOf).isEmpty()),
        Maps.filterKeys(
            state.configuration(), key -> !isInternalKey.test(key) && !key.equals(RESTORED_KEY)));
  }

  /**
   * Returns whether an entry is the status of an intent. A status is not backed up, because it
   * refers to a version of the intent that changes in a restore. The intents app writes it again.
   */
  private static boolean isIntentStatus(StateKey key) {
    return key.app().equals(Intent.OWNER)
        && key.collection().equals(StateKey.ofMap(Intents.STATUS_MAP));
  }

  /**
   * Restores a backup, and returns the changes that this required. The restore is not atomic. If it
   * fails, a second call applies the remaining changes.
   *
   * @param dryRun whether to only compute the changes, without applying them
   * @param settle waits until the switches have caught up with the changes so far
   */
  public Difference restore(BackupFile backup, boolean dryRun, Runnable settle) {
    DesiredState restored = ListedApps.inferredFromRules(migrated(backup.state()));
    // A running app keeps its own facts true. Older ones could open a denial for a moment.
    Predicate<String> willRun = app -> runsIn(restored, app);
    // The same holds for the rules that it computes for a connected switch. Any other switch needs
    // them when it connects.
    Set<DatapathId> connected = Set.copyOf(view.topology().connected());
    Set<String> computing = Set.copyOf(Sets.filter(BuiltInApps.names(), willRun::test));
    BiPredicate<String, DatapathId> isComputed =
        (owner, dpid) -> computing.contains(owner) && connected.contains(dpid);

    DesiredState current = withoutInternals(read(false), willRun).without(isComputed);
    DesiredState saved = withoutInternals(restored, willRun).without(isComputed);
    Duration age = Duration.between(backup.created(), Instant.now());
    DesiredState target =
        with(
                Tokens.toRestore(backup.state().configuration(), view.configuration()),
                assignPartitions(with(listedAppsFor(saved), saved)))
            .withFlows(TimedRules.aged(saved.flows(), age, current.flows()));
    Difference difference = plan(current, target);
    if (!dryRun) {
      backup.jars().forEach(jar -> Await.result(apps.jars.share(jar), TIMEOUT, NO_MAJORITY));
      apply(current, target, settle);
    }
    return difference;
  }

  /** The apps that this replica lists go on, unless the backup says otherwise. */
  private Map<String, String> listedAppsFor(DesiredState saved) {
    return Maps.filterKeys(
        apps.withListedApps(saved.configuration()), isInternalKey.negate()::test);
  }

  private boolean runsIn(DesiredState state, String app) {
    return Optional.ofNullable(state.configuration().get(DesiredApp.key(app)))
        .flatMap(DesiredApp::parse)
        .map(DesiredApp::run)
        .orElseGet(() -> apps.runsByDefault(app));
  }

  private static DesiredState migrated(DesiredState state) {
    try {
      return OldTables.migrate(state);
    } catch (IllegalArgumentException e) {
      throw ApiException.badRequest("body", "cannot be migrated: " + e.getMessage());
    }
  }

  /**
   * Returns the changes that lead to a state.
   *
   * @throws ApiException if this cluster would refuse one of them halfway
   */
  Difference plan(DesiredState current, DesiredState target) {
    Optional<String> tooLarge = target.appThatOverflows(view::partitionOf);
    if (tooLarge.isPresent()) {
      throw ApiException.badRequest(
          "body",
          "has more entries of app %s than fit into this cluster. Use one that was created with more partitions"
              .formatted(tooLarge.get()));
    }
    Difference difference = new Difference(current, TimedRules.keptIn(target, current));
    difference.steps(view).forEach(Backups::windows);
    return difference;
  }

  /**
   * Assigns the switches of a backup to partitions. They keep their partitions if the backup uses
   * exactly the partitions of this cluster, and if the assignment policy is {@code regional}.
   * Otherwise, they are assigned again.
   */
  private DesiredState assignPartitions(DesiredState state) {
    List<PartitionId> data = view.dataPartitions();
    boolean samePartitions =
        state.switches().stream()
            .map(KnownSwitch::partition)
            .collect(toSet())
            .equals(Set.copyOf(data));
    List<KnownSwitch> switches = new ArrayList<>();
    for (KnownSwitch each : state.switches()) {
      switches.add(
          samePartitions && assignment.isRegional(each.sw().id()) ? each : assign(each.sw()));
    }
    return state.withSwitches(switches);
  }

  /** Chooses the partition of a switch that is not connected. */
  KnownSwitch assign(SwitchInfo sw) {
    return new KnownSwitch(
        sw, assignment.choose(sw.id(), cluster.ids(), view.dataPartitions(), Map.of()));
  }

  /** Commits the changes that lead to a state, and returns when this replica has applied them. */
  void apply(DesiredState current, DesiredState target, Runnable settle) {
    DesiredState reached = current;
    boolean hasChanged = false;
    for (DesiredState stage :
        FirewallStages.between(
            current, TimedRules.keptIn(target, current), state -> runsIn(state, Acl.NAME))) {
      Difference difference = new Difference(reached, stage);
      if (hasChanged && !difference.isEmpty()) {
        settle.run();
      }
      for (List<? extends NetworkCommand> step : difference.steps(view)) {
        windows(step).forEach(window -> commit(window, INTERRUPTED));
      }
      hasChanged |= !difference.isEmpty();
      reached = stage;
    }
    if (!view.configuration().containsKey(RESTORED_KEY)) {
      commit(List.of(new NetworkCommand.SetConfiguration(RESTORED_KEY, "true")), INTERRUPTED);
    }
  }

  /**
   * Splits a step into windows of commands that may be in flight together. Rejects a command that
   * is too large.
   */
  private static List<List<NetworkCommand>> windows(List<? extends NetworkCommand> step) {
    List<List<NetworkCommand>> windows = new ArrayList<>();
    int bytesLeft = 0;
    for (NetworkCommand command : step) {
      int bytes = NetworkTypes.CODEC.encode(command).length;
      if (bytes > NetworkCommands.MAX_BYTES) {
        throw ApiException.badRequest(
            "body",
            "has an item of %d bytes, but at most %d fit: %.200s"
                .formatted(bytes, NetworkCommands.MAX_BYTES, command));
      } else if (bytesLeft <= 0) {
        windows.add(new ArrayList<>());
        bytesLeft = WINDOW_BYTES;
      }
      Iterables.getLast(windows).add(command);
      bytesLeft -= Math.max(bytes, WINDOW_BYTES / WINDOW_COMMANDS);
    }
    return windows;
  }

  /** Adds to a counter of an app, and returns its new value. */
  long count(StateKey counter, long delta) {
    PartitionId partition = view.partitionOf(counter);
    return Await.result(
            network.submit(new AddToCounter(partition, counter, delta)), TIMEOUT, NO_MAJORITY)
        .value();
  }

  private void commit(List<NetworkCommand> commands, String timeoutMessage) {
    Await.result(
        Async.allOf(commands.stream().map(each -> network.change(() -> each)).toList()),
        TIMEOUT,
        timeoutMessage);
  }
}
