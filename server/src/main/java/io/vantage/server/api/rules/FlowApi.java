package io.vantage.server.api.rules;

import static io.vantage.model.InvalidFieldException.checkField;
import static java.util.function.Predicate.not;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.vantage.apps.intent.Intent;
import io.vantage.cluster.PartitionId;
import io.vantage.model.DatapathId;
import io.vantage.model.InvalidFieldException;
import io.vantage.model.PortNumbers;
import io.vantage.model.counters.FlowCounters;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.Purpose;
import io.vantage.model.rule.ReservedMetadata;
import io.vantage.model.text.ActionText;
import io.vantage.model.text.RuleText;
import io.vantage.model.text.TargetSwitch;
import io.vantage.network.ClosedSwitch;
import io.vantage.server.api.ActionSpec;
import io.vantage.server.api.AwaitedState;
import io.vantage.server.api.Commit;
import io.vantage.server.api.Cookie;
import io.vantage.server.api.Json;
import io.vantage.server.api.MatchSpec;
import io.vantage.server.api.schema.Body;
import io.vantage.server.api.schema.Bounds;
import io.vantage.server.api.schema.Default;
import io.vantage.server.api.schema.Description;
import io.vantage.server.api.schema.OneOrMany;
import io.vantage.server.api.schema.QueryParameters;
import io.vantage.server.api.schema.RequestBody;
import io.vantage.server.api.schema.Route;
import io.vantage.southbound.Cookies;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists, adds and removes flow rules. */
@Description("Flow rules and their state on the switches.")
public interface FlowApi {
  /** The owner of the rules that users add with {@code vantage flow add}. */
  String COMMAND_LINE_OWNER = "cli";

  int MAX_RULES = 10_000;
  String DPID = "Switch of the rule. May be omitted if the path names it.";

  @Description(
      "A flow rule to install. Replaces the rule with the same table, priority and match, but only the owners rest, cli and web replace the rules of others.")
  @RequestBody(
      response = FlowResponse.class,
      examples = {
        """
        {"table": 0, "priority": 200,
         "match": {"in_port": 1, "eth_type": "0x0800", "ip_dst": "10.0.0.0/24"},
         "actions": ["set_field:00:00:00:00:00:02->eth_dst", "output:2"],
         "cookie": "0x1f", "idleTimeoutSeconds": 10, "owner": "me"}
        """,
        "{\"dpid\": \"1\", \"match\": \"in_port=1\", \"actions\": \"output:2\"}"
      })
  record FlowRequest(
      @Description(DPID) Optional<DatapathId> dpid,
      @Description("Flow table. If the owner is an app, 5 stands for the app's own table.")
          @Bounds(max = 254)
          @Default("0")
          int table,
      @Description("If several rules match a packet, the highest priority wins.")
          @Bounds(max = 0xffff)
          @Default("100")
          int priority,
      @Default("{}") MatchSpec match,
      @Description(
              "Actions in order. Without any, the packet is dropped. With 'allow' as the last one, it goes on to the other apps.")
          ActionSpec actions,
      @Description("Next table for the packet. It must be a later one.") @Bounds(min = 1, max = 254)
          Optional<Integer> gotoTable,
      @Description("Meter to apply before the actions.") @Bounds(min = 1, max = Integer.MAX_VALUE)
          Optional<Integer> meter,
      @Description(
              "A 48-bit value of your choice, for example 0x1f. On the switch, the upper 16"
                  + " bits of the cookie are 0x5641, which marks Vantage's rules.")
          @Default("0")
          Cookie cookie,
      @Description("Time without a packet after which the switch removes the rule, or 0 for never.")
          @Bounds(max = 0xffff)
          @Default("0")
          int idleTimeoutSeconds,
      @Description("Time after which the switch removes the rule, or 0 for never.")
          @Bounds(max = 0xffff)
          @Default("0")
          int hardTimeoutSeconds,
      @Description(Json.OWNER) @Bounds(max = Json.MAX_OWNER) @Default("\"rest\"") String owner,
      @Description("Why the rule exists. Lists and traces show this text.")
          @Bounds(max = Purpose.MAX_LENGTH)
          Optional<String> purpose) {
    public FlowRequest {
      checkField(
          gotoTable.isEmpty() || gotoTable.get() > table,
          "gotoTable",
          "must be greater than table %s",
          table);
    }

    public static FlowRequest of(FlowRule rule) {
      return of(rule, rule.cookie());
    }

    /** Returns the request for a rule, but with another cookie. */
    public static FlowRequest of(FlowRule rule, long cookie) {
      return new FlowRequest(
          Optional.of(rule.dpid()),
          rule.table(),
          rule.priority(),
          MatchSpec.of(rule.match()),
          ActionSpec.of(rule.actions()),
          rule.gotoTable().stream().boxed().findFirst(),
          rule.meter().stream().boxed().findFirst(),
          new Cookie(cookie),
          rule.idleTimeoutSeconds(),
          rule.hardTimeoutSeconds(),
          rule.owner(),
          Optional.of(rule.purpose().text()).filter(not(String::isEmpty)));
    }

    /**
     * Returns the rule for a switch.
     *
     * @throws InvalidFieldException if the match or the actions are invalid
     */
    public FlowRule toRule(DatapathId id, TargetSwitch target) {
      Match parsed = match.toMatch(target);
      FlowRule.Builder rule = FlowRule.on(id).table(table).priority(priority).match(parsed);
      rule.idleTimeoutSeconds(idleTimeoutSeconds).hardTimeoutSeconds(hardTimeoutSeconds);
      String text =
          Stream.of(
                  meter.map(it -> "meter:" + it),
                  Optional.of(actions.text()).filter(it -> !it.equalsIgnoreCase("drop")),
                  gotoTable.map(it -> "goto_table:" + it))
              .flatMap(Optional::stream)
              .collect(Collectors.joining(","));
      try {
        ActionText.parse(text, parsed, target, rule);
        FlowRule built =
            rule.cookie(cookie.value()).owner(owner).purpose(purpose.orElse("")).build();
        ReservedMetadata.checkUntouched(built.actions());
        return built;
      } catch (IllegalArgumentException e) {
        throw new InvalidFieldException("actions", e.getMessage());
      }
    }
  }

  @Description("Flow rules in the syntax of ovs-ofctl.")
  @RequestBody(
      examples = "{\"text\": \"table=5,priority=200,ip,nw_dst=10.0.0.2,actions=output:2\"}")
  record FlowTextRequest(
      @Description(
              "One rule on each line, as for 'ovs-ofctl add-flows' or from 'ovs-ofctl dump-flows'. As there, the default priority is 32768.")
          @Bounds(min = 1, max = 8 << 20)
          String text,
      @Description("Table of the lines that name none.") @Bounds(max = 254) @Default("0") int table,
      @Description(Json.OWNER) @Bounds(max = Json.MAX_OWNER) @Default("\"rest\"") String owner) {}

  @Description("Identifies a flow rule on its switch.")
  @RequestBody(examples = "{\"table\": 0, \"priority\": 200, \"match\": {\"in_port\": 1}}")
  record FlowKeyRequest(
      @Description(DPID) Optional<DatapathId> dpid,
      @Description("Flow table.") @Bounds(max = 254) @Default("0") int table,
      @Description("Priority of the rule.") @Bounds(max = 0xffff) int priority,
      @Default("{}") MatchSpec match) {

    public FlowKey toKey(DatapathId id, TargetSwitch target) {
      return new FlowKey(id, table, priority, match.toMatch(target));
    }
  }

  @Description("A flow rule and its state on the switch.")
  record FlowResponse(
      @JsonUnwrapped FlowRequest rule,
      @JsonUnwrapped EntryStatus status,
      @Description(
              "The whole rule in the syntax of ovs-ofctl, without Vantage's tag in the cookie.")
          String text,
      @Description(
              "Whether the rule is part of the controller's own pipeline, rather than one that a user has asked for.")
          boolean internal,
      @Description(
              "Whether the rule is internal, and only serves those that carry the traffic. Tables hide it by default.")
          boolean auxiliary,
      @Description("Matched packets, as last read by the switch's master.") Optional<Long> packets,
      @Description("Matched bytes, as last read by the switch's master.") Optional<Long> bytes,
      @Description("How long the rule had been on the switch when its counters were read.")
          Optional<Double> ageSeconds,
      @Description("When the counters were read.") Optional<Instant> readAt,
      @Description(
              "True for a foreign rule: one whose cookie shows that Vantage has not installed it.")
          Optional<Boolean> foreign,
      @Description(
              "Match fields of a foreign rule that Vantage does not support. They are missing"
                  + " from 'match'.")
          Optional<List<String>> unknownFields,
      @Description("Instructions and actions of a foreign rule that Vantage does not support.")
          Optional<List<String>> unknownActions) {

    /** The rules of detours do not count, because they are many, and only stand by. */
    private static boolean carriesTraffic(FlowRule rule) {
      return rule.purpose().kind() == Purpose.Kind.INTERNAL
          && !rule.actions().isEmpty()
          && !rule.actions().contains(new Action.Output(PortNumbers.CONTROLLER))
          && rule.priority() < TableLayout.DETOUR_PRIORITY;
    }

    /** Returns the response for a rule of the replicated state. */
    public static FlowResponse of(
        FlowEntry entry, String reason, Optional<FlowCounters> counters, Optional<Instant> readAt) {
      // The user must see every rule that its switch has refused, or that blocks it.
      boolean isInternal =
          entry.state() != FlowState.FAILED
              && !ClosedSwitch.isClosedBy(entry.rule())
              && entry.rule().purpose().kind() != Purpose.Kind.REQUESTED;
      return new FlowResponse(
          FlowRequest.of(entry.rule(), Cookies.replicated(entry.rule().cookie())),
          new EntryStatus(entry.state(), reason, entry.revision()),
          RuleText.forOfctl(entry.rule()),
          isInternal,
          isInternal && !carriesTraffic(entry.rule()) && !entry.rule().owner().equals(Intent.OWNER),
          counters.map(FlowCounters::packets),
          counters.map(FlowCounters::bytes),
          counters.map(it -> it.durationMillis() / 1000.0),
          readAt.filter(time -> counters.isPresent()),
          Optional.empty(),
          Optional.empty(),
          Optional.empty());
    }

    /** Returns the response for a rule that is on a switch, but not in the replicated state. */
    public static FlowResponse ofUnmanaged(
        FlowRule rule, FlowCounters found, Optional<Instant> readAt) {
      return new FlowResponse(
          FlowRequest.of(rule),
          new EntryStatus(FlowState.ADDED, "", 0),
          // An incomplete rule would mean something else, so it becomes a comment.
          (found.isFullyDecoded() ? "" : "# incomplete: ")
              + RuleText.forOfctl(rule.withCookie(Cookies.withoutTag(rule.cookie()))),
          /* internal= */ false,
          /* auxiliary= */ false,
          Optional.of(found.packets()),
          Optional.of(found.bytes()),
          Optional.of(found.durationMillis() / 1000.0),
          readAt,
          Optional.of(Cookies.isForeign(found.rule().cookie())),
          Optional.of(found.unknownFields()).filter(not(List::isEmpty)),
          Optional.of(found.unknownActions()).filter(not(List::isEmpty)));
    }

    public DatapathId dpid() {
      return rule.dpid.orElseThrow();
    }
  }

  @Description("Identifies a stored flow rule.")
  record StoredKey(
      DatapathId dpid,
      @Description("Flow table.") int table,
      @Description("Priority of the rule.") int priority,
      MatchSpec match) {
    public static StoredKey of(FlowKey key) {
      return new StoredKey(key.dpid(), key.table(), key.priority(), MatchSpec.of(key.match()));
    }
  }

  @Description("Result of a change to flow rules.")
  record FlowChangeResponse(
      @Description("Partition of the last commit, if the request names one switch.")
          Optional<PartitionId> partition,
      @Description("Log index of the last commit, if the request names one switch.")
          Optional<Long> index,
      @Description("Number of changed rules.") int rules,
      @Description(
              "The keys under which the rules were stored, if the request has waited for them and their owner is an app.")
          Optional<List<StoredKey>> keys,
      @Description("The last commit in each partition.") List<Commit> commits,
      @Description("'ADDED' if the request has waited until the switches confirmed the rules.")
          Optional<AwaitedState> state,
      @Description(Json.WARNINGS) List<String> warnings) {}

  @Route(
      value = "GET flows",
      ofSwitch = "switches/{dpid}/flows",
      large = true,
      notes = "Sorted by switch, table and priority, highest priority first.")
  @Description("Lists the flow rules of all switches or one")
  List<FlowResponse> listFlows(
      Optional<DatapathId> dpid,
      @QueryParameters EntryFilter filter,
      @Description("Only rules of this table.") @Bounds(max = 254) Optional<Integer> table,
      @Description(
              "Also lists rules that are only on the switches: those of other controllers,"
                  + " and ephemeral rules, which apps install without storing them in the cluster.")
          @Default("false")
          boolean all,
      @Description(
              "Reads the counters from the switches now. Otherwise they can be five seconds old, or older in a large network.")
          @Default("false")
          boolean fresh);

  @Route(
      value = "POST flows",
      ofSwitch = "switches/{dpid}/flows",
      notes =
          "The rules of a switch are added atomically if they fit into 48 kB. Longer"
              + " lists are added in"
              + " parts. After an error, send all rules again.")
  @Description("Adds flow rules to one or more switches")
  FlowChangeResponse addFlows(
      Optional<DatapathId> dpid,
      @Description("Wait until the switches have confirmed every rule.")
          Optional<AwaitedState> wait,
      @Description("How long to wait, in milliseconds. The default is 10 s.")
          @Bounds(min = 1, max = 120_000)
          Optional<Integer> timeoutMs,
      @Body @Description("Rules.") @Bounds(min = 1, max = MAX_RULES) OneOrMany<FlowRequest> rules);

  @Route(
      value = "POST switches/{dpid}/flows/text",
      notes = "If any line is invalid, no rule is added.")
  @Description("Adds flow rules in the syntax of ovs-ofctl")
  FlowChangeResponse addFlowsFromText(
      DatapathId dpid,
      @Description(
              "A rule to delete afterwards, unless a new one has its table, priority and match.")
          Optional<String> replace,
      @Description("Wait until the switch has confirmed every rule.") Optional<AwaitedState> wait,
      @Description("How long to wait, in milliseconds. The default is 10 s.")
          @Bounds(min = 1, max = 120_000)
          Optional<Integer> timeoutMs,
      @Body FlowTextRequest rules);

  @Route(
      value = "DELETE switches/{dpid}/flows/text",
      notes =
          "Each line must have exactly the table, priority and match of a rule. Its actions are ignored.")
  @Description("Deletes flow rules that are given in the syntax of ovs-ofctl")
  FlowChangeResponse removeFlowsFromText(DatapathId dpid, @Body FlowTextRequest rules);

  @Route(
      value = "DELETE flows",
      notes =
          "Deletes the rules in the body, which must all exist, or all rules of an owner."
              + " For an owner, it deletes the rules that are in this replica's view. With both, it refuses to delete the rules of other owners.")
  @Description("Deletes flow rules from one or more switches")
  FlowChangeResponse removeFlows(
      Optional<DatapathId> dpid,
      @Description("Owner of the rules.") @Bounds(min = 1, max = Json.MAX_OWNER)
          Optional<String> owner,
      @Body @Description("Rules.") @Bounds(min = 1, max = MAX_RULES)
          Optional<OneOrMany<FlowKeyRequest>> rules);

  @Route(
      value = "DELETE switches/{dpid}/flows",
      notes =
          "Deletes the rules in the body, or the one in the query. All of these rules"
              + " must exist. Rules of other controllers can be deleted too.")
  @Description("Deletes flow rules from a switch")
  FlowChangeResponse removeFlowsOfSwitch(
      DatapathId dpid,
      @Description("Table of the rule.") @Bounds(max = 254) Optional<Integer> table,
      @Description("Priority of the rule.") @Bounds(max = 0xffff) Optional<Integer> priority,
      @Description("Match of the rule, for example in_port=1. The default matches all packets.")
          Optional<MatchSpec> match,
      @Body @Description("Rules.") @Bounds(min = 1, max = MAX_RULES)
          Optional<OneOrMany<FlowKeyRequest>> rules);
}
