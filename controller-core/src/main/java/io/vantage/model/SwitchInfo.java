package io.vantage.model;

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
  private static final Set<String> RESUBMITTING = Set.of("Open vSwitch", "Emulated switch");

  public SwitchInfo withConnected(boolean now) {
    return new SwitchInfo(id, version, description, tables, now);
  }

  /**
   * Returns whether the switch has a table for each {@link Stage}. A switch that speaks OpenFlow
   * 1.0 or has fewer tables keeps all rules in table 0.
   */
  public boolean hasStages() {
    return version == OpenFlowVersion.OF_1_3 && tables >= Stage.values().length;
  }

  /**
   * Returns whether groups and packet-outs can set the metadata of a frame and send it to the first
   * table again. OpenFlow does not require that; Open vSwitch and the emulated switch can.
   */
  public boolean canResubmit() {
    return hasStages()
        && tables > Stage.values().length
        && RESUBMITTING.contains(description.hardware());
  }

  /** Returns the table for the rules of a stage. */
  public int table(Stage stage) {
    return hasStages() ? stage.ordinal() : 0;
  }

  /**
   * Returns the table that processes a packet after a stage other than the last. On a switch
   * without stages this is a table that it cannot have: the switch refuses the rule, and the rule's
   * state then shows that it is not in force there, and why.
   */
  public int tableAfter(Stage stage) {
    return hasStages() ? stage.ordinal() + 1 : Stage.FORWARDING.ordinal();
  }
}
