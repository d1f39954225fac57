package io.vantage.server.backup;

import static java.util.stream.Collectors.toSet;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.util.concurrent.Uninterruptibles;
import io.vantage.apps.intent.Intent;
import io.vantage.apps.intent.Intents;
import io.vantage.cluster.Cluster;
import io.vantage.cluster.PartitionId;
import io.vantage.concurrent.Async;
import io.vantage.model.DatapathId;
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
import io.vantage.server.apps.supervisor.DesiredApp;
import io.vantage.server.apps.supervisor.Release;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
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

  /** The configuration key that is set when a restore has completed. */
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
    return new BackupFile(created, state, jars);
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
    return new DesiredState(
        state.switches(),
        state.meters().stream().filter(meter -> !isInternalOwner.test(meter.owner())).toList(),
        state.groups().stream().filter(group -> !isInternalOwner.test(group.owner())).toList(),
        state.flows().stream().filter(rule -> !isInternalOwner.test(rule.owner())).toList(),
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
   */
  public Difference restore(BackupFile backup, boolean dryRun) {
    // A running app keeps its own facts true. Older ones could open a denial for a moment.
    Predicate<String> willRun =
        app ->
            Optional.ofNullable(backup.state().configuration().get(DesiredApp.key(app)))
                .flatMap(DesiredApp::parse)
                .map(DesiredApp::run)
                .orElseGet(() -> apps.runsByDefault(app));
    Difference difference =
        new Difference(
            withoutInternals(read(false), willRun),
            assignPartitions(withoutInternals(backup.state(), willRun)));
    if (!dryRun) {
      backup.jars().forEach(jar -> Await.result(apps.jars.share(jar), TIMEOUT, NO_MAJORITY));
      apply(difference);
      if (!view.configuration().containsKey(RESTORED_KEY)) {
        commit(List.of(new NetworkCommand.SetConfiguration(RESTORED_KEY, "true")), INTERRUPTED);
      }
    }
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
      DatapathId id = each.sw().id();
      switches.add(
          samePartitions && assignment.isRegional(id)
              ? each
              : new KnownSwitch(each.sw(), assignment.choose(id, cluster.ids(), data, Map.of())));
    }
    return new DesiredState(
        switches,
        state.meters(),
        state.groups(),
        state.flows(),
        state.entries(),
        state.configuration());
  }

  /** Commits the changes, and returns when this replica has applied them. */
  void apply(Difference difference) {

    List<List<NetworkCommand>> windows = new ArrayList<>();
    difference.steps(view).forEach(step -> windows.addAll(windows(step)));
    windows.forEach(window -> commit(window, INTERRUPTED));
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
