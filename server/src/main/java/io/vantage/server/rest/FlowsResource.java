package io.vantage.server.rest;

import static java.util.function.Predicate.not;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toSet;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.vantage.cluster.PartitionId;
import io.vantage.model.Action;
import io.vantage.model.DatapathId;
import io.vantage.model.FlowCounters;
import io.vantage.model.FlowEntry;
import io.vantage.model.FlowKey;
import io.vantage.model.FlowRule;
import io.vantage.model.FlowState;
import io.vantage.model.InvalidFieldException;
import io.vantage.model.Match;
import io.vantage.network.NetworkCommands;
import io.vantage.network.Receipt;
import io.vantage.server.openapi.Bounds;
import io.vantage.server.openapi.Default;
import io.vantage.server.openapi.Description;
import io.vantage.server.openapi.FieldError;
import io.vantage.server.openapi.OneOrMany;
import io.vantage.server.openapi.Route;
import io.vantage.server.openapi.Sent;
import io.vantage.server.remote.RemoteApps;
import io.vantage.server.text.MatchText;
import io.vantage.southbound.Cookies;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

@Description("Flow rules and their state on the switches.")
public record FlowsResource(ApiContext backend) {
  private static final Duration CONFIRMATION = Duration.ofSeconds(10);
  private static final long MAX_RULES = 10_000;

  @Description("A flow rule and its state on the switch.")
  record FlowAnswer(
      @JsonUnwrapped FlowSent rule,
      @JsonUnwrapped Json.ProgressAnswer progress,
      @Description("Matched packets, as last read by the switch's master.") Optional<Long> packets,
      @Description("Matched bytes, as last read by the switch's master.") Optional<Long> bytes,
      @Description("True if its cookie shows that Vantage has not written it.")
          Optional<Boolean> foreign,
      @Description("Match fields of a foreign rule that Vantage cannot express, and leaves out.")
          Optional<List<String>> unknownFields,
      @Description("Likewise, its instructions and actions.")
          Optional<List<String>> unknownActions) {
    static final Comparator<FlowAnswer> ORDER =
        Comparator.comparing((FlowAnswer flow) -> flow.rule.dpid.orElseThrow())
            .thenComparing(flow -> flow.rule.table)
            .thenComparing(flow -> -flow.rule.priority);

    static FlowAnswer of(FlowEntry entry, String reason, Optional<FlowCounters> onSwitch) {
      FlowSent rule = FlowSent.of(entry.rule(), Cookies.replicated(entry.rule().cookie()));
      Json.ProgressAnswer progress =
          new Json.ProgressAnswer(entry.state(), reason, entry.revision());
      Optional<Long> packets = onSwitch.map(FlowCounters::packets);
      return new FlowAnswer(
          rule,
          progress,
          packets,
          onSwitch.map(FlowCounters::bytes),
          Optional.empty(),
          Optional.empty(),
          Optional.empty());
    }

    /** Returns a rule that is on a switch although it is not in the replicated state. */
    static FlowAnswer ofOthers(FlowCounters found, RemoteApps remote) {
      FlowSent rule = FlowSent.of(remote.withOwner(found.rule()), found.rule().cookie());
      Json.ProgressAnswer progress = new Json.ProgressAnswer(FlowState.ADDED, "", 0);
      return new FlowAnswer(
          rule,
          progress,
          Optional.of(found.packets()),
          Optional.of(found.bytes()),
          Optional.of(Cookies.isForeign(found.rule().cookie())),
          Optional.of(found.unknownFields()).filter(not(List::isEmpty)),
          Optional.of(found.unknownActions()).filter(not(List::isEmpty)));
    }
  }

  /** An object about a switch, which the path may name instead. */
  private interface OfSwitch {
    Optional<DatapathId> dpid();
  }

  @Description("A flow rule to install. Replaces the rule with the same table, priority and match.")
  @Sent(
      answer = FlowAnswer.class,
      examples = {
        """
        {"table": 0, "priority": 200,
         "match": {"in_port": 1, "eth_type": "0x0800", "ip_dst": "10.0.0.0/24"},
         "actions": ["set_field:eth_dst=00:00:00:00:00:02", "output:2"],
         "cookie": "0x1f", "idleTimeoutSeconds": 10, "owner": "me"}
        """,
        "{\"dpid\": \"1\", \"match\": \"in_port=1\", \"actions\": \"output:2\"}"
      })
  public record FlowSent(
      @Description(DPID) Optional<DatapathId> dpid,
      @Description("Flow table.") @Bounds(max = 254) @Default("0") int table,
      @Description("Priority; the matching rule with the highest one wins.")
          @Bounds(max = 0xffff)
          @Default("100")
          int priority,
      @Default("{}") Match match,
      @Description("Actions in order; none drops the packet.") List<Action> actions,
      @Description("Next table for the packet; must be a later one.") @Bounds(min = 1, max = 254)
          Optional<Integer> gotoTable,
      @Description("Meter that packets pass first.") @Bounds(min = 1, max = Integer.MAX_VALUE)
          Optional<Integer> meter,
      @Description(
              "48-bit value of your choice, for example 0x1f; on the switch, 0x5641 precedes it.")
          @Default("0")
          Json.Cookie cookie,
      @Description("Time without a packet after which the switch removes the rule; 0 for never.")
          @Bounds(max = 0xffff)
          @Default("0")
          int idleTimeoutSeconds,
      @Description("Time after which the switch removes the rule; 0 for never.")
          @Bounds(max = 0xffff)
          @Default("0")
          int hardTimeoutSeconds,
      @Description(Json.OWNER) @Bounds(max = Json.MAX_OWNER) @Default("\"rest\"") String owner)
      implements OfSwitch {
    public FlowSent {
      if (gotoTable.isPresent() && gotoTable.get() <= table) {
        throw new InvalidFieldException("gotoTable", "must be greater than table " + table);
      }
    }

    public static FlowSent of(FlowRule rule, long cookie) {
      return new FlowSent(
          Optional.of(rule.dpid()),
          rule.table(),
          rule.priority(),
          rule.match(),
          rule.actions(),
          rule.gotoTable().stream().boxed().findFirst(),
          rule.meter().stream().boxed().findFirst(),
          new Json.Cookie(cookie),
          rule.idleTimeoutSeconds(),
          rule.hardTimeoutSeconds(),
          rule.owner());
    }

    public FlowRule on(DatapathId id) {
      FlowRule.Builder rule = FlowRule.on(id).table(table).priority(priority).match(match);
      gotoTable.ifPresent(rule::gotoTable);
      meter.ifPresent(rule::meter);
      rule.idleTimeoutSeconds(idleTimeoutSeconds).hardTimeoutSeconds(hardTimeoutSeconds);
      return rule.actions(actions).cookie(cookie.value()).owner(owner).build();
    }
  }

  @Description("Identifies a flow rule on its switch.")
  @Sent(examples = "{\"table\": 0, \"priority\": 200, \"match\": {\"in_port\": 1}}")
  private record FlowKeySent(
      @Description(DPID) Optional<DatapathId> dpid,
      @Description("Flow table.") @Bounds(max = 254) @Default("0") int table,
      @Description("Priority of the rule.") @Bounds(max = 0xffff) int priority,
      @Default("{}") Match match)
      implements OfSwitch {
    FlowKey on(DatapathId id) {
      return new FlowKey(id, table, priority, match);
    }
  }

  @Description("Result of a change to flow rules.")
  private record RulesAnswer(
      @JsonUnwrapped Optional<Json.ReceiptAnswer> commit,
      @Description("Number of changed rules.") int rules,
      @Description("The last commit in each partition, unless the path names a switch.")
          Optional<Collection<Receipt>> commits,
      @Description("ADDED if the request waited for it.") Optional<Wait> state,
      @Description(Json.WARNINGS) List<String> warnings) {}

  /** States that a request can wait for. */
  enum Wait {
    ADDED
  }

  private static final String DPID = "Switch of the rule. May be omitted if the path names it.";

  @Route(
      large = true,
      value = {"GET flows", "GET switches/{dpid}/flows"},
      notes = "Sorted by switch, table and priority, highest priority first.")
  @Description("Lists the flow rules of all switches or one")
  List<FlowAnswer> listFlows(
      Optional<DatapathId> dpid,
      Json.Filter filter,
      @Description("Only rules of this table.") @Bounds(max = 254) Optional<Integer> table,
      @Description(
              "Also lists rules that are only on the switches: those of other controllers, and"
                  + " short-lived ones of apps.")
          @Default("false")
          boolean all) {
    List<DatapathId> switches = backend.switches(dpid);
    BiPredicate<FlowState, FlowRule> wanted =
        (state, rule) ->
            filter.takes(state, rule.owner()) && (table.isEmpty() || table.get() == rule.table());
    MissingTargets missing = new MissingTargets(backend.view());
    List<FlowEntry> entries =
        switches.stream()
            .flatMap(
                each ->
                    backend
                        .view()
                        .flows(each, entry -> wanted.test(entry.state(), entry.rule()))
                        .stream())
            .toList();
    Set<DatapathId> shown =
        all
            ? Set.copyOf(switches)
            : entries.stream().map(entry -> entry.rule().dpid()).collect(toSet());
    RulesOnSwitches found = new RulesOnSwitches(backend, shown);
    List<FlowAnswer> kept =
        Lists.transform(
            entries,
            entry -> FlowAnswer.of(entry, missing.reason(entry), found.of(entry.rule().key())));
    if (!all) {
      return kept;
    }
    RemoteApps remote = backend.apps().remote;
    Stream<FlowAnswer> others =
        switches.stream()
            .flatMap(found::on)
            .filter(flow -> !flow.isComplete() || backend.view().flow(flow.rule().key()).isEmpty())
            .filter(flow -> wanted.test(FlowState.ADDED, remote.withOwner(flow.rule())))
            .map(flow -> FlowAnswer.ofOthers(flow, remote));
    return Stream.concat(kept.stream(), others).sorted(FlowAnswer.ORDER).toList();
  }

  @Route(
      value = {"POST flows", "POST switches/{dpid}/flows"},
      notes =
          "The rules of a switch are added at once if they fit into 48 kB, longer lists part by"
              + " part. After an error, send all of them again.")
  @Description("Adds flow rules to one or more switches")
  RulesAnswer addFlows(
      Optional<DatapathId> dpid,
      @Description("Wait until the switches have confirmed every rule.") Optional<Wait> wait,
      @Description("How long to wait, in milliseconds; by default 10 s.")
          @Bounds(min = 1, max = 120_000)
          Optional<Integer> timeoutMs,
      @Description("Rules.") @Bounds(min = 1, max = MAX_RULES) OneOrMany<FlowSent> body) {
    if (wait.isEmpty() && timeoutMs.isPresent()) {
      throw Problem.badRequest("timeoutMs", "is allowed only with wait=ADDED");
    }
    List<FlowRule> rules = resolve(dpid, body.all(), FlowSent::on);
    List<String> warnings = new ArrayList<>(takenOver(rules));
    List<Receipt> commits = backend.commitAll(NetworkCommands.addFlows(rules));
    if (wait.isPresent()) {
      Duration limit = timeoutMs.map(Duration::ofMillis).orElse(CONFIRMATION);
      List<FlowKey> keys = rules.stream().map(FlowRule::key).distinct().toList();
      new FlowConfirmation(backend.view(), keys).await(backend.network(), commits, limit);
    }
    warnings.addAll(backend.warnings(commits, missing -> missing.warnings(rules)));
    return answer(dpid, rules.size(), commits, wait, warnings);
  }

  /** Returns a warning for each other owner whose rules these replace. */
  private List<String> takenOver(List<FlowRule> rules) {
    return rules.stream()
        .flatMap(
            rule ->
                backend.view().flow(rule.key()).stream()
                    .filter(old -> old.state() != FlowState.PENDING_REMOVE)
                    .map(old -> old.rule().owner())
                    .filter(owner -> !owner.equals(rule.owner())))
        .distinct()
        .map(owner -> "replaces a rule of " + owner + " with the same table, priority and match")
        .toList();
  }

  /**
   * Returns what a request sends, each with its switch: the one in the path, or else the one that
   * it names.
   */
  private <S extends OfSwitch, T> List<T> resolve(
      Optional<DatapathId> ofPath, List<S> sent, BiFunction<S, DatapathId, T> maker) {
    List<T> all = new ArrayList<>();
    List<FieldError> errors = new ArrayList<>();
    for (S each : sent) {
      DatapathId dpid = ofPath.or(each::dpid).orElse(new DatapathId(0));
      String name = sent.size() == 1 ? "dpid" : "[%d].dpid".formatted(all.size());
      if (ofPath.isEmpty() && each.dpid().isEmpty()) {
        errors.add(new FieldError(name, "is missing: " + DPID));
      } else if (!each.dpid().orElse(dpid).equals(dpid)) {
        errors.add(new FieldError(name, "must be " + dpid + ", as in the path"));
      } else if (!backend.view().topology().switches().containsKey(dpid)) {
        errors.add(new FieldError(name, "no switch " + dpid));
      }
      all.add(maker.apply(each, dpid));
    }
    Problem.check(errors);
    return all;
  }

  /** Answers with the last commit in each partition; for one switch, which may move, the last. */
  private static RulesAnswer answer(
      Optional<DatapathId> dpid,
      int rules,
      List<Receipt> commits,
      Optional<Wait> state,
      List<String> warnings) {
    if (dpid.isPresent()) {
      Receipt last = commits.get(commits.size() - 1);
      return new RulesAnswer(
          Optional.of(Json.ReceiptAnswer.of(last)), rules, Optional.empty(), state, warnings);
    }
    Map<PartitionId, Receipt> newest = new TreeMap<>();
    commits.forEach(
        each -> newest.merge(each.partition(), each, (a, b) -> a.index() > b.index() ? a : b));
    return new RulesAnswer(Optional.empty(), rules, Optional.of(newest.values()), state, warnings);
  }

  @Route(
      value = "DELETE flows",
      notes =
          "Deletes the rules in the body, which must all exist, or all rules of an owner that"
              + " this replica knows.")
  @Description("Deletes flow rules from one or more switches")
  RulesAnswer removeFlows(
      @Description("Owner of the rules.") @Bounds(min = 1, max = Json.MAX_OWNER)
          Optional<String> owner,
      @Description("Rules.") @Bounds(min = 1, max = MAX_RULES)
          Optional<OneOrMany<FlowKeySent>> body) {
    if (owner.isPresent() == body.isPresent()) {
      throw owner.isPresent()
          ? Problem.badRequest("owner", "already selects the rules; send no body")
          : Problem.badRequest("body", "is missing; send the rules, or name their owner");
    }
    List<FlowKey> keys =
        body.map(sent -> resolve(Optional.empty(), sent.all(), FlowKeySent::on))
            .orElseGet(() -> keysOf(owner.get()));
    return remove(Optional.empty(), keys);
  }

  private List<FlowKey> keysOf(String owner) {
    return backend.switches(Optional.empty()).stream()
        .flatMap(dpid -> backend.view().flows(dpid).stream())
        .filter(entry -> entry.rule().owner().equals(owner))
        .filter(entry -> entry.state() != FlowState.PENDING_REMOVE)
        .map(entry -> entry.rule().key())
        .toList();
  }

  @Route(
      value = "DELETE switches/{dpid}/flows",
      notes =
          "Deletes the rules in the body or the one in the query; they must all exist. They may be those of other controllers.")
  @Description("Deletes flow rules from a switch")
  RulesAnswer removeFlowsOfSwitch(
      DatapathId dpid,
      @Description("Table of the rule.") @Bounds(max = 254) Optional<Integer> table,
      @Description("Priority of the rule.") @Bounds(max = 0xffff) Optional<Integer> priority,
      @Description("Match of the rule, for example in_port=1; by default a match for all packets.")
          Optional<Match> match,
      @Description("Rules.") @Bounds(min = 1, max = MAX_RULES)
          Optional<OneOrMany<FlowKeySent>> body) {
    if (priority.isPresent() && body.isPresent()) {
      throw Problem.badRequest("priority", "identifies the rule already; send no body");
    } else if (priority.isPresent()) {
      FlowKey key = new FlowKey(dpid, table.orElse(0), priority.get(), match.orElse(Match.ANY));
      return remove(Optional.of(dpid), List.of(key));
    } else if (table.isPresent() || match.isPresent() || body.isEmpty()) {
      throw Problem.badRequest("priority", "is missing; it identifies the rule");
    }
    return remove(Optional.of(dpid), resolve(Optional.of(dpid), body.get().all(), FlowKeySent::on));
  }

  private RulesAnswer remove(Optional<DatapathId> dpid, List<FlowKey> keys) {
    keys.stream()
        .filter(key -> backend.view().flow(key).isEmpty())
        .map(FlowKey::dpid)
        .distinct()
        .forEach(backend::catchUp);
    Map<DatapathId, List<FlowKey>> foreign =
        keys.stream()
            .filter(key -> backend.view().flow(key).isEmpty())
            .collect(groupingBy(FlowKey::dpid));
    RulesOnSwitches found = new RulesOnSwitches(backend, foreign.keySet());
    for (FlowKey key : Iterables.concat(foreign.values())) {
      if (found.of(key).isEmpty()
          && found.on(key.dpid()).anyMatch(it -> it.rule().key().equals(key))) {
        throw Problem.conflict(
            "the rule with priority %d on switch %s has parts that Vantage cannot express; delete it with ovs-ofctl, or through its controller"
                .formatted(key.priority(), key.dpid()));
      } else if (found.of(key).filter(flow -> Cookies.isForeign(flow.rule().cookie())).isEmpty()) {
        throw Problem.notFound(
            "switch %s has no rule with table %d, priority %d and match '%s'"
                .formatted(key.dpid(), key.table(), key.priority(), MatchText.text(key.match())));
      }
    }
    foreign.forEach((id, rules) -> ApiContext.confirmed(backend.switches().delete(id, rules)));
    List<Receipt> commits = backend.commitAll(NetworkCommands.removeFlows(keys));
    return answer(dpid, keys.size(), commits, Optional.empty(), List.of());
  }
}
