package io.vantage.model;

import io.vantage.annotation.PublicApi;
import java.util.Optional;
import java.util.stream.Stream;

/** The protocol versions that Vantage speaks, with their wire numbers. */
@PublicApi
public enum OpenFlowVersion {
  OF_1_0(1, "1.0"),
  OF_1_3(4, "1.3"),

  /**
   * Used only with a switch that does not offer 1.3, or for an external controller. Vantage uses
   * none of its new features.
   */
  OF_1_4(5, "1.4");

  private final int wire;
  private final String text;

  OpenFlowVersion(int wire, String text) {
    this.wire = wire;
    this.text = text;
  }

  /** Returns the version with this number on the wire. */
  public static Optional<OpenFlowVersion> fromWire(int wire) {
    return Stream.of(values()).filter(each -> each.wire == wire).findFirst();
  }

  public int wire() {
    return wire;
  }

  @Override
  public String toString() {
    return text;
  }
}
