package io.vantage.server.admin;

import static java.util.function.Predicate.not;
import static java.util.stream.Collectors.groupingBy;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import io.vantage.apps.policy.RuleConflicts;
import io.vantage.model.DatapathId;
import io.vantage.model.PortNumbers;
import io.vantage.model.layout.AppStage;
import io.vantage.model.layout.Stage;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.packet.Frames;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.model.text.MatchText;
import io.vantage.model.text.RuleText;
import io.vantage.network.AppTables;
import io.vantage.network.CommandRejectedException;
import io.vantage.network.Confirmations;
import io.vantage.network.Fence;
import io.vantage.network.GatewayMode;
import io.vantage.network.Network;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkView;
import io.vantage.network.RuleOwnership;
import io.vantage.network.StateKey;
import io.vantage.network.store.NetworkCommands;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.App;
import io.vantage.runtime.apps.Composer;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.Commit;
import io.vantage.server.api.rules.FlowApi;
import io.vantage.server.apps.AppControl;
import io.vantage.server.apps.BuiltInApps;
import io.vantage.server.switches.SwitchRequests;
import io.vantage.southbound.Cookies;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Adds and removes the flow rules of operators. */
public record FlowRules(
    ReplicatedState state,
    Confirmations confirmations,
    RulesOnSwitches onSwitches,
    SwitchRequests requests,
    AppControl apps) {

  /** The fences must fit into the log entry of their command. */
  private static final int MAX_FENCED_OWNERS = 32;

  /** The keys under which rules were stored, their commits, and warnings about them. */
  public record Added(List<FlowKey> keys, List<Commit> commits, List<String> warnings) {}

  /** Commits rules. With a timeout, it also waits until the switches have confirmed them. */
  public Added add(List<FlowRule> requested, Optional<Duration> confirmationTimeout) {
    if (GatewayMode.isOn(state.view())) {
      throw ApiException.conflict(GatewayMode.EXPLANATION);
    }
    List<FlowRule> rules = place(requested);
    requireLasting(rules);
    boolean isOfApps = rules.stream().map(FlowRule::owner).allMatch(FlowRules::isApp);
    List<String> warnings = new ArrayList<>(isOfApps ? List.of() : takeoverWarnings(rules));
    if (rules.stream().anyMatch(FlowRules::takesProbeReplies)) {
      warnings.add(
          "a rule in table 0 also takes the ARP replies to Vantage's probes, so Vantage may forget hosts. To keep them, use a priority below "
              + TableLayout.PROBE_PRIORITY);
    }

    try {
      rules.forEach(new RuleConflicts(state.view())::requireEnforceable);
      apps.local.quota.admit(isOfApps ? rules : List.of());
    } catch (CommandRejectedException e) {
      throw ApiException.conflict(e.getMessage());
    }
    List<Commit> commits =
        state.commitAll(
            isOfApps
                ? NetworkCommands.addAppFlows(rules, state.view())
                : NetworkCommands.addFlows(rules));
    if (confirmationTimeout.isPresent()) {
      awaitSwitches(rules, commits, confirmationTimeout.get());
    }
    warnings.addAll(state.warnings(commits, missing -> missing.warnings(rules)));
    warnings.addAll(new RuleConflicts(state.view()).warnings(rules, FlowApi.COMMAND_LINE_OWNER));
    return new Added(Lists.transform(rules, FlowRule::key), commits, warnings);
  }

  /**
   * Returns whether an owner is a program. People may replace and remove the rules of others,
   * because they read the warning.
   */
  public static boolean isApp(String owner) {
    return !Set.of(FlowApi.COMMAND_LINE_OWNER, "rest", "web").contains(owner);
  }

  /** Puts the rules of apps into their own tables. */
  private List<FlowRule> place(List<FlowRule> rules) {
    Topology topology = state.topology();
    Map<String, Integer> tables = new HashMap<>();
    try {
      return rules.stream()
          .map(rule ->
              isApp(rule.owner())
                      && (AppTables.meansOwn(rule.table()) || apps.local.runs(rule.owner()))
                  ? AppTables.place(
                      rule, tables.computeIfAbsent(rule.owner(), this::claimTable), topology)
                  : AppTables.resolveAllow(rule, topology))
          .toList();
    } catch (CommandRejectedException e) {
      throw ApiException.conflict(e.getMessage());
    }
  }

  private int claimTable(String app) {
    return Await.result(
        apps.local.tableClaims.claim(
            app, apps.local.instanceOf(app).filter(App::yieldsToOthers).isPresent()),
        Network.VIEW_TIMEOUT,
        "the app has not got its flow table in time");
  }

  private void awaitSwitches(List<FlowRule> rules, List<Commit> commits, Duration timeout) {
    List<FlowKey> keys = rules.stream().map(FlowRule::key).distinct().toList();
    new FlowConfirmation(state.view(), confirmations, keys).await(state, commits, timeout);
    Await.result(
        apps.local.composer.whenInForce(keys, timeout),
        timeout,
        "confirmed, but the switch has not led packets to the app's table within %d ms. See 'vantage flow list --all'"
            .formatted(timeout.toMillis()));
  }

  /**
   * Returns the keys under which an app's rules are stored, without those that do not exist. Fails
   * if one belongs to another owner.
   */
  public List<FlowKey> ownKeys(List<FlowKey> given, String app) {
    NetworkView view = state.view();
    Supplier<Stream<FlowKey>> placed =
        () -> {
          Optional<Integer> own = AppTables.of(view, app);
          // The rules that an earlier release has stored are still in the table that they name.
          return given.stream()
              .map(key ->
                  isOwnedBy(key, app)
                      ? key
                      : own.map(table -> AppTables.place(key, table, state.topology()))
                          .orElse(key));
        };
    placed
        .get()
        .filter(key -> view.flow(key).isEmpty())
        .map(FlowKey::dpid)
        .distinct()
        .forEach(state::catchUp);
    List<FlowKey> keys = placed.get().toList();
    keys.forEach(key -> RuleOwnership.requireOwnRule(view, key, app));
    return keys.stream().filter(key -> isOwnedBy(key, app)).toList();
  }

  private boolean isOwnedBy(FlowKey key, String app) {
    return state
        .view()
        .flow(key)
        .filter(
            entry -> entry.state() != FlowState.PENDING_REMOVE && entry.rule().owner().equals(app))
        .isPresent();
  }

  private static boolean takesProbeReplies(FlowRule rule) {
    return rule.table() == 0
        && rule.priority() >= TableLayout.PROBE_PRIORITY
        && rule.gotoTable().isEmpty()
        && !rule.actions().contains(new Action.Output(PortNumbers.CONTROLLER))
        && rule.match().overlaps(Frames.TO_CONTROLLER.and(MatchField.ARP));
  }

  /**
   * Refuses the rules that Vantage would replace or remove a moment after it has confirmed them.
   */
  private void requireLasting(List<FlowRule> rules) {
    Set<String> maintainers = new HashSet<>(Set.of(StateKey.CORE, Composer.OWNER));
    maintainers.addAll(Sets.intersection(BuiltInApps.names(), apps.statistics().keySet()));
    Map<Integer, String> reserved =
        Stream.of(Stage.values())
            .filter(stage -> stage.isReserved() && maintainers.contains(stage.owner()))
            .collect(Collectors.toMap(Stage::number, Stage::owner));
    for (FlowRule rule : rules) {
      Optional<FlowRule> replaced =
          state
              .view()
              .flow(rule.key())
              .filter(old -> old.state() != FlowState.PENDING_REMOVE)
              .map(FlowEntry::rule)
              .filter(old ->
                  maintainers.contains(old.owner())
                      && !(old.isTableMiss() && old.owner().equals(StateKey.CORE)));
      if (maintainers.contains(rule.owner())) {
        throw ApiException.conflict(
            "the owner %s maintains its rules itself. Choose another owner"
                .formatted(rule.owner()));
      } else if (reserved.containsKey(rule.table())
          || isForApps(rule)
          || TableLayout.isKeptForPolicies(rule.table())) {
        throw ApiException.conflict(
            "table %d belongs to %s. Use table %d, or a table from %d to %d"
                .formatted(
                    rule.table(),
                    isForApps(rule)
                        ? "the apps of users"
                        : TableLayout.isKeptForPolicies(rule.table())
                            ? "the policies"
                            : "the running app " + reserved.get(rule.table()),
                    Stage.FORWARDING.ordinal(),
                    AppStage.FIRST_OF_PIPELINES,
                    AppStage.REQUESTS.number() - 1));
      } else if (replaced.isPresent()) {
        throw ApiException.conflict(
            "'%s' would replace a rule of %s, which would put its own back. Choose another priority"
                .formatted(RuleText.text(rule), replaced.get().owner()));
      }
    }
  }

  private boolean isForApps(FlowRule rule) {
    return (AppStage.combines(rule.table())
            || (AppStage.isOwn(rule.table()) && !isApp(rule.owner())))
        && state.topology().switches().get(rule.dpid()).hasAppTables();
  }

  private List<String> takeoverWarnings(List<FlowRule> rules) {
    return rules.stream()
        .flatMap(rule ->
            state.view().flow(rule.key()).stream()
                .filter(old -> old.state() != FlowState.PENDING_REMOVE)
                .map(old -> old.rule().owner())
                .filter(not(rule.owner()::equals)))
        .distinct()
        .map(owner -> "replaces a rule of " + owner + " with the same table, priority and match")
        .toList();
  }

  /** Returns the keys of an owner's rules, except those that are being removed. */
  public List<FlowKey> keysOf(String owner) {
    return state.switches(Optional.empty()).stream()
        .flatMap(dpid -> state.view().rules(dpid).ownedBy(owner).stream())
        .filter(entry -> entry.state() != FlowState.PENDING_REMOVE)
        .map(entry -> entry.rule().key())
        .toList();
  }

  /** Removes rules, including those of other controllers. Fails if one of them does not exist. */
  public List<Commit> remove(List<FlowKey> keys) {
    List<NetworkCommand> removals =
        NetworkCommands.removeFlows(keys).stream()
            .map(each -> each.fencedBy(fencesOf(each)))
            .toList();
    Predicate<FlowKey> isUnmanaged = key -> state.view().flow(key).isEmpty();
    keys.stream().filter(isUnmanaged).map(FlowKey::dpid).distinct().forEach(state::catchUp);
    Map<DatapathId, List<FlowKey>> foreign =
        keys.stream().filter(isUnmanaged).collect(groupingBy(FlowKey::dpid));
    RulesOnSwitches.Listing found = onSwitches.read(foreign.keySet(), /* fresh= */ true);
    Iterables.concat(foreign.values()).forEach(key -> requireForeignRule(key, found));
    foreign.forEach((dpid, rules) -> Await.switchReply(requests.delete(dpid, rules)));
    return state.commitAll(removals);
  }

  /**
   * A request may have waited at a paused replica. It must not remove the rules of an app that has
   * started again meanwhile.
   */
  private List<Fence> fencesOf(NetworkCommand.RemoveFlows removal) {
    return removal.keys().stream()
        .flatMap(key -> state.view().flow(key).stream())
        .map(entry -> entry.rule().owner())
        .distinct()
        .filter(FlowRules::isApp)
        .limit(MAX_FENCED_OWNERS)
        .flatMap(owner -> Fence.ofRemoval(state.view(), owner).stream())
        .toList();
  }

  private static void requireForeignRule(FlowKey key, RulesOnSwitches.Listing found) {
    if (found.get(key).isEmpty()
        && found.on(key.dpid()).anyMatch(flow -> flow.rule().key().equals(key))) {
      throw ApiException.conflict(
          ("the rule with priority %d on switch %s has parts that Vantage cannot express. Delete it with"
                  + " ovs-ofctl, or through its controller")
              .formatted(key.priority(), key.dpid()));
    } else if (found.get(key).filter(flow -> Cookies.isForeign(flow.rule().cookie())).isEmpty()) {
      String hint =
          found
              .on(key.dpid())
              .map(flow -> flow.rule())
              .filter(rule ->
                  rule.match().equals(key.match())
                      && !rule.key().equals(key)
                      && !rule.isTableMiss())
              .map(rule ->
                  ". A rule with this match has table %d and priority %d"
                      .formatted(rule.table(), rule.priority()))
              .findFirst()
              .orElse(
                  key.match().equals(Match.ANY)
                      ? ". To remove all your rules, see 'vantage flow remove --help'"
                      : "");
      throw ApiException.notFound(
          "switch %s has no rule with table %d, priority %d and match '%s'%s"
              .formatted(
                  key.dpid(), key.table(), key.priority(), MatchText.text(key.match()), hint));
    }
  }
}
