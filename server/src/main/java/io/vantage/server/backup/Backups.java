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
import io.vantage.network.DesiredState;
import io.vantage.network.DesiredState.KnownSwitch;
import io.vantage.network.LocalView;
import io.vantage.network.Network;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkCommand.AddToCounter;
import io.vantage.network.NetworkCommand.ForgetState;
import io.vantage.network.NetworkCommand.RemoveConfiguration;
import io.vantage.network.NetworkCommands;
import io.vantage.network.NetworkTypes;
import io.vantage.network.StateKey;
import io.vantage.server.admin.Await;
import io.vantage.server.api.ApiException;
import io.vantage.server.apps.AppControl;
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
 * Reads the desired state of a running cluster, and brings it to another. Thread-safe. Methods
 * block, with deadlines, and fail with a {@link ApiException}.
 *
 * @param view the view of {@code network}
 * @param assignment chooses partitions for restored switches
 * @param isInternalOwner owners whose rules and state are neither read nor changed
 * @param isInternalKey the same for configuration keys, which hold only in this cluster
 */
public record Backups(
    Cluster cluster,
    Network network,
    LocalView view,
    AppControl apps,
    Assignment assignment,
    Predicate<String> isInternalOwner,
    Predicate<String> isInternalKey) {

  /** The configuration key that a cluster has once a restore into it has been completed. */
  public static final String RESTORED_KEY = "backup.restored";

  /** Longer than the cluster's own deadlines. */
  private static final Duration DEADLINE = Duration.ofSeconds(30);

  /** Attempts to read the state, and by how much the pause between them grows. */
  private static final int ATTEMPTS = 20;

  private static final Duration PAUSE = Duration.ofMillis(20);

  /** Limits of what is under way at once, so that other requests get their turn. */
  private static final int WINDOW_COMMANDS = 256;

  private static final int WINDOW_BYTES = 256 << 10;

  private static final String NO_MAJORITY =
      "nothing was read or changed: a partition commits nothing, or this replica lags behind";

  private static final String INTERRUPTED =
      "not committed by the deadline; a part may have changed, so send it again";

  /**
   * Returns a backup.
   *
   * @param stale see {@link #read}
   */
  public BackupFile backup(boolean stale) {
    Instant begun = Instant.now();
    DesiredState state = read(stale);
    List<byte[]> jars = new ArrayList<>();
    BackupFile.installed(state)
        .forEach(
            (name, app) -> {
              String missing = "no replica provides the jar of app " + name;
              CompletableFuture<byte[]> jar =
                  apps.jars
                      .of(app)
                      .exceptionallyCompose(
                          e -> CompletableFuture.failedFuture(ApiException.unavailable(missing)));
              jars.add(Await.result(jar, DEADLINE, missing));
            });
    return new BackupFile(begun, state, jars);
  }

  /**
   * Returns the state, with every change that was acknowledged before the call.
   *
   * @param stale whether what this replica has applied is enough, which needs no majority
   */
  DesiredState read(boolean stale) {
    if (stale && !cluster.isOperational()) {
      throw ApiException.unavailable(
          "this replica has not caught up since its start, or has a fault, so its copy may be incomplete; GET /health says why, and another replica may be ready");
    }
    for (int attempt = 0; attempt < (stale ? 1 : ATTEMPTS); attempt++) {
      Uninterruptibles.sleepUninterruptibly(PAUSE.multipliedBy(attempt));
      List<PartitionId> data = view.dataPartitions();
      if (!stale) {
        commit(barriers(data), NO_MAJORITY);
      }
      Optional<DesiredState> state = view.desired(data);
      if (state.isPresent()) {
        return withoutInternals(state.get());
      }
    }
    throw ApiException.unavailable("a switch is between two partitions on this replica; try again");
  }

  /** Returns a command for each partition that changes nothing: no key or app has an empty name. */
  private static List<NetworkCommand> barriers(List<PartitionId> data) {
    List<NetworkCommand> all = new ArrayList<>(List.of(new RemoveConfiguration("")));
    data.forEach(partition -> all.add(new ForgetState(partition, "")));
    return all;
  }

  private DesiredState withoutInternals(DesiredState state) {
    return new DesiredState(
        state.switches(),
        state.meters(),
        state.groups(),
        state.flows().stream().filter(rule -> !isInternalOwner.test(rule.owner())).toList(),
        Maps.filterKeys(
            state.entries(), key -> !isInternalOwner.test(key.app()) && !isIntentStatus(key)),
        Maps.filterKeys(
            state.configuration(), key -> !isInternalKey.test(key) && !key.equals(RESTORED_KEY)));
  }

  /** A status names the version of its intent, which differs after a restore; the app renews it. */
  private static boolean isIntentStatus(StateKey key) {
    return key.app().equals(Intent.OWNER)
        && key.collection().equals(StateKey.ofMap(Intents.STATUS_MAP));
  }

  /**
   * Makes the state that of a backup, and returns what differed. Not atomic; after a failure, a
   * second call does the rest.
   *
   * @param dryRun whether to change nothing
   */
  public Difference restore(BackupFile backup, boolean dryRun) {
    Difference difference = new Difference(read(false), placed(withoutInternals(backup.state())));
    if (!dryRun) {
      backup.jars().forEach(jar -> Await.result(apps.jars.share(jar), DEADLINE, NO_MAJORITY));
      apply(difference);
      if (!view.configuration().containsKey(RESTORED_KEY)) {
        commit(List.of(new NetworkCommand.SetConfiguration(RESTORED_KEY, "true")), INTERRUPTED);
      }
    }
    return difference;
  }

  /**
   * Switches keep their partitions if they were in just those of this cluster; else they spread.
   */
  private DesiredState placed(DesiredState state) {
    List<PartitionId> data = view.dataPartitions();
    boolean fits =
        state.switches().stream()
            .map(KnownSwitch::partition)
            .collect(toSet())
            .equals(Set.copyOf(data));
    List<KnownSwitch> switches = new ArrayList<>();
    for (KnownSwitch each : state.switches()) {
      DatapathId id = each.sw().id();
      switches.add(
          fits && assignment.isRegional(id)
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

  /** Commits a difference; returns when this replica shows it. */
  void apply(Difference difference) {

    List<List<NetworkCommand>> windows = new ArrayList<>();
    difference.steps(view).forEach(step -> windows.addAll(windows(step)));
    windows.forEach(window -> commit(window, INTERRUPTED));
  }

  /** Splits a step into what may be under way at once; refuses a command that is too large. */
  private static List<List<NetworkCommand>> windows(List<? extends NetworkCommand> step) {
    List<List<NetworkCommand>> windows = new ArrayList<>();
    int room = 0;
    for (NetworkCommand command : step) {
      int bytes = NetworkTypes.CODEC.encode(command).length;
      if (bytes > NetworkCommands.MAX_BYTES) {
        throw ApiException.badRequest(
            "body",
            "has an item of %d bytes, but at most %d fit: %.200s"
                .formatted(bytes, NetworkCommands.MAX_BYTES, command));
      } else if (room <= 0) {
        windows.add(new ArrayList<>());
        room = WINDOW_BYTES;
      }
      Iterables.getLast(windows).add(command);
      room -= Math.max(bytes, WINDOW_BYTES / WINDOW_COMMANDS);
    }
    return windows;
  }

  /** Adds to a counter of an app, and returns its new value. */
  long count(StateKey counter, long delta) {
    PartitionId partition = view.partitionOf(counter);
    return Await.result(
            network.submit(new AddToCounter(partition, counter, delta)), DEADLINE, NO_MAJORITY)
        .value();
  }

  private void commit(List<NetworkCommand> commands, String late) {
    Await.result(
        Async.allOf(commands.stream().map(each -> network.change(() -> each)).toList()),
        DEADLINE,
        late);
  }
}
