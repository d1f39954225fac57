package io.vantage.server.rest;

import static io.vantage.model.InvalidFieldException.checkField;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.vantage.cluster.PartitionId;
import io.vantage.model.DatapathId;
import io.vantage.model.InvalidFieldException;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.ReservedMetadata;
import io.vantage.model.text.RuleText;
import io.vantage.model.text.TargetSwitch;
import io.vantage.network.FactStore;
import io.vantage.network.names.HostAddresses;
import io.vantage.server.admin.FlowLists;
import io.vantage.server.admin.FlowRules;
import io.vantage.server.admin.HostFinder;
import io.vantage.server.admin.ReplicatedState;
import io.vantage.server.admin.SwitchAccess;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.AwaitedState;
import io.vantage.server.api.Commit;
import io.vantage.server.api.Cookie;
import io.vantage.server.api.MatchSpec;
import io.vantage.server.api.rules.EntryFilter;
import io.vantage.server.api.rules.FlowApi;
import io.vantage.server.api.schema.FieldError;
import io.vantage.server.api.schema.OneOrMany;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/** Serves the operations on flow rules. */
record FlowResource(
    ReplicatedState state, FlowRules flows, FlowLists lists, SwitchAccess access, HostFinder hosts)
    implements FlowApi {
  private static final int DEFAULT_WAIT_MILLIS = 10_000;
  private static final int MAX_ERRORS = 20;

  /** Converts an item of a request for its switch. */
  private interface Converter<R, T> {
    T convert(R item, DatapathId dpid, TargetSwitch target);
  }

  @Override
  public List<FlowResponse> listFlows(
      Optional<DatapathId> dpid,
      EntryFilter filter,
      Optional<Integer> table,
      boolean all,
      boolean fresh) {
    return lists.of(state.switches(dpid), filter, table, all, fresh);
  }

  @Override
  public FlowChangeResponse addFlows(
      Optional<DatapathId> dpid,
      Optional<AwaitedState> wait,
      Optional<Integer> timeoutMs,
      OneOrMany<FlowRequest> requests) {
    HostAddresses addresses = state.hostAddresses();
    List<FlowRule> rules =
        resolve(dpid, requests.all(), FlowRequest::dpid, FlowRequest::toRule, addresses);
    return add(dpid, wait, timeoutMs, rules, addresses);
  }

  @Override
  public FlowChangeResponse addFlowsFromText(
      DatapathId dpid,
      Optional<String> replace,
      Optional<AwaitedState> wait,
      Optional<Integer> timeoutMs,
      FlowTextRequest request) {
    HostAddresses addresses = state.hostAddresses();
    TargetSwitch target = state.target(dpid, addresses);
    List<FlowRule> rules =
        parseLines(
            request.text(),
            line -> {
              FlowRule rule =
                  RuleText.parse(FlowRule.on(dpid).table(request.table()), line, target)
                      .owner(request.owner())
                      .build();
              ReservedMetadata.checkUntouched(rule.actions());
              return rule.withCookie(Cookie.of(rule.cookie()).value());
            });
    Optional<FlowKey> obsolete =
        replace
            .map(text -> parseLines(text, line -> RuleText.parseKey(dpid, line, target)).get(0))
            .filter(key -> rules.stream().noneMatch(rule -> rule.key().equals(key)));
    FlowChangeResponse added = add(Optional.of(dpid), wait, timeoutMs, rules, addresses);
    obsolete.ifPresent(key -> flows.remove(List.of(key)));
    return added;
  }

  @Override
  public FlowChangeResponse removeFlowsFromText(DatapathId dpid, FlowTextRequest request) {
    TargetSwitch target = state.target(dpid);
    return remove(
        Optional.of(dpid),
        parseLines(request.text(), line -> RuleText.parseKey(dpid, line, target)));
  }

  private static <T> List<T> parseLines(String text, Function<String, T> parser) {
    List<String> lines = text.lines().toList();
    List<T> parsed = new ArrayList<>();
    List<FieldError> errors = new ArrayList<>();
    for (int i = 0; i < lines.size() && errors.size() < MAX_ERRORS; i++) {
      try {
        RuleText.ruleIn(lines.get(i)).map(parser).ifPresent(parsed::add);
      } catch (IllegalArgumentException e) {
        errors.add(new FieldError(lines.size() == 1 ? "rule" : "line " + (i + 1), e.getMessage()));
      }
    }
    ApiException.check(errors);
    checkField(!parsed.isEmpty(), "text", "has no rule");
    return parsed;
  }

  private FlowChangeResponse add(
      Optional<DatapathId> dpid,
      Optional<AwaitedState> wait,
      Optional<Integer> timeoutMs,
      List<FlowRule> rules,
      HostAddresses addresses) {
    checkField(
        wait.isPresent() || timeoutMs.isEmpty(), "timeoutMs", "is allowed only with wait=ADDED");
    // Ask the hosts first, because the new rules may drop their answers.
    List<String> warnings = new ArrayList<>(hosts.warningsAbout(addresses));
    FlowRules.Added added =
        flows.add(rules, wait.map(any -> Duration.ofMillis(timeoutMs.orElse(DEFAULT_WAIT_MILLIS))));
    warnings.addAll(added.warnings());
    return toResponse(
        dpid,
        rules.size(),
        // An app needs them to tell its new rules from those of its previous run.
        Optional.of(Lists.transform(added.keys(), StoredKey::of))
            .filter(any -> wait.isPresent() && FlowRules.isApp(rules.get(0).owner())),
        added.commits(),
        wait,
        access.withWarningIfNotInForce(warnings, Lists.transform(rules, FlowRule::dpid)));
  }

  @Override
  public FlowChangeResponse removeFlows(
      Optional<DatapathId> dpid,
      Optional<String> owner,
      Optional<OneOrMany<FlowKeyRequest>> rules) {

    checkField(
        owner.isPresent() || rules.isPresent(),
        "body",
        "is missing. Send the rules, or name their owner");
    if (owner.isEmpty()) {
      return remove(dpid, rules.get());
    } else if (rules.isPresent()) {
      return remove(
          Optional.empty(),
          flows.ownKeys(
              resolve(
                  dpid,
                  rules.get().all(),
                  FlowKeyRequest::dpid,
                  FlowKeyRequest::toKey,
                  state.hostAddresses()),
              owner.get()));
    }
    FlowChangeResponse removed =
        remove(
            Optional.empty(),
            flows.keysOf(owner.get()).stream()
                .filter(key -> dpid.map(key.dpid()::equals).orElse(true))
                .toList());
    if (dpid.isEmpty() && !flows.apps().statistics().containsKey(owner.get())) {
      // The facts of a stopped app describe its rules, so they go too.
      state.commitAll(FactStore.nextChanges(state.view(), owner.get(), List.of()));
    }
    return removed;
  }

  @Override
  public FlowChangeResponse removeFlowsOfSwitch(
      DatapathId dpid,
      Optional<Integer> table,
      Optional<Integer> priority,
      Optional<MatchSpec> match,
      Optional<OneOrMany<FlowKeyRequest>> rules) {
    if (priority.isPresent()) {
      checkField(rules.isEmpty(), "priority", "identifies the rule already. Send no body");
      FlowKey key =
          new FlowKey(
              dpid,
              table.orElse(0),
              priority.get(),
              match.map(it -> it.toMatch(state.target(dpid))).orElse(Match.ANY));
      return remove(Optional.of(dpid), List.of(key));
    }
    checkField(
        table.isEmpty() && match.isEmpty() && rules.isPresent(),
        "priority",
        "is missing. It identifies the rule");
    return remove(Optional.of(dpid), rules.get());
  }

  private FlowChangeResponse remove(Optional<DatapathId> dpid, OneOrMany<FlowKeyRequest> rules) {
    return remove(
        dpid,
        resolve(
            dpid, rules.all(), FlowKeyRequest::dpid, FlowKeyRequest::toKey, state.hostAddresses()));
  }

  private FlowChangeResponse remove(Optional<DatapathId> dpid, List<FlowKey> keys) {
    return toResponse(
        dpid,
        keys.size(),
        Optional.empty(),
        flows.remove(keys),
        Optional.empty(),
        access.withWarningIfNotInForce(List.of(), Lists.transform(keys, FlowKey::dpid)));
  }

  /** Converts the items of a body. Each belongs to the switch in the path, or else to its own. */
  private <R, T> List<T> resolve(
      Optional<DatapathId> inPath,
      List<R> items,
      Function<R, Optional<DatapathId>> ownSwitch,
      Converter<R, T> converter,
      HostAddresses addresses) {
    Map<DatapathId, TargetSwitch> targets = new HashMap<>();
    List<T> converted = new ArrayList<>();
    List<FieldError> errors = new ArrayList<>();
    for (int i = 0; i < items.size() && errors.size() < MAX_ERRORS; i++) {
      Optional<DatapathId> own = ownSwitch.apply(items.get(i));
      Optional<DatapathId> dpid = inPath.or(() -> own);
      String prefix = items.size() == 1 ? "" : "[" + i + "].";
      String field = prefix + "dpid";
      if (dpid.isEmpty()) {
        errors.add(new FieldError(field, "is missing: " + DPID));
      } else if (own.isPresent() && !own.equals(dpid)) {
        errors.add(new FieldError(field, "must be " + dpid.get() + ", as in the path"));
      } else if (!state.topology().switches().containsKey(dpid.get())) {
        errors.add(new FieldError(field, "no switch " + dpid.get()));
      } else {
        try {
          TargetSwitch target =
              targets.computeIfAbsent(dpid.get(), id -> state.target(id, addresses));
          converted.add(converter.convert(items.get(i), dpid.get(), target));
        } catch (InvalidFieldException e) {
          errors.add(new FieldError(prefix + e.field(), e.getMessage()));
        }
      }
    }
    ApiException.check(errors);
    return converted;
  }

  private static FlowChangeResponse toResponse(
      Optional<DatapathId> dpid,
      int rules,
      Optional<List<StoredKey>> keys,
      List<Commit> commits,
      Optional<AwaitedState> reached,
      List<String> warnings) {
    Map<PartitionId, Commit> newest = new TreeMap<>();
    commits.forEach(
        each -> newest.merge(each.partition(), each, (a, b) -> a.index() > b.index() ? a : b));
    Optional<Commit> last = dpid.map(single -> Iterables.getLast(commits));
    return new FlowChangeResponse(
        last.map(Commit::partition),
        last.map(Commit::index),
        rules,
        keys,
        List.copyOf(newest.values()),
        reached,
        warnings);
  }
}
