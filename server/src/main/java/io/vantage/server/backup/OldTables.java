package io.vantage.server.backup;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimaps;
import io.vantage.concurrent.Async;
import io.vantage.model.DatapathId;
import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.AppStage;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.GroupEntry;
import io.vantage.network.AppTables;
import io.vantage.network.Network;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkView;
import io.vantage.network.StateKey;
import io.vantage.network.TableMigration;
import io.vantage.network.store.DesiredState;
import io.vantage.network.store.DesiredState.KnownSwitch;
import io.vantage.runtime.apps.Composer;
import io.vantage.server.apps.BuiltInApps;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the {@link TableMigration} to the rules that an earlier release has stored, in a data
 * directory or in a backup.
 */
public final class OldTables {

  private static final Logger LOG = LoggerFactory.getLogger(OldTables.class);

  private OldTables() {}

  /**
   * Returns whether a user or a user's app is behind an owner. Vantage moves its own rules itself.
   */
  private static boolean isUser(String owner) {
    return !BuiltInApps.names().contains(owner)
        && !Set.of(StateKey.CORE, Composer.OWNER).contains(owner);
  }

  private static TableMigration plan(
      List<FlowRule> rules, List<Group> groups, Map<String, String> configuration) {
    return TableMigration.of(
        rules.stream().filter(rule -> isUser(rule.owner())).toList(),
        groups.stream().filter(group -> isUser(group.owner())).toList(),
        ofApps(configuration));
  }

  /** Returns the tables that have been given to apps. */
  static Set<Integer> ofApps(Map<String, String> configuration) {
    return IntStream.range(AppStage.FIRST_OWN, AppStage.FIRST_OWN + AppStage.MAX_APPS)
        .filter(table -> configuration.containsKey(AppTables.KEY_PREFIX + table))
        .boxed()
        .collect(Collectors.toSet());
  }

  /**
   * Migrates the rules that a cluster has stored, which commits nothing if there is no need. Call
   * it when this replica has caught up.
   */
  public static CompletableFuture<Void> migrate(Network network) {
    return Async.allOf(
        network.view().topology().switches().values().stream()
            .filter(SwitchInfo::hasAppTables)
            .map(sw -> migrate(network, sw.id()))
            .toList());
  }

  private static CompletableFuture<Void> migrate(Network network, DatapathId dpid) {
    NetworkView view = network.view();
    List<FlowEntry> entries =
        view.flows(dpid, it -> it.state() != FlowState.PENDING_REMOVE && isUser(it.rule().owner()));
    List<Group> groups =
        view.groups(dpid).stream().map(GroupEntry::group).filter(it -> isUser(it.owner())).toList();
    if (command(entries, groups, view).isEmpty()) {
      return completedFuture(null);
    }
    // An app gets its table before it adds rules, but the view may show the rules first.
    return network
        .change(NetworkCommand.LogBarrier::new)
        .thenCompose(_ ->
            command(entries, groups, view)
                .map(command -> submit(network, command))
                .orElseGet(() -> completedFuture(null)));
  }

  /** The command has no effect if its witness has changed, so this checks again afterwards. */
  private static CompletableFuture<Void> submit(
      Network network, NetworkCommand.MigrateTables command) {
    LOG.warn(
        "on switch {}, stored rules use tables that Vantage needs, so {}",
        command.dpid(),
        command.migration().text());
    return network.change(() -> command).thenCompose(_ -> migrate(network, command.dpid()));
  }

  private static Optional<NetworkCommand.MigrateTables> command(
      List<FlowEntry> entries, List<Group> groups, NetworkView view) {
    List<FlowRule> rules = entries.stream().map(FlowEntry::rule).toList();
    TableMigration migration;
    try {
      migration = plan(rules, groups, view.configuration());
    } catch (IllegalArgumentException e) {
      LOG.error("cannot migrate switch {}: {}", rules.getFirst().dpid(), e.getMessage());
      return Optional.empty();
    }
    List<String> owners =
        Stream.concat(rules.stream().map(FlowRule::owner), groups.stream().map(Group::owner))
            .distinct()
            .toList();
    return entries.stream()
        .filter(it -> !migration.isEmpty() && !migration.apply(it.rule()).equals(it.rule()))
        .findFirst()
        .map(it ->
            new NetworkCommand.MigrateTables(it.rule().key(), it.revision(), owners, migration));
  }

  /**
   * Migrates the state of a backup.
   *
   * @throws IllegalArgumentException if the rules of a switch do not fit
   */
  static DesiredState migrate(DesiredState state) {
    ListMultimap<DatapathId, FlowRule> rules = Multimaps.index(state.flows(), FlowRule::dpid);
    ListMultimap<DatapathId, Group> groups = Multimaps.index(state.groups(), Group::dpid);
    Map<DatapathId, TableMigration> plans = new HashMap<>();
    state.switches().stream()
        .map(KnownSwitch::sw)
        .filter(SwitchInfo::hasAppTables)
        .map(SwitchInfo::id)
        .forEach(id -> plans.put(id, plan(rules.get(id), groups.get(id), state.configuration())));
    plans.values().removeIf(TableMigration::isEmpty);
    BiPredicate<String, DatapathId> moves = (owner, id) -> plans.containsKey(id) && isUser(owner);
    return state
        .withFlows(
            state.flows().stream()
                .map(it -> moves.test(it.owner(), it.dpid()) ? plans.get(it.dpid()).apply(it) : it)
                .toList())
        .withGroups(
            state.groups().stream()
                .map(it -> moves.test(it.owner(), it.dpid()) ? plans.get(it.dpid()).apply(it) : it)
                .toList());
  }
}
