package io.vantage.runtime.composition;

import static io.vantage.network.Composition.ASKED;
import static io.vantage.network.Composition.CLAIMANT;
import static io.vantage.network.Composition.METER;
import static io.vantage.network.Composition.REQUESTER;
import static io.vantage.network.Composition.STATE;
import static io.vantage.network.Composition.VISITED;

import com.google.common.collect.Collections2;
import com.google.common.collect.Iterables;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import com.google.common.collect.Multimaps;
import io.vantage.model.DatapathId;
import io.vantage.model.PortNumbers;
import io.vantage.model.layout.AppStage;
import io.vantage.model.layout.Stage;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FieldSlice;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MeterEntry;
import io.vantage.model.rule.Purpose;
import io.vantage.network.Composition;
import io.vantage.network.Composition.Flag;
import io.vantage.network.NetworkView;
import io.vantage.northbound.PacketKind;
import io.vantage.northbound.Step;
import io.vantage.northbound.Wait;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Computes the rules of the {@link AppStage} tables for one switch. It is a pure function.
 *
 * @param tables the tables of the apps that use the switch. If several forward a packet, the first
 *     one wins
 * @param rules all rules of the switch that the {@link Composition} includes
 * @param meters the IDs of the meters that these rules may use
 * @param watchRules the result of {@link #watchRule} for each request of a watcher
 */
public record CompositionRules(
    DatapathId dpid,
    List<Integer> tables,
    List<FlowRule> rules,
    List<Integer> meters,
    List<FlowRule> watchRules) {
  private static final int FIRST_VISIT_PRIORITY = 100;
  private static final int WATCH_PRIORITY = 1000;

  /**
   * The order in which rules are added. They are removed in the reverse order. So no packet skips
   * an app, or meets an empty table, while another app comes or goes.
   */
  private enum Layer {
    TABLES,
    ENTRY,
    SHARING,
    VISITS,
    /** A missing exception only costs packet-ins, so nothing waits for it. */
    EXCEPTIONS_TO_REQUESTS
  }

  private Layer layerOf(FlowRule rule) {
    if (List.of(Composition.deferKey(dpid), Composition.askKey(dpid)).contains(rule.key())) {
      return Layer.ENTRY;
    } else if (rule.table() == AppStage.NEXT_APP.number() && rule.priority() > 0) {
      return rule.priority() < FIRST_VISIT_PRIORITY ? Layer.SHARING : Layer.VISITS;
    } else if (rule.table() == AppStage.VERDICT.number() && rule.match().get(VISITED).isPresent()) {
      return Layer.VISITS;
    }
    return rule.table() == AppStage.REQUESTS.number() && rule.drops()
        ? Layer.EXCEPTIONS_TO_REQUESTS
        : Layer.TABLES;
  }

  /** Returns the rules that the switch should have next, given those that are stored. */
  public Step<List<FlowRule>> next(Map<FlowKey, FlowEntry> stored) {
    ListMultimap<Layer, FlowRule> desired =
        Multimaps.index(finalRules(stored.containsKey(Composition.sharedKey(dpid))), this::layerOf);
    List<FlowRule> next = new ArrayList<>(desired.get(Layer.EXCEPTIONS_TO_REQUESTS));
    List<Layer> layers = List.of(Layer.TABLES, Layer.ENTRY, Layer.SHARING, Layer.VISITS);
    boolean isReady = true;
    for (Layer layer : layers) {
      if (isReady) {
        next.addAll(desired.get(layer));
        isReady =
            desired.get(layer).stream().allMatch(rule -> isConfirmed(rule, stored.get(rule.key())));
      }
    }
    // What is stored stays until the new rules are complete, and the later layers have gone.
    Set<FlowKey> keys = desired.values().stream().map(FlowRule::key).collect(Collectors.toSet());
    for (Layer layer : Lists.reverse(layers)) {
      List<FlowEntry> old =
          stored.values().stream().filter(entry -> layerOf(entry.rule()) == layer).toList();
      if (isReady) {
        isReady = old.stream().allMatch(entry -> keys.contains(entry.rule().key()));
      } else {
        old.stream()
            .filter(entry -> entry.state() != FlowState.PENDING_REMOVE)
            .forEach(entry -> next.add(entry.rule()));
      }
    }
    boolean isStuck = stored.values().stream().anyMatch(entry -> entry.state() == FlowState.FAILED);
    return isReady
        ? Step.done(next)
        : Step.waiting(next, isStuck ? new Wait.PossibleChange(dpid) : new Wait.Confirmation(dpid));
  }

  private static boolean isConfirmed(FlowRule rule, FlowEntry stored) {
    return stored != null
        && stored.state() == FlowState.ADDED
        && stored.rule().actions().equals(rule.actions());
  }

  /** A change of the mode restarts the hard timeouts, so the shared mode stays while any runs. */
  private List<FlowRule> finalRules(boolean wasShared) {
    if (tables.isEmpty() && watchRules.isEmpty()) {
      return List.of();
    }
    List<FlowRule.Builder> all = new ArrayList<>(visits());
    all.addAll(verdicts());
    watchRules.forEach(rule -> all.add(rule.toBuilder()));
    boolean isShared =
        tables.size() > 1
            || (wasShared && rules.stream().anyMatch(rule -> rule.hardTimeoutSeconds() > 0))
            || rules.stream()
                .anyMatch(rule -> !AppStage.isOwn(rule.table()) && !rule.isTableMiss());
    if (tables.size() == 1 && !isShared) {
      all.add(reentry(tables.getFirst()));
    } else if (!tables.isEmpty()) {
      all.addAll(metering());
      all.addAll(requests());
    }
    return Lists.transform(all, FlowRule.Builder::build);
  }

  /**
   * Returns the rule that sends the watchers a copy of some packets. It comes before the rules of
   * all apps, and needs no table of its own, so a watcher leaves these rules as they are.
   */
  public static FlowRule watchRule(DatapathId dpid, Match match) {
    return FlowRule.on(dpid)
        .table(AppStage.NEXT_APP.number())
        .priority(WATCH_PRIORITY)
        .match(match.and(STATE.is(0, Composition.WATCHED)))
        .cookie(PacketKind.REQUEST_COOKIE)
        .purpose(Purpose.plumbing("packets that an app watches"))
        .actions(
            new Action.Output(PortNumbers.CONTROLLER),
            new Action.Load(1, new FieldSlice(STATE, Composition.PASS.bits(), 1)),
            resubmit(AppStage.NEXT_APP))
        .build();
  }

  /**
   * The rules of an app that runs alone bypass the verdict. So a packet that they send back, for
   * example with {@code ct(table=5)}, still counts as seen by the app. This rule clears that.
   */
  private FlowRule.Builder reentry(int table) {
    long decisions = Flag.DROPPED.bit() | Flag.ENDED.bit() | CLAIMANT.mask().longValue();
    FlowKey entry = Composition.askKey(dpid);
    return rule(AppStage.NEXT_APP, entry.priority(), "an app sees it again")
        .table(entry.table())
        .match(VISITED.is(AppStage.bit(table)), STATE.is(0, decisions))
        .actions(setState(0), set(VISITED, 0), new Action.Resubmit(entry.table()));
  }

  /** Each app has one rule that leads to it. The app that wins is visited last. */
  private List<FlowRule.Builder> visits() {
    List<FlowRule.Builder> visits = new ArrayList<>();
    for (int table : tables) {
      visits.add(rule(AppStage.NEXT_APP, 0, "on to the next app").table(table).allow());
      FlowKey visit = visitKey(dpid, table, tables.indexOf(table));
      visits.add(
          rule(AppStage.NEXT_APP, visit.priority(), "on to the next app")
              .table(visit.table())
              .match(visit.match())
              .actions(Composition.mark(VISITED, table), new Action.Resubmit(table)));
    }
    visits.add(
        rule(AppStage.NEXT_APP, 0, "all apps have seen it").gotoTable(AppStage.VERDICT.number()));
    return visits;
  }

  private static int visitPriority(int rank) {
    return FIRST_VISIT_PRIORITY + 2 * rank;
  }

  /** An app that yields is visited only if the verdict would leave the packet to built-in apps. */
  private static FlowKey visitKey(DatapathId dpid, int table, int rank) {
    Match notVisited = Match.of(VISITED.is(0, AppStage.bit(table)));
    return AppStage.yields(table)
        ? new FlowKey(
            dpid, AppStage.VERDICT.number(), 1 + table - AppStage.FIRST_YIELDING, notVisited)
        : new FlowKey(dpid, AppStage.NEXT_APP.number(), visitPriority(rank), notVisited);
  }

  /**
   * The registers are cleared at the end, because the router sends a packet through the apps again.
   */
  private List<FlowRule.Builder> verdicts() {
    Action exit = new Action.Exit();
    return List.of(
        rule(AppStage.DEFER, 0, "the other apps come first")
            .actions(Flag.DEFERRED.set(true), Flag.CLAIMED.set(false), resubmit(AppStage.NEXT_APP))
            .gotoTable(AppStage.WINNER.number()),
        rule(AppStage.VERDICT, 14, "an app drops it").match(Flag.DROPPED.is(true)).actions(exit),
        rule(AppStage.VERDICT, 13, "a handler forwards it")
            .match(Flag.CLAIMED.is(true))
            .actions(new Action.Output(PortNumbers.CONTROLLER), exit),
        rule(AppStage.VERDICT, 12, "a rule forwards it")
            .match(Flag.DEFERRED.is(true))
            .actions(setState(Flag.WON.bit()), set(VISITED, 0)),
        rule(AppStage.VERDICT, 11, "a table-miss rule drops it").match(Flag.MISSED.is(true)).drop(),
        rule(AppStage.VERDICT, 0, "no app drops or forwards it")
            .actions(setState(0), set(VISITED, 0), new Action.Resubmit(Stage.SOURCES.ordinal())),
        rule(AppStage.WINNER, 1, "this rule wins").match(Flag.WON.is(true)).actions(setState(0)),
        rule(AppStage.WINNER, 0, "another app has decided").actions(exit));
  }

  private List<FlowRule.Builder> metering() {
    List<Action> toNextMeter = List.of(new Action.Pop(METER), resubmit(AppStage.METERS));
    List<FlowRule.Builder> metering = new ArrayList<>();
    meters.forEach(meter ->
        metering.add(
            rule(AppStage.METERS, 1, "the meter of an app")
                .match(METER.is(meter))
                .meter(meter)
                .actions(toNextMeter)));
    metering.add(rule(AppStage.METERS, 1, "no further meter").match(METER.is(0)).drop());
    metering.add(rule(AppStage.METERS, 0, "a meter that does not exist").actions(toNextMeter));
    metering.add(
        rule(AppStage.NEXT_APP, Composition.sharedKey(dpid).priority(), "all apps have seen it")
            .actions(resubmit(AppStage.METERS))
            .gotoTable(AppStage.VERDICT.number()));
    return metering;
  }

  /**
   * The handlers get a packet first, so that it needs only one pause for all of them. The packet
   * then goes on, and meets each rule once.
   */
  private List<FlowRule.Builder> requests() {
    ListMultimap<Integer, FlowRule> asking =
        Multimaps.index(Iterables.filter(rules, Composition::asks), FlowRule::table);
    if (asking.isEmpty()) {
      return List.of();
    }
    List<FlowRule.Builder> requests = new ArrayList<>();
    rules.stream()
        .filter(rule ->
            asking.get(rule.table()).stream()
                .anyMatch(other ->
                    other == rule
                        || (rule.priority() > other.priority()
                            && rule.match().overlaps(other.match()))))
        .forEach(rule -> requests.add(requestFor(rule)));
    List<Action> lookups = new ArrayList<>(List.of(set(ASKED, 0)));
    for (int table : Collections2.filter(tables, asking::containsKey)) {
      Collections.addAll(lookups, set(REQUESTER, table), resubmit(AppStage.REQUESTS));
      requests.add(
          rule(AppStage.NEXT_APP, visitPriority(tables.indexOf(table)) + 1, "a handler forwards it")
              .match(STATE.is((long) table << CLAIMANT.offset(), CLAIMANT.mask().longValue()))
              .actions(
                  new Action.Load(0, CLAIMANT),
                  Flag.CLAIMED.set(true),
                  resubmit(AppStage.NEXT_APP)));
    }
    Collections.addAll(lookups, set(REQUESTER, 0), Flag.HANDLED.set(true));
    FlowKey ask = Composition.askKey(dpid);
    Collections.addAll(
        requests,
        rule(AppStage.REQUESTS, ask.priority(), "the handlers of apps come first")
            .table(ask.table())
            .match(ask.match())
            .actions(lookups)
            .gotoTable(AppStage.HANDLERS.number()),
        rule(AppStage.HANDLERS, 2, "no handler wants it")
            .match(ASKED.is(0))
            .actions(new Action.Resubmit(Stage.FORWARDING.ordinal())),
        rule(AppStage.HANDLERS, 1, "packets that an app has requested")
            .cookie(PacketKind.REQUEST_COOKIE)
            .output(PortNumbers.CONTROLLER));
    return requests;
  }

  /** If the rule is the app's own, {@code VISITED} tells the controller to look for its cookie. */
  private static FlowRule.Builder requestFor(FlowRule rule) {
    FlowRule.Builder request =
        Composition.request(rule).toBuilder().cookie(0).idleTimeoutSeconds(0).hardTimeoutSeconds(0);
    if (!Composition.asks(rule)) {
      return request.purpose(Purpose.plumbing("packets that an app handles by a rule"));
    }
    Action ask = Composition.mark(ASKED, rule.table());
    return request
        .cookie(PacketKind.REQUEST_COOKIE)
        .purpose(Purpose.plumbing("packets that an app has requested"))
        .actions(
            rule.cookie() == PacketKind.REQUEST_COOKIE
                ? List.of(ask)
                : List.of(ask, Composition.mark(VISITED, rule.table())));
  }

  private FlowRule.Builder rule(AppStage stage, int priority, String purpose) {
    return FlowRule.on(dpid)
        .table(stage.number())
        .priority(priority)
        .purpose(Purpose.plumbing(purpose));
  }

  private static Action set(Field register, long value) {
    return new Action.SetField(register.is(value));
  }

  private static Action setState(long flags) {
    return new Action.Load(flags, Composition.PASS);
  }

  private static Action resubmit(AppStage stage) {
    return new Action.Resubmit(stage.number());
  }

  /** Returns whether the rules of apps can use a meter. */
  public static boolean isUsable(MeterEntry entry) {
    return entry.state() == FlowState.ADDED && !entry.meter().owner().equals(Stage.LIMITS.owner());
  }

  /** Returns whether a switch has confirmed everything that an app's rule needs besides itself. */
  public static boolean isInForce(FlowRule rule, NetworkView view) {
    DatapathId dpid = rule.dpid();
    Predicate<FlowKey> isAdded =
        key -> view.flow(key).filter(entry -> entry.state() == FlowState.ADDED).isPresent();
    boolean isVisited =
        IntStream.range(0, AppStage.MAX_APPS)
            .mapToObj(rank -> visitKey(dpid, rule.table(), rank))
            .anyMatch(isAdded);
    if (!isVisited || view.flow(Composition.sharedKey(dpid)).isEmpty()) {
      return isVisited;
    }
    return rule.meter().stream()
            .filter(id ->
                view.meters(dpid).stream().anyMatch(it -> it.meter().id() == id && isUsable(it)))
            .allMatch(meter ->
                isAdded.test(
                    new FlowKey(dpid, AppStage.METERS.number(), 1, Match.of(METER.is(meter)))))
        && (!Composition.asks(rule)
            || (isAdded.test(Composition.request(rule).key())
                && isAdded.test(Composition.askKey(dpid))
                && Composition.of(view, dpid).asking().contains(rule.table())));
  }
}
