package io.vantage.model;

import io.vantage.model.layout.Stage;
import java.util.Set;

/**
 * A switch as the cluster knows it.
 *
 * @param tables number of flow tables
 * @param connected whether the leader of its partition has a connection to it
 */
public record SwitchInfo(
    DatapathId id,
    OpenFlowVersion version,
    SwitchDescription description,
    int tables,
    boolean connected) {
  /** The hardware descriptions of the switches that can resubmit a frame to their tables. */
  private static final Set<String> HARDWARE_WITH_RESUBMIT =
      Set.of("Open vSwitch", "Emulated switch");

  public SwitchInfo withConnected(boolean isConnected) {
    return new SwitchInfo(id, version, description, tables, isConnected);
  }

  /**
   * Returns whether the switch has a table for each {@link Stage} up to {@link Stage#FORWARDING}. A
   * switch that speaks OpenFlow 1.0 or has fewer tables keeps all rules in table 0.
   */
  public boolean supportsPolicyTables() {
    return version != OpenFlowVersion.OF_1_0 && tables > Stage.FORWARDING.ordinal();
  }

  /**
   * Returns whether the switch has a table for each {@link Stage}, and an egress table. Otherwise,
   * the later stages share the table of {@link Stage#FORWARDING}.
   */
  public boolean hasAllTables() {
    return supportsPolicyTables() && tables > Stage.EXTERNAL.ordinal() + 1;
  }

  /**
   * Returns whether groups and packet-outs can set a frame's metadata and send it through the
   * tables again. OpenFlow does not require this, but Open vSwitch and the emulated switch support
   * it.
   */
  public boolean canResubmit() {
    return hasAllTables() && HARDWARE_WITH_RESUBMIT.contains(description.hardware());
  }

  /** Returns whether the switch tracks connections, as Open vSwitch and the emulated switch do. */
  public boolean tracksConnections() {
    return canResubmit();
  }

  /** Returns the number of the flow table for a {@link Stage}. */
  public int table(Stage stage) {
    if (hasAllTables()) {
      return stage.ordinal();
    }
    return supportsPolicyTables() ? Math.min(stage.ordinal(), Stage.FORWARDING.ordinal()) : 0;
  }

  /**
   * Returns the table that follows a stage, which must have a successor.
   *
   * <p>For a switch without {@linkplain #supportsPolicyTables policy tables}, this method returns a
   * table that does not exist. The switch then rejects the rule, so the rule's state shows the user
   * that it is not in force.
   */
  public int tableAfter(Stage stage) {
    return supportsPolicyTables()
        ? table(stage.successor().orElseThrow())
        : Stage.FORWARDING.ordinal();
  }
}
