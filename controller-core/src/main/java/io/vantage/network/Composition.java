package io.vantage.network;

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
import io.vantage.model.rule.MatchField;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Adapts the rules of apps on their way to a switch, so that each app behaves beside others as it
 * does alone (ADR 65). Immutable.
 *
 * <p>A packet visits the table of every app, and no rule changes or forwards it before all have
 * seen it:
 *
 * <pre>{@code
 * allow     -->  goto_table:NEXT_APP
 * drop      -->  load:1->DROPPED, goto_table:NEXT_APP
 * output:2  -->  resubmit(,DEFER), output:2
 * meter:7   -->  push:METER, set_field:7->METER
 * ct(table=5)  -->  clear VISITED, ct(table=5), exit
 * }</pre>
 *
 * <p>The resubmission works like the call of a function. It visits the remaining apps, and returns
 * only if none of them drops or forwards the packet. So of several rules that forward, the one that
 * is visited last wins. The rules of {@link Stage#FORWARDING} are visited first.
 *
 * @param asking the tables of the apps whose handlers get their packets before all rules
 */
public record Composition(Mode mode, Set<Integer> asking) {
  static final Composition NONE = new Composition(Mode.NO_APP, Set.of());

  /** Has the {@linkplain AppStage#bit bit} of each app whose table the packet has visited. */
  public static final Field VISITED = Field.REG8;

  /** Has the bit of each app whose handlers get the packet, or have got it. */
  public static final Field ASKED = Field.REG9;

  /** Holds the {@link Flag flags}, and the {@link #CLAIMANT} and {@link #TICKET} of a handler. */
  public static final Field STATE = Field.REG10;

  /** The next meter to apply, or 0. Further ones are on the stack. */
  public static final Field METER = Field.REG11;

  /** The table of the app for which {@link AppStage#REQUESTS} is looked up. No meter waits then. */
  public static final Field REQUESTER = METER;

  /** The table of the app whose handler wants to forward the packet, or 0. */
  public static final FieldSlice CLAIMANT = new FieldSlice(STATE, 8, 8);

  /** The number under which the controller remembers what that handler wants to do. */
  public static final FieldSlice TICKET = new FieldSlice(STATE, 16, 15);

  /** The part of the {@link #STATE} that holds for only one pass through the apps. */
  public static final FieldSlice PASS = new FieldSlice(STATE, 0, 31);

  /** The bit of the {@link #STATE} which says that the watchers have got their copy. */
  public static final long WATCHED = 1L << PASS.bits();

  private static final int SHARED_TABLE = Stage.FORWARDING.ordinal();
  private static final Action DEFER = new Action.Resubmit(AppStage.DEFER.number());
  private static final Action PUSH_METER = new Action.Push(METER);

  /** Lets a packet begin its way through the apps again. Only a drop still counts. */
  private static final List<Action> RESTART =
      List.of(
          new Action.SetField(VISITED.is(0)),
          new Action.SetField(METER.is(0)),
          Flag.HANDLED.set(false),
          new Action.Load(
              0,
              new FieldSlice(STATE, Flag.MISSED.ordinal(), PASS.bits() - Flag.MISSED.ordinal())));

  /** How many apps use a switch. */
  public enum Mode {
    NO_APP,
    /** The rules of the only app reach the switch unchanged. */
    ALONE,
    /** There are several apps, or one beside the rules of operators or intents. */
    SHARED
  }

  /** What has happened to a packet so far. */
  public enum Flag {
    /** The handlers have had their turn. */
    HANDLED,
    DROPPED,
    /** A table-miss rule drops it, unless somebody forwards it. */
    MISSED,
    /** A rule waits to forward it. */
    DEFERRED,
    /** A handler forwards it, and no rule of a later app does. */
    CLAIMED,
    /** The last rule that waits may forward it. */
    WON,
    /** The switch has paused it for handlers, in the table that {@link #REQUESTER} holds. */
    PAUSED,
    /** A rule in the {@link UserTables} has ended its way. */
    ENDED;

    public long bit() {
      return 1L << ordinal();
    }

    public MatchField is(boolean value) {
      return STATE.is(value ? bit() : 0, bit());
    }

    public Action set(boolean value) {
      return new Action.Load(value ? 1 : 0, new FieldSlice(STATE, ordinal(), 1));
    }
  }

  /** Reads the composition from the three rules that turn its parts on. */
  public static Composition of(NetworkView view, DatapathId dpid) {
    if (stored(view, deferKey(dpid)).isEmpty()) {
      return NONE;
    }
    Set<Integer> asking =
        stored(view, askKey(dpid)).stream()
            .flatMap(rule -> rule.actions().stream())
            .flatMap(action -> valueSet(action, REQUESTER).stream())
            .filter(AppStage::isOwn)
            .collect(Collectors.toUnmodifiableSet());
    return new Composition(
        stored(view, sharedKey(dpid)).isPresent() ? Mode.SHARED : Mode.ALONE, asking);
  }

  private static Optional<FlowRule> stored(NetworkView view, FlowKey key) {
    return view.flow(key)
        .filter(entry -> entry.state() != FlowState.PENDING_REMOVE)
        .map(FlowEntry::rule);
  }

  private static Optional<Integer> valueSet(Action action, Field register) {
    return action instanceof Action.SetField set && set.field().field() == register
        ? Optional.of(set.field().number())
        : Optional.empty();
  }

  /** Returns the key of the rule that exists while any app uses the switch. */
  public static FlowKey deferKey(DatapathId dpid) {
    return new FlowKey(dpid, AppStage.DEFER.number(), 0, Match.ANY);
  }

  /** Returns the key of the rule that exists in the mode {@link Mode#SHARED}. */
  public static FlowKey sharedKey(DatapathId dpid) {
    return new FlowKey(dpid, AppStage.NEXT_APP.number(), 1, Match.ANY);
  }

  /** Returns the key of the rule that lists the apps that are {@link #asking}. */
  public static FlowKey askKey(DatapathId dpid) {
    return new FlowKey(dpid, SHARED_TABLE, 0xffff, Match.of(Flag.HANDLED.is(false)));
  }

  static boolean isChangedBy(FlowRule rule) {
    return (AppStage.combines(rule.table()) || rule.priority() == 0xffff)
        && List.of(deferKey(rule.dpid()), sharedKey(rule.dpid()), askKey(rule.dpid()))
            .contains(rule.key());
  }

  /** Returns whether a rule is in one of the tables that are combined. */
  public static boolean includes(FlowRule rule) {
    return AppStage.isOwn(rule.table()) || (rule.table() == SHARED_TABLE && !isEntry(rule));
  }

  /** Returns whether a rule prepares packets for the apps, before any rule of the shared table. */
  private static boolean isEntry(FlowRule rule) {
    return rule.table() == SHARED_TABLE
        && rule.priority() == 0xffff
        && rule.match().get(STATE).isPresent();
  }

  /** Returns whether a rule only leads packets from app to app. */
  public static boolean connectsApps(FlowRule rule) {
    return AppStage.combines(rule.table())
        || (AppStage.isOwn(rule.table()) && rule.isTableMiss())
        || isEntry(rule);
  }

  /** Returns whether a rule only sends the watchers their copy of a packet. */
  public static boolean sendsCopyToWatchers(FlowRule rule) {
    return rule.table() == AppStage.NEXT_APP.number()
        && rule.actions().contains(new Action.Output(PortNumbers.CONTROLLER));
  }

  /** Returns whether a stored rule may pause packets on its switch. */
  public static boolean mayPause(FlowRule rule) {
    return callsHandlers(rule) || isRequestOfHandler(rule);
  }

  private static boolean callsHandlers(FlowRule rule) {
    return rule.table() == AppStage.HANDLERS.number()
        && rule.actions().contains(new Action.Output(PortNumbers.CONTROLLER));
  }

  /** Only these rules match a reserved register in the table of an app. */
  private static boolean isRequestOfHandler(FlowRule rule) {
    return asks(rule) && rule.match().get(STATE).isPresent();
  }

  /**
   * Returns the actions that pause a packet for handlers. Open vSwitch does not report the table of
   * a paused packet, so a register holds it.
   */
  private static List<Action> pauseIn(int table) {
    return List.of(
        Flag.PAUSED.set(true),
        new Action.SetField(REQUESTER.is(table)),
        new Action.Pause(),
        new Action.Resubmit(SHARED_TABLE));
  }

  /** Returns whether a rule is for the packets that its owner has no other rule for. */
  public static boolean isTableMiss(FlowRule rule) {
    return rule.priority() <= 1 && rule.match().equals(Match.ANY);
  }

  /** Returns whether a rule leaves the fate of its packets to the handlers of its app. */
  public static boolean asks(FlowRule rule) {
    return AppStage.isOwn(rule.table())
        && rule.gotoTable().isEmpty()
        && rule.actions().size() == 1
        && rule.actions().get(0) instanceof Action.Output output
        && output.port() == PortNumbers.CONTROLLER;
  }

  /** Returns whether a rule forwards or changes its packets, which only one app can do. */
  public static boolean forwards(FlowRule rule) {
    return !rule.drops()
        && !asks(rule)
        && !tracks(rule)
        && !(passesOn(rule) && copies(rule) == rule.actions().size());
  }

  /**
   * Returns whether a rule only looks up the connection of its packets, and returns them to the
   * apps. It acts at once. Otherwise, an app that forwards would win, and so skip a firewall.
   */
  private static boolean tracks(FlowRule rule) {
    return rule.actions().size() == 1
        && rule.actions().getFirst() instanceof Action.Conntrack conntrack
        && conntrack.table().orElse(0) == SHARED_TABLE
        && !conntrack.commit()
        && conntrack.nat().isEmpty()
        && rule.gotoTable().isEmpty()
        && rule.meter().isEmpty();
  }

  private static boolean passesOn(FlowRule rule) {
    return rule.allows() || rule.gotoTable().orElse(0) == Stage.SOURCES.ordinal();
  }

  /** Returns how many of a rule's first actions only send copies of the unchanged packet. */
  public static int copies(FlowRule rule) {
    return passesOn(rule)
        ? (int)
            rule.actions().stream()
                .takeWhile(
                    action -> action instanceof Action.Output || action instanceof Action.ToGroup)
                .count()
        : 0;
  }

  /** Returns a rule in the form in which it is sent to the switch. */
  public FlowRule apply(FlowRule rule) {
    if (callsHandlers(rule) || (mode == Mode.ALONE && isRequestOfHandler(rule))) {
      return rule.toBuilder().actions(pauseIn(rule.table())).build();
    } else if (mode == Mode.NO_APP || !includes(rule) || staysAsItIs(rule)) {
      return rule;
    } else if (tracks(rule)) {
      List<Action> actions = new ArrayList<>(RESTART);
      Collections.addAll(actions, rule.actions().getFirst(), new Action.Exit());
      return rule.toBuilder().actions(actions).build();
    }
    int copies = copies(rule);
    List<Action> actions = new ArrayList<>(rule.actions().subList(0, copies));
    FlowRule.Builder sent = rule.toBuilder();
    if (mode == Mode.SHARED && rule.meter().isPresent()) {
      Collections.addAll(
          actions, PUSH_METER, new Action.SetField(METER.is(rule.meter().getAsInt())));
      sent.withoutMeter();
    }
    if (forwards(rule)) {
      actions.add(DEFER);
      actions.addAll(rule.actions().subList(copies, rule.actions().size()));
      return (rule.allows() ? sent.gotoTable(AppStage.VERDICT.number()) : sent)
          .actions(actions)
          .build();
    }
    if (rule.drops()) {
      actions.add((isTableMiss(rule) ? Flag.MISSED : Flag.DROPPED).set(true));
    }
    // A rule that asks has had its effect in the table of requests, and only counts here.
    return sent.actions(actions).allow().build();
  }

  /** The drop rules of operators and intents act at once, like those of the policies. */
  private boolean staysAsItIs(FlowRule rule) {
    return rule.table() == SHARED_TABLE ? rule.drops() && !isTableMiss(rule) : mode == Mode.ALONE;
  }

  /**
   * Undoes {@link #apply} for an app's rule that was read from a switch. A rule that {@link #asks}
   * cannot be recognised, which is why such rules are always stored.
   */
  public static FlowRule undo(FlowRule found) {
    if (!AppStage.isOwn(found.table())) {
      return found;
    }
    FlowRule.Builder rule = found.toBuilder();
    if (Collections.indexOfSubList(found.actions(), RESTART) == 0
        && found.actions().size() == RESTART.size() + 2) {
      return rule.actions(found.actions().get(RESTART.size())).build();
    }
    List<Action> actions = new ArrayList<>();
    for (Action action : found.actions()) {
      valueSet(action, METER).ifPresentOrElse(rule::meter, () -> actions.add(action));
    }
    actions.removeAll(List.of(DEFER, PUSH_METER));
    if (actions.removeAll(List.of(Flag.DROPPED.set(true), Flag.MISSED.set(true)))) {
      return rule.drop().build();
    }
    boolean allows = found.gotoTable().orElse(0) == AppStage.VERDICT.number();
    return (allows ? rule.allow() : rule).actions(actions).build();
  }

  /**
   * Returns what stands for an app's rule in {@link AppStage#REQUESTS}. It has the rule's priority
   * and match, but no actions. A lookup in the app's own table would count the packet twice.
   */
  public static FlowRule request(FlowRule rule) {
    return rule.toBuilder()
        .table(AppStage.REQUESTS.number())
        .match(rule.match().and(REQUESTER.is(rule.table())))
        .withoutMeter()
        .drop()
        .build();
  }

  /** Returns the action that sets an app's bit in a register. */
  public static Action mark(Field register, int table) {
    return new Action.Load(1, new FieldSlice(register, table - AppStage.FIRST_OWN, 1));
  }
}
