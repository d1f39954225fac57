package io.vantage.server.apps;

import com.google.common.collect.Sets;
import io.vantage.apps.fragments.Fragments;
import io.vantage.apps.intent.Intent;
import io.vantage.concurrent.Async;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.Network;
import io.vantage.network.NetworkCommand;
import io.vantage.network.OutdatedDecisionException;
import io.vantage.network.StaleVersionException;
import io.vantage.network.store.DesiredState;
import io.vantage.server.apps.supervisor.DesiredApp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the apps of {@code --apps} or the configuration file in the cluster, so that they survive
 * a restore, and a restart without that list. A list never overrides a request to start or stop an
 * app. Taking an app off the list stops it only if it forwards, because that is how users choose
 * another way to forward. Thread-safe.
 */
public final class ListedApps {
  private static final Logger LOG = LoggerFactory.getLogger(ListedApps.class);

  /** The stored state of an app that only a list has started. */
  private static final String LISTED = DesiredApp.builtIn(true).text();

  final Set<String> names;
  private final Network network;
  private final Path directory;

  /**
   * Creates the list of this start.
   *
   * @param directory the replica's directory for apps
   */
  ListedApps(Network network, Set<String> names, Path directory) {
    this.network = network;
    this.names = names;
    this.directory = directory;
  }

  /** Returns a replica's directory for apps. */
  public static Path directoryIn(Path dataDirectory) {
    return dataDirectory.resolve("apps");
  }

  /** Returns the list with which a replica has last started, unless it is new. */
  public static Optional<List<String>> last(Path dataDirectory) {
    return read(directoryIn(dataDirectory));
  }

  private static Path file(Path directory) {
    return directory.resolve("start").resolve("listed");
  }

  private static Optional<List<String>> read(Path directory) {
    try {
      return Optional.of(Files.readString(file(directory)).lines().toList())
          .filter(BuiltInApps.names()::containsAll);
    } catch (IOException missingOrDamaged) {
      return Optional.empty();
    }
  }

  /**
   * Returns a backup's state with the apps that a list had started. Release 1.0.0 did not store
   * them, but it stored each stop. So an app that has rules and no state was running. The new
   * cluster's own list chooses the app that forwards.
   */
  public static DesiredState inferredFromRules(DesiredState state) {
    Map<String, String> configuration = new TreeMap<>(state.configuration());
    state.flows().stream()
        .map(FlowRule::owner)
        .distinct()
        .filter(name ->
            BuiltInApps.names().contains(name)
                && !BuiltInApps.isForwarder(name)
                && !name.equals(Fragments.NAME))
        .forEach(name -> configuration.putIfAbsent(DesiredApp.key(name), LISTED));
    return state.withConfiguration(configuration);
  }

  /** Returns whether an app runs that has no state in a configuration. */
  boolean runsByDefault(String name, Map<String, String> configuration) {
    return names.contains(name)
        && !(BuiltInApps.isForwarder(name)
            && runningIn(configuration).stream().anyMatch(BuiltInApps::isForwarder));
  }

  private static Set<String> runningIn(Map<String, String> configuration) {
    return BuiltInApps.names().stream()
        .filter(name ->
            Optional.ofNullable(configuration.get(DesiredApp.key(name)))
                .flatMap(DesiredApp::parse)
                .filter(DesiredApp::run)
                .isPresent())
        .collect(Collectors.toSet());
  }

  /** Returns the entries that a configuration lacks for this list. */
  Map<String, String> missingIn(Map<String, String> configuration) {
    return new TreeMap<>(
        names.stream()
            .filter(name -> !name.equals(Fragments.NAME)) // It runs without being listed.
            .filter(name -> runsByDefault(name, configuration))
            .map(DesiredApp::key)
            .filter(key -> !configuration.containsKey(key))
            .collect(Collectors.toMap(Function.identity(), key -> LISTED)));
  }

  /** Stores the list. The view must be up to date. After a failure, call it again. */
  CompletableFuture<?> store() {
    Optional<List<String>> before = read(directory);
    Set<String> dropped = Sets.difference(Set.copyOf(before.orElse(List.of())), names);
    return Async.allOf(stoppable(dropped).stream().map(this::stop).toList())
        .thenCompose(_ ->
            Async.allOf(
                missingIn(network.view().configuration()).keySet().stream()
                    .map(key ->
                        network.change(
                            () -> new NetworkCommand.InitializeConfiguration(key, LISTED)))
                    .toList()))
        .thenRun(() -> warnOfDifferences(dropped));
  }

  private Set<String> stoppable(Set<String> dropped) {
    Map<String, String> configuration = network.view().configuration();
    Set<String> stoppable =
        new HashSet<>(
            Sets.filter(
                dropped,
                name -> forwards(name) && LISTED.equals(configuration.get(DesiredApp.key(name)))));
    Sets.difference(runningIn(configuration), Set.copyOf(stoppable))
        .forEach(staying -> BuiltInApps.create(staying).requires().forEach(stoppable::remove));
    return stoppable;
  }

  private static boolean forwards(String name) {
    return BuiltInApps.isForwarder(name)
        || name.equals(Intent.OWNER)
        || BuiltInApps.create(name).requires().stream().anyMatch(BuiltInApps::isForwarder);
  }

  /** Removes the app's state, so that a later list can start it again. */
  private CompletableFuture<?> stop(String name) {
    NetworkCommand removal =
        new NetworkCommand.ReplaceConfiguration(DesiredApp.key(name), LISTED, Optional.empty());
    return network
        .submit(DesiredApp.withNewRun(network.view(), name, removal))
        .thenCompose(receipt -> network.await(receipt, Network.VIEW_TIMEOUT))
        .exceptionallyCompose(error ->
            Async.unwrap(error) instanceof StaleVersionException
                    || Async.unwrap(error) instanceof OutdatedDecisionException
                ? network
                    .change(NetworkCommand.LogBarrier::new)
                    .thenAccept(_ -> {}) // Another replica was faster.
                : CompletableFuture.failedFuture(error));
  }

  private void warnOfDifferences(Set<String> dropped) {
    Set<String> running = runningIn(network.view().configuration());
    for (String name : Sets.intersection(dropped, running)) {
      LOG.warn("app {} is no longer listed, but runs until 'vantage app stop {}'", name, name);
    }
    for (String name : Sets.difference(names, running)) {
      if (!name.equals(Fragments.NAME)) {
        LOG.warn("app {} is listed, but stays stopped until 'vantage app start {}'", name, name);
      }
    }
  }

  /** Remembers the list for the next start. Call it when the list has been stored. */
  void remember() {
    List<String> listed = names.stream().filter(name -> !name.equals(Fragments.NAME)).toList();
    if (!read(directory).equals(Optional.of(listed))) {
      try {
        Files.createDirectories(file(directory).getParent());
        Files.writeString(file(directory), String.join("\n", listed));
      } catch (IOException e) {
        LOG.warn("could not remember the list of apps in {}: {}", file(directory), e.toString());
      }
    }
  }
}
