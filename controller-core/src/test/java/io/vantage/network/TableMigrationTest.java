package io.vantage.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.vantage.model.DatapathId;
import io.vantage.model.PortNumbers;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Group;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TableMigrationTest {
  private static final DatapathId SWITCH = new DatapathId(1);

  private static FlowRule.Builder in(int table) {
    return FlowRule.on(SWITCH).table(table);
  }

  private static TableMigration of(Set<Integer> ofApps, FlowRule... rules) {
    return TableMigration.of(List.of(rules), List.of(), ofApps);
  }

  private static TableMigration ofTables(int... tables) {
    return of(Set.of(), IntStream.of(tables).mapToObj(t -> in(t).build()).toArray(FlowRule[]::new));
  }

  @Test
  void shouldKeepTheOrderOfTablesAndMoveAsFewAsPossible() {
    assertThat(ofTables(0, 15, 20, 59, 60, 70, 245, 246, 253))
        .isEqualTo(
            new TableMigration(
                List.of(20, 59, 60, 245, 246, 253), List.of(60, 61, 62, 243, 244, 245)));
    assertThat(ofTables(0, 19, 60, 245).isEmpty()).isTrue();
  }

  @Test
  void shouldRenumberEveryActionThatLeadsToATable() {
    IntFunction<List<Action>> leadingTo =
        table ->
            List.of(
                new Action.Resubmit(table),
                new Action.Conntrack(
                    false, false, 0, OptionalInt.of(table), Optional.empty(), List.of()),
                new Action.WriteActions(List.of(new Action.Resubmit(table))));
    IntFunction<Group> group =
        table ->
            new Group(
                SWITCH,
                1,
                Group.Type.ALL,
                List.of(new Group.Bucket(0, PortNumbers.ANY, List.of(new Action.Resubmit(table)))),
                "cli");
    FlowRule rule = in(0).actions(leadingTo.apply(21)).gotoTable(20).build();

    TableMigration migration = TableMigration.of(List.of(rule), List.of(group.apply(22)), Set.of());

    assertThat(migration.apply(rule))
        .isEqualTo(in(0).actions(leadingTo.apply(61)).gotoTable(60).build());
    assertThat(migration.apply(group.apply(22))).isEqualTo(group.apply(62));
  }

  @Test
  void shouldLeaveTheTableOfAnAppAndWhatItAllows() {
    FlowRule allows = in(20).allow().build();
    FlowRule old = in(0).gotoTable(FlowRule.ALLOW).build();
    assertThat(of(Set.of(20), allows).isEmpty()).isTrue();

    TableMigration migration = of(Set.of(20), allows, old, in(FlowRule.ALLOW).build());

    assertThat(migration.apply(allows)).isEqualTo(allows);
    assertThat(migration.apply(old).gotoTable()).hasValue(245);
  }

  @Test
  void shouldRefuseMoreTablesThanAreFree() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ofTables(IntStream.rangeClosed(59, 245).toArray()))
        .withMessageContaining("187 tables");
  }
}
