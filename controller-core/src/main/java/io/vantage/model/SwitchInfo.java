package io.vantage.model;

import io.vantage.annotation.PublicApi;
import io.vantage.model.layout.AppStage;
import io.vantage.model.layout.Stage;
import java.util.Set;

/**
 * A switch as the cluster knows it.
 *
 * @param tables number of flow tables
 * @param connected whether the leader of its partition has a connection to it
 */
@PublicApi
public record SwitchInfo(
    DatapathId id,
    OpenFlowVersion version,
    SwitchDescription description,
    int tables,
    boolean connected) {
  private static final int MIN_TABLES = 17;

  /** The hardware descriptions of the switches that have the extensions of Open vSwitch. */
  private static final Set<String> HARDWARE_WITH_EXTENSIONS =
      Set.of("Open vSwitch", "Emulated switch");

  public SwitchInfo withConnected(boolean isConnected) {
    return new SwitchInfo(id, version, description, tables, isConnected);
  }

  /**
   * Returns whether the switch has separate tables for the {@linkplain Stage stages} that forward.
   * Otherwise, it keeps all rules in table 0.
   */
  public boolean hasAllTables() {
    return version != OpenFlowVersion.OF_1_0 && tables >= MIN_TABLES;
  }

  /**
   * Returns whether the switch has all tables, and the extensions of Open vSwitch, such as
   * resubmitting and connection tracking. The policies and the router need them.
   */
  public boolean hasOvsExtensions() {
    return hasAllTables() && HARDWARE_WITH_EXTENSIONS.contains(description.hardware());
  }

  /** Returns whether each app of a user gets a table of its own. See {@link AppStage}. */
  public boolean hasAppTables() {
    return hasOvsExtensions() && tables >= AppStage.TABLES_NEEDED;
  }

  /**
   * Returns the number of the flow table for a {@link Stage}.
   *
   * @hidden
   */
  public int table(Stage stage) {
    return hasAllTables() ? stage.number() : 0;
  }

  /**
   * Returns the table that follows a stage, on a switch that {@link #hasAllTables}.
   *
   * @hidden
   */
  public int tableAfter(Stage stage) {
    return table(stage.successor().orElseThrow());
  }
}
