package io.vantage.model;

import com.google.common.collect.ImmutableBiMap;
import io.vantage.annotation.PublicApi;
import java.util.Locale;

/**
 * Reserved port numbers as in OpenFlow 1.3, section A.2.1. Port numbers are unsigned 32-bit values
 * held in an {@code int}.
 */
@PublicApi
public final class PortNumbers {
  /** The highest number of a physical or logical port. */
  public static final int MAX = 0xffffff00;

  public static final int IN_PORT = 0xfffffff8;
  public static final int TABLE = 0xfffffff9;
  public static final int NORMAL = 0xfffffffa;
  public static final int FLOOD = 0xfffffffb;
  public static final int ALL = 0xfffffffc;
  public static final int CONTROLLER = 0xfffffffd;
  public static final int LOCAL = 0xfffffffe;

  /** The wildcard for any port in requests. */
  public static final int ANY = 0xffffffff;

  private static final ImmutableBiMap<Integer, String> NAMES =
      ImmutableBiMap.of(
          IN_PORT, "in_port",
          TABLE, "table",
          NORMAL, "normal",
          FLOOD, "flood",
          ALL, "all",
          CONTROLLER, "controller",
          LOCAL, "local",
          ANY, "any");

  private PortNumbers() {}

  /** Returns whether this is a physical or logical port rather than a reserved one. */
  public static boolean isOrdinary(int port) {
    return port != 0 && Integer.compareUnsigned(port, MAX) <= 0;
  }

  /** Returns whether a host can be at this port: an ordinary port, or the switch's own (LOCAL). */
  public static boolean mayHaveHost(int port) {
    return isOrdinary(port) || port == LOCAL;
  }

  /** Returns whether this is the name of a reserved port, such as {@code flood}. */
  public static boolean isName(String text) {
    return NAMES.containsValue(text);
  }

  public static String text(int port) {
    String name = NAMES.get(port);
    return name == null ? Integer.toUnsignedString(port) : name;
  }

  /**
   * Parses the format of {@link #text}.
   *
   * @throws IllegalArgumentException if the text is neither a number nor a reserved name
   */
  public static int parse(String text) {
    Integer named = NAMES.inverse().get(text.toLowerCase(Locale.ROOT));
    try {
      return named == null ? Integer.parseUnsignedInt(text) : named;
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(
          "'" + text + "' is not a port. Write a number or controller, flood, all, local", e);
    }
  }
}
