package io.vantage.server.api.network;

import static java.util.stream.Collectors.joining;

import io.vantage.model.ConnectPoint;
import io.vantage.server.api.PortNumber;
import io.vantage.server.api.network.CounterApi.CountersResponse;
import io.vantage.server.api.network.CounterApi.PortCountersResponse;
import java.util.Optional;
import java.util.stream.Stream;

/** Writes port counters as CSV. Unknown values are empty. */
public final class CounterCsv {
  public static final String HEADER =
      "time,dpid,port,name,speedKbps,peerDpid,peerPort,receivedPackets,receivedBytes,receivedErrors,"
          + "receivedDropped,sentPackets,sentBytes,sentErrors,sentDropped,receivedBitsPerSecond,"
          + "sentBitsPerSecond\n";

  private CounterCsv() {}

  /** Returns one line for each port. */
  public static String lines(CountersResponse response) {
    return response.counters().stream()
        .map(port -> cells(port).collect(joining(",", response.time() + ",", "\n")))
        .collect(joining());
  }

  private static Stream<String> cells(PortCountersResponse port) {
    return Stream.of(
            Optional.of(port.dpid()),
            Optional.of(port.port()),
            port.name().map(CounterCsv::escape),
            Optional.of(port.speedKbps()),
            port.peer().map(ConnectPoint::dpid),
            port.peer().map(peer -> new PortNumber(peer.port())),
            port.receivedPackets(),
            port.receivedBytes(),
            port.receivedErrors(),
            port.receivedDropped(),
            port.sentPackets(),
            port.sentBytes(),
            port.sentErrors(),
            port.sentDropped(),
            port.receivedBitsPerSecond().map(Math::round),
            port.sentBitsPerSecond().map(Math::round))
        .map(value -> value.map(Object::toString).orElse(""));
  }

  /** Escapes a name that a switch has chosen, because a spreadsheet would run a formula in it. */
  private static String escape(String name) {
    String text = name.replaceFirst("^[=+@-]", "'$0");
    return text.matches("[^,\"\r\n]*") ? text : '"' + text.replace("\"", "\"\"") + '"';
  }
}
