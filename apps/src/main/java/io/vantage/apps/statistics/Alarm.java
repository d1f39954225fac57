package io.vantage.apps.statistics;

import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * A problem with a port.
 *
 * @param sinceMillis when it was raised, by the wall clock of the leader
 * @param what description
 */
public record Alarm(long sinceMillis, String what) {
  /** The kinds of problems. */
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

  /** Returns the kind of problem in a key; empty if only another release knows it. */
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
