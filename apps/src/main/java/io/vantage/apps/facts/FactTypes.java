package io.vantage.apps.facts;

import io.vantage.network.ClosedSwitch;
import java.util.List;

/**
 * Lists the facts of the built-in apps. They are stored, so a test pins their names and layouts.
 */
public final class FactTypes {
  public static final List<Class<? extends Record>> ALL =
      List.of(
          ClosedSwitch.Denials.class,
          Detour.class,
          Gateway.class,
          GuardInPlace.class,
          GuardedHost.class,
          RuleLimit.class,
          SegmentVlan.class,
          ServiceAddress.class,
          SwitchesFrames.class,
          VirtualAddress.class,
          VlanChange.class);

  private FactTypes() {}
}
