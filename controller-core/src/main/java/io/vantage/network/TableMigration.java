package io.vantage.network;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.model.layout.AppStage;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Group;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;

/**
 * Moves the users' pipelines on one switch out of the tables that earlier releases left to users,
 * and that Vantage now needs itself. The tables keep their order, because {@code goto_table} only
 * leads forward. So a table from 60 on moves too if it is in the way.
 *
 * <p>Stored commands contain this record, so its effect must never change.
 *
 * @param from the tables that move
 * @param to their new numbers
 */
public record TableMigration(List<Integer> from, List<Integer> to) {
  private static final int FIRST_TAKEN = 20;
  private static final int FIRST_FREE = 60;
  private static final int LAST_FREE = 245;
  private static final int LAST_TAKEN = 253;

  public TableMigration {
    checkArgument(from.size() == to.size(), "cannot move tables %s to %s", from, to);
    from = List.copyOf(from);
    to = List.copyOf(to);
  }

  /**
   * Plans the migration, which is empty if no rule uses a taken table.
   *
   * @param rules the rules of users and their apps on a switch that has tables for apps
   * @param ofApps the tables that have been given to apps, and stay where they are
   * @throws IllegalArgumentException if the rules use more tables than are free
   */
  public static TableMigration of(
      Collection<FlowRule> rules, Collection<Group> groups, Set<Integer> ofApps) {
    Set<Integer> filled = rules.stream().map(FlowRule::table).collect(Collectors.toSet());
    SortedSet<Integer> used = new TreeSet<>();
    IntUnaryOperator note =
        table -> {
          // Behind the free tables, a rule may also mean one of Vantage's, as 'allow' does.
          int last = filled.contains(table) ? LAST_TAKEN : LAST_FREE;
          if (table >= FIRST_TAKEN && table <= last && !ofApps.contains(table)) {
            used.add(table);
          }
          return table;
        };
    rules.forEach(rule -> renumber(rule, note));
    if (used.stream().noneMatch(TableMigration::isTaken)) {
      return new TableMigration(List.of(), List.of());
    }
    groups.forEach(group -> renumber(group, note));
    return packed(List.copyOf(used));
  }

  private static boolean isTaken(int table) {
    return table < FIRST_FREE || table > LAST_FREE;
  }

  private static TableMigration packed(List<Integer> used) {
    checkArgument(
        used.size() <= LAST_FREE - FIRST_FREE + 1,
        "the rules use %s tables from %s on, but only the tables %s to %s are free",
        used.size(),
        FIRST_TAKEN,
        FIRST_FREE,
        LAST_FREE);
    List<Integer> from = new ArrayList<>();
    List<Integer> to = new ArrayList<>();
    int lowest = FIRST_FREE;
    for (int i = 0; i < used.size(); i++) {
      int table = used.get(i);
      int target = Math.clamp(table, lowest, LAST_FREE - (used.size() - 1 - i));
      if (target != table) {
        from.add(table);
        to.add(target);
      }
      lowest = target + 1;
    }
    return new TableMigration(from, to);
  }

  public boolean isEmpty() {
    return from.isEmpty();
  }

  /** Returns the rule in its new table, and with the new numbers of the tables that it leads to. */
  public FlowRule apply(FlowRule rule) {
    FlowRule moved = renumber(rule, this::target);
    boolean meansAllow = rule.allows() && AppStage.isOwn(moved.table());
    return meansAllow ? moved.toBuilder().allow().build() : moved;
  }

  /** Returns the group with the new numbers of the tables that it leads to. */
  public Group apply(Group group) {
    return renumber(group, this::target);
  }

  private int target(int table) {
    int index = from.indexOf(table);
    return index < 0 ? table : to.get(index);
  }

  private static FlowRule renumber(FlowRule rule, IntUnaryOperator number) {
    FlowRule.Builder moved =
        rule.toBuilder()
            .table(number.applyAsInt(rule.table()))
            .actions(renumber(rule.actions(), number));
    rule.gotoTable().ifPresent(next -> moved.gotoTable(number.applyAsInt(next)));
    return moved.build();
  }

  private static Group renumber(Group group, IntUnaryOperator number) {
    List<Group.Bucket> buckets =
        group.buckets().stream()
            .map(
                it -> new Group.Bucket(it.weight(), it.watchPort(), renumber(it.actions(), number)))
            .toList();
    return new Group(group.dpid(), group.id(), group.type(), buckets, group.owner());
  }

  private static List<Action> renumber(List<Action> actions, IntUnaryOperator number) {
    return actions.stream().map(action -> renumber(action, number)).toList();
  }

  private static Action renumber(Action action, IntUnaryOperator number) {
    return switch (action) {
      case Action.Resubmit it -> new Action.Resubmit(it.inPort(), number.applyAsInt(it.table()));
      case Action.WriteActions it -> new Action.WriteActions(renumber(it.actions(), number));
      case Action.Conntrack it ->
          new Action.Conntrack(
              it.commit(),
              it.force(),
              it.zone(),
              it.table().stream().map(number).findAny(),
              it.nat(),
              it.onCommit());
      default -> action;
    };
  }

  /** Returns a text such as "table 20 is now table 60". */
  public String text() {
    return from.stream()
        .map(table -> "table %d is now table %d".formatted(table, target(table)))
        .collect(Collectors.joining(", "));
  }
}
