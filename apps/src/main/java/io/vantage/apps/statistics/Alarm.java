package io.vantage.apps.statistics;

import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * An alarm about a port. Its key in the map of alarms names the port and the {@link Kind}.
 *
 * @param sinceMillis when it was raised, by the wall clock of the switch's master
 * @param what a description for users
 */
public record Alarm(long sinceMillis, String what) {
  /**
   * What an alarm is about: high utilisation, errors and drops, or a port that flaps (goes up and
   * down often).
   */
  public enum Kind {
    UTILISATION,
    ERRORS,
    FLAPS
  }

  /** Returns the key of an alarm, such as {@code 0000000000000001/3/errors}. */
  static String key(ConnectPoint port, Kind kind) {
    return port.dpid()
        + "/"
        + Integer.toUnsignedString(port.port())
        + "/"
        + kind.name().toLowerCase(Locale.ROOT);
  }

  /** Returns the port in a key. */
  public static ConnectPoint portOf(String key) {
    String[] words = key.split("/", 3);
    return new ConnectPoint(DatapathId.parse(words[0]), Integer.parseUnsignedInt(words[1]));
  }

  /**
   * Returns the kind of alarm in a key. Returns empty for a kind that a newer version has added.
   */
  public static Optional<Kind> kindOf(String key) {
    return Arrays.stream(Kind.values())
        .filter(kind -> key.equals(key(portOf(key), kind)))
        .findFirst();
  }

  String text() {
    return sinceMillis + " " + what;
  }

  /** Parses the output of {@link #text}. */
  public static Alarm parse(String text) {
    int space = text.indexOf(' ');
    return new Alarm(Long.parseLong(text.substring(0, space)), text.substring(space + 1));
  }
}
