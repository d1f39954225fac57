package io.vantage.network;

import io.vantage.model.OpenFlowVersion;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Determines whether an external controller, such as a Ryu app, owns all switches (ADR 54). Vantage
 * then writes no rules of its own, and its apps cannot run.
 */
public final class GatewayMode {
  /**
   * The key in the configuration. Its value is the controller's version of OpenFlow, such as {@code
   * 1.3}.
   */
  public static final String KEY = "gateway.openflow";

  /** Tells a user why something is not possible in this mode. */
  public static final String EXPLANATION =
      "an external controller owns the switches. 'vantage gateway --release' takes them back, and deletes their rules";

  private GatewayMode() {}

  /** Returns the controller's version of OpenFlow, or empty if Vantage owns the switches. */
  public static Optional<OpenFlowVersion> version(NetworkView view) {
    return parse(view.configuration().getOrDefault(KEY, ""));
  }

  /** Returns the version that a value of {@link #KEY} names. */
  public static Optional<OpenFlowVersion> parse(String text) {
    return Stream.of(OpenFlowVersion.values())
        .filter(each -> each.toString().equals(text))
        .findAny();
  }

  public static boolean isOn(NetworkView view) {
    return version(view).isPresent();
  }
}
