package io.vantage.server.text;

import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/** Writes the response of {@code GET counters} as CSV. Unknown values are empty. */
public final class CounterCsv {
  /** Where a port has the value of each column after the time. */
  private static final List<String> FIELDS =
      List.of(
          ("dpid port name speedKbps peer/dpid peer/port receivedPackets receivedBytes"
                  + " receivedErrors receivedDropped sentPackets sentBytes sentErrors sentDropped"
                  + " receivedBitsPerSecond sentBitsPerSecond")
              .split(" "));

  /** The first line. */
  public static final String HEADER =
      "time," + String.join(",", FIELDS).replace("/d", "D").replace("/p", "P") + "\n";

  private CounterCsv() {}

  /** Returns a line for each port. */
  public static String lines(JsonNode answer) {
    String time = answer.path("time").asText() + ",";
    return answer
        .path("counters")
        .valueStream()
        .map(port -> FIELDS.stream().map(field -> cell(port.at("/" + field))))
        .map(cells -> cells.collect(joining(",", time, "\n")))
        .collect(joining());
  }

  private static String cell(JsonNode value) {
    if (value.isFloatingPointNumber()) {
      return Long.toString(Math.round(value.asDouble()));
    }
    // A switch chooses the names of its ports, and a spreadsheet would run a formula.
    String text =
        value.isTextual() ? value.asText().replaceFirst("^[=+@-]", "'$0") : value.asText();
    return text.matches("[^,\"\r\n]*") ? text : '"' + text.replace("\"", "\"\"") + '"';
  }
}
