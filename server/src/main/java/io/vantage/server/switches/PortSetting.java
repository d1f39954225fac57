package io.vantage.server.switches;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.PortNumbers;
import io.vantage.network.names.PortRef;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What users can set for a port. It is stored in the cluster's configuration, and thus in backups
 * and exports. A key has the datapath ID and the port's name or number, as in {@code
 * disabled.0000000000000001.s1-eth2}.
 */
public enum PortSetting {
  /** The value is always {@code true}. */
  DISABLED("disabled"),
  /** The value is the {@linkplain PortQueue#text text} of the port's queues. */
  QUEUES("queues");

  private final String prefix;
  private final Pattern keys;

  PortSetting(String prefix) {
    this.prefix = prefix;
    this.keys = Pattern.compile(prefix + "\\.([0-9a-f]{16})\\.(.+)");
  }

  public String keyOf(PortRef port) {
    return prefix + "." + port.dpid() + "." + port.port();
  }

  /** Returns whether a key of the configuration holds a setting of a port. */
  static boolean isKey(String key) {
    return Stream.of(values()).anyMatch(setting -> setting.keys.matcher(key).matches());
  }

  /**
   * Checks an entry of the configuration, if it is the setting of a port.
   *
   * @throws IllegalArgumentException if the port or the value is invalid
   */
  public static void check(String key, String value) {
    Stream.of(values()).forEach(setting -> setting.parse(key, value));
  }

  private Optional<PortRef> parse(String key, String value) {
    Matcher parts = keys.matcher(key);
    if (!parts.matches()) {
      return Optional.empty();
    } else if (this == DISABLED) {
      checkArgument(value.equals("true"), "must be \"true\". To enable the port, remove the key");
    } else {
      var _ = PortQueue.parseAll(0, value);
    }
    DatapathId dpid = DatapathId.parse(parts.group(1));
    return Optional.of(
        PortRef.isName(parts.group(2))
            ? new PortRef(dpid, parts.group(2))
            : PortRef.byNumber(new ConnectPoint(dpid, PortNumbers.parse(parts.group(2)))));
  }

  /** Returns the valid values in a configuration, by port. */
  Map<PortRef, String> all(Map<String, String> configuration) {
    Map<PortRef, String> all = new TreeMap<>();
    configuration.forEach((key, value) -> {
      try {
        parse(key, value).ifPresent(port -> all.put(port, value));
      } catch (IllegalArgumentException invalid) {
        // A program has used this key for its own purposes.
      }
    });
    return all;
  }
}
