package io.vantage.network;

import com.google.common.collect.Iterables;
import io.vantage.model.DatapathId;
import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.Stage;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.FailureCause;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FieldSlice;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.Purpose;
import io.vantage.network.PolicyRegister.Flag;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Puts the rules that users have in tables 0 to 4 behind the policies, which need the same tables
 * (ADR 36). Immutable.
 *
 * <p>Such a rule is stored as its user gave it. While its switch has a policy, it is installed in
 * one of the {@link TableLayout#MOVED_TABLES}, so it keeps its order among the user's rules:
 *
 * <pre>{@code
 * 0 -> 1 -> 2 -> 3 -> 4 ----------------------------> 5
 *   policies          '-> 52 -> 53 -> 54 -> 55 -> 56 -'
 *                          the user's tables 0 to 4
 * }</pre>
 *
 * <p>Table 4 calls the moved tables like a function, and table 5 stops the packet unless it has
 * passed them all. A plain jump back to table 5 would use up one of the 64 nested steps of Open
 * vSwitch.
 *
 * <p>The rules that connect these tables are implied, and not stored. So they cannot arrive later
 * than the policy or the rule that makes them necessary.
 */
public record UserTables(DatapathId dpid, Mode mode) {
  /** The revision of an implied rule. */
  public static final long IMPLIED = Long.MAX_VALUE;

  private static final int LAST = Stage.SERVICES.number();
  private static final int NEXT = Stage.FORWARDING.number();
  private static final int FIRST_MOVED = TableLayout.MOVED_TABLES;
  private static final int END = TableLayout.END_OF_MOVED_TABLES;
  private static final Set<String> POLICIES =
      Set.of("acl", "port-security", "limits", "mirror", "segments", "balancer");

  /** How the first tables of a switch are used. */
  public enum Mode {
    /** No policy has rules there. */
    UNCHANGED,
    /** A policy has rules there, and no user has. */
    READY,
    MOVED,
    /** The switch cannot enforce a denial, so no rule of a user may forward anything. */
    BLOCKED
  }

  public static UserTables of(NetworkView view, DatapathId dpid) {
    RuleIndex rules = view.rules(dpid);
    Collection<FlowEntry> policies =
        rules.select(part -> part.table() <= LAST && POLICIES.contains(part.owner()));
    SwitchInfo sw = policies.isEmpty() ? null : view.topology().switches().get(dpid);
    Mode mode;
    if (sw == null) {
      mode = Mode.UNCHANGED;
    } else if (sw.hasAppTables()) {
      mode =
          rules.select(part -> part.table() <= LAST && !POLICIES.contains(part.owner())).stream()
                  .anyMatch(entry -> isOfUser(entry.rule()))
              ? Mode.MOVED
              : Mode.READY;
    } else {
      mode =
          policies.stream().anyMatch(entry -> ClosedSwitch.isClosedBy(entry.rule()))
              ? Mode.BLOCKED
              : Mode.UNCHANGED;
    }
    return new UserTables(dpid, mode);
  }

  /** Returns whether the mode may differ, now that a stored rule has changed or is gone. */
  public boolean mayChangeWith(NetworkView view, FlowKey stored) {
    return stored.table() <= LAST
        && view.flow(stored)
            .map(FlowEntry::rule)
            .map(rule ->
                mode == Mode.UNCHANGED ? isOfPolicy(rule) : mode == Mode.READY && isOfUser(rule))
            .orElse(mode != Mode.UNCHANGED);
  }

  private static boolean isOfPolicy(FlowRule rule) {
    return rule.table() <= LAST && POLICIES.contains(rule.owner());
  }

  private static boolean isOfUser(FlowRule rule) {
    return rule.table() <= LAST && !Egress.isBuiltIn(rule);
  }

  private boolean moves() {
    return mode == Mode.READY || mode == Mode.MOVED;
  }

  /** Returns the keys on the switch that a change of a stored rule can affect. */
  public List<FlowKey> keysOf(NetworkView view, FlowKey stored) {
    return moves()
            && stored.table() <= LAST
            && view.flow(stored).map(entry -> isOfUser(entry.rule())).orElse(mode == Mode.MOVED)
        ? List.of(movedKey(stored), stored)
        : List.of(stored);
  }

  /** Returns the key that a stored rule has on a switch with a policy. */
  public static FlowKey movedKey(FlowKey stored) {
    return withTable(stored, stored.table() + FIRST_MOVED);
  }

  /** Returns whether a table is one of those that the rules of users are moved to. */
  public static boolean isMoved(int table) {
    return table >= FIRST_MOVED && table < END;
  }

  /** Returns whether a key on a switch may be that of a moved or an implied rule. */
  public static boolean mayBePlaced(FlowKey key) {
    return isMoved(key.table())
        || key.table() == END
        || (key.table() == NEXT && key.match().equals(Match.of(Composition.Flag.ENDED.is(true))));
  }

  /**
   * Returns the key under which a rule of the switch is stored. Release 1.0.0 allowed rules in the
   * moved tables themselves, and a migration must be able to remove them.
   */
  public static FlowKey storedKey(NetworkView view, FlowKey onSwitch) {
    return isMoved(onSwitch.table()) && view.flow(onSwitch).isEmpty()
        ? withTable(onSwitch, onSwitch.table() - FIRST_MOVED)
        : onSwitch;
  }

  private static FlowKey withTable(FlowKey key, int table) {
    return new FlowKey(key.dpid(), table, key.priority(), key.match());
  }

  /** Returns the entry that the switch should have under a key. */
  public Optional<FlowEntry> at(NetworkView view, FlowKey onSwitch) {
    if (mode == Mode.UNCHANGED) {
      return view.flow(onSwitch);
    }
    return view.flow(storedKey(view, onSwitch))
        .map(this::place)
        .filter(entry -> entry.rule().key().equals(onSwitch))
        .or(() -> implied().filter(entry -> entry.rule().key().equals(onSwitch)).findAny());
  }

  /** Returns all entries that the switch should have. */
  public List<FlowEntry> all(NetworkView view) {
    if (mode == Mode.UNCHANGED) {
      return view.flows(dpid);
    }
    Map<FlowKey, FlowEntry> all = new LinkedHashMap<>();
    Stream.concat(view.flows(dpid).stream().map(this::place), implied())
        .forEach(entry -> all.putIfAbsent(entry.rule().key(), entry));
    return List.copyOf(all.values());
  }

  private FlowEntry place(FlowEntry stored) {
    return new FlowEntry(
        place(stored.rule()), stored.state(), stored.cause(), stored.reason(), stored.revision());
  }

  private FlowRule place(FlowRule rule) {
    if (mode == Mode.BLOCKED) {
      return isOfUser(rule) && rule.priority() >= ClosedSwitch.LOWEST_PRIORITY
          ? rule.toBuilder().drop().build()
          : rule;
    } else if (isOfUser(rule)) {
      return move(rule);
    } else if (mode != Mode.MOVED) {
      return rule;
    } else if (!Egress.isBuiltIn(rule)) {
      // Its jumps to table 0 start the whole pipeline again, with the policies.
      return rule.toBuilder().actions(redirect(rule.actions(), 1)).build();
    }
    return rule.table() == LAST && rule.isTableMiss() ? call() : rule;
  }

  private static FlowRule move(FlowRule rule) {
    FlowRule.Builder moved = rule.toBuilder().table(rule.table() + FIRST_MOVED);
    List<Action> actions = redirect(rule.actions(), 0);
    int next = rule.gotoTable().orElse(Integer.MAX_VALUE);
    if (next <= NEXT) {
      moved.gotoTable(next + FIRST_MOVED);
    } else if (next <= END) {
      return moved.drop().actions(thenResubmit(actions, next)).build();
    }
    return moved.actions(actions).build();
  }

  /** Replaces a goto_table that now leads back. The metadata must be written before that jump. */
  private static List<Action> thenResubmit(List<Action> actions, int table) {
    List<Action> all = new ArrayList<>(actions);
    all.removeIf(Action::isInstruction);
    for (Action.WriteMetadata write : Iterables.filter(actions, Action.WriteMetadata.class)) {
      BitSet mask = BitSet.valueOf(new long[] {write.mask()});
      for (int from = mask.nextSetBit(0);
          from >= 0;
          from = mask.nextSetBit(mask.nextClearBit(from))) {
        int bits = mask.nextClearBit(from) - from;
        all.add(
            new Action.Load(
                write.value() >>> from & -1L >>> -bits,
                new FieldSlice(Field.METADATA, from, bits)));
      }
    }
    all.add(new Action.Resubmit(table));
    actions.stream()
        .filter(action -> action.isInstruction() && !(action instanceof Action.WriteMetadata))
        .forEach(all::add);
    return all;
  }

  /**
   * Leads the jumps to the user's tables from {@code first} on to their moved copies. The caller in
   * table 4 cannot finish such a jump, so its packet goes to table 5 by itself.
   */
  private static List<Action> redirect(List<Action> actions, int first) {
    List<Action> all = new ArrayList<>();
    for (Action action : actions) {
      Action redirected =
          switch (action) {
            case Action.WriteActions set -> new Action.WriteActions(redirect(set.actions(), first));
            case Action.Resubmit to when to.table() >= first && to.table() <= LAST ->
                new Action.Resubmit(to.inPort(), to.table() + FIRST_MOVED);
            case Action.Conntrack ct
                when ct.table().orElse(-1) >= first && ct.table().getAsInt() <= LAST ->
                new Action.Conntrack(
                    ct.commit(),
                    ct.force(),
                    ct.zone(),
                    OptionalInt.of(ct.table().getAsInt() + FIRST_MOVED),
                    ct.nat(),
                    ct.onCommit());
            default -> action;
          };
      boolean staysInTable =
          action instanceof Action.Resubmit to && to.table() == Action.Resubmit.SAME_TABLE;
      if (!action.isInstruction() && (redirected != action || (staysInTable && first == 0))) {
        all.add(PolicyRegister.resetCall(false));
      }
      all.add(redirected);
    }
    return all;
  }

  private FlowRule call() {
    return link(LAST, 0)
        .actions(
            PolicyRegister.resetCall(true),
            new Action.Resubmit(FIRST_MOVED),
            Flag.RETURNED.set(true),
            new Action.Resubmit(END))
        .gotoTable(NEXT)
        .build();
  }

  /**
   * Returns the rules that connect the tables. A stored rule with the same key comes first. Those
   * that end a packet's way have priorities above 0, so that a restarted switch gets them in time.
   */
  private Stream<FlowEntry> implied() {
    if (mode != Mode.MOVED) {
      return Stream.empty();
    }
    Stream<FlowRule.Builder> misses =
        IntStream.concat(IntStream.range(0, LAST), IntStream.range(FIRST_MOVED, END))
            .mapToObj(table -> link(table, 0).gotoTable(table + 1));
    PolicyRegister.Condition hasReturned = PolicyRegister.has(Flag.RETURNED, true);
    Stream<FlowRule.Builder> end =
        Stream.of(
            link(END, 4)
                .match(hasReturned.and(Flag.PASSED, true).field())
                .actions(PolicyRegister.resetCall(false)),
            // The action exit would skip the action set. HANDLED keeps the apps from asking for the
            // packet.
            link(END, 3)
                .match(hasReturned.field())
                .actions(Composition.Flag.ENDED.set(true), Composition.Flag.HANDLED.set(true)),
            link(NEXT, 0xffff).match(Composition.Flag.ENDED.is(true)),
            link(END, 2)
                .match(PolicyRegister.has(Flag.CALLED, true).field())
                .actions(Flag.PASSED.set(true)),
            link(END, 1).actions(new Action.Resubmit(NEXT)));
    return Stream.concat(Stream.concat(misses, end).map(FlowRule.Builder::build), Stream.of(call()))
        .map(rule -> new FlowEntry(rule, FlowState.ADDED, FailureCause.NONE, "", IMPLIED));
  }

  private FlowRule.Builder link(int table, int priority) {
    return FlowRule.on(dpid)
        .table(table)
        .priority(priority)
        .owner(StateKey.CORE)
        .purpose(Purpose.plumbing("on to the next table"));
  }
}
