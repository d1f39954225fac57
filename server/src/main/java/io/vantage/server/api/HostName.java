package io.vantage.server.api;

import com.google.common.net.InetAddresses;
import io.vantage.model.MacAddress;
import io.vantage.network.names.Names;
import java.net.InetAddress;
import java.util.Optional;

/**
 * Names a host in a request, by its MAC address, by one of its IP addresses, or by a name such as
 * {@code h1}.
 *
 * @param text the name as it was given
 */
public record HostName(String text, Optional<MacAddress> mac, Optional<InetAddress> address) {
  /**
   * Parses a name such as {@code h1}, {@code 10.0.0.1} or {@code 00:00:00:00:00:01}.
   *
   * @throws IllegalArgumentException if the text is none of these
   */
  public static HostName parse(String text) {
    if (Names.isName(text)) {
      return new HostName(text, Optional.empty(), Optional.empty());
    } else if (InetAddresses.isInetAddress(text)) {
      return new HostName(text, Optional.empty(), Optional.of(InetAddresses.forString(text)));
    }
    try {
      return new HostName(text, Optional.of(MacAddress.parse(text)), Optional.empty());
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "must be the name, MAC address or IP address of a host, got " + text, e);
    }
  }

  @Override
  public String toString() {
    return text;
  }
}
