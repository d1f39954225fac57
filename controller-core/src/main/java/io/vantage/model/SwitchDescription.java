package io.vantage.model;

import io.vantage.annotation.PublicApi;

/**
 * A switch's description of itself (OFPMP_DESC, OpenFlow 1.3, section A.3.5.1). The strings are
 * empty if the switch sends none.
 */
@PublicApi
public record SwitchDescription(
    String manufacturer, String hardware, String software, String serialNumber, String datapath) {
  public static final SwitchDescription UNKNOWN = new SwitchDescription("", "", "", "", "");

  /** Returns whether this is Open vSwitch itself, and not a switch that emulates it. */
  public boolean namesOpenVSwitch() {
    return hardware.equals("Open vSwitch");
  }
}
