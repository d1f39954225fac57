package io.vantage.server.cli;

import static io.vantage.server.cli.JsonText.STATE;
import static io.vantage.server.cli.JsonText.fill;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Prints network events as they happen. */
@Command(
    description = {
      "Prints network events as they happen, one per line, until interrupted.",
      "Each line has the local time, the event's position in the partition's log, its type and its"
          + " subject. If the replica goes away, the stream continues at another one without losing"
          + " events; a 'gap' line marks missing events."
    })
final class EventsCommand extends LocalCommand {
  /** Three heartbeats: replicas send one every 15 s. */
  private static final Duration SILENCE = Duration.ofSeconds(45);

  private static final long SHORTEST_PAUSE_MILLIS = 100;
  private static final long LONGEST_PAUSE_MILLIS = 5000;
  private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss.SSS");
  private static final JsonMapper JSON = new JsonMapper();

  @Mixin private ApiClient api;

  @Option(
      names = "--types",
      paramLabel = "TYPE,...",
      description = "Only events of these types, for example flow-changed,link-changed.")
  private Optional<String> types = Optional.empty();

  @Option(
      names = "--partition",
      paramLabel = "PARTITION",
      description = "Only events of this partition.")
  private Optional<String> partition = Optional.empty();

  @Option(
      names = "--switch",
      paramLabel = "SWITCH",
      description = "Only events about this switch, for example 1 or 0000000000000001.")
  private Optional<String> dpid = Optional.empty();

  @Option(
      names = "--from",
      paramLabel = "ID",
      description =
          "Starts after the event with this ID, for example system:12.0,p1:120.0 (default: now).")
  private Optional<String> from = Optional.empty();

  @Option(names = "--count", paramLabel = "N", description = "Exits after N events.")
  private long count = Long.MAX_VALUE;

  @Option(
      names = "--json",
      description = "Prints each event as one line of JSON, with the ID to resume from.")
  private boolean json;

  private long printed;
  private boolean connected;
  private long pauseMillis = SHORTEST_PAUSE_MILLIS;

  @Override
  public Integer call() throws InterruptedException {
    if (count < 1) {
      throw new CliException(ExitCode.USAGE, "--count must be at least 1, got " + count);
    }
    while (!follow()) {
      Thread.sleep(pauseMillis);
      pauseMillis = Math.min(2 * pauseMillis, LONGEST_PAUSE_MILLIS);
    }
    return ExitCode.OK;
  }

  /** Prints events; returns true when done, and false if the replica has gone away. */
  private boolean follow() {
    String path =
        ApiClient.query(
            "events", Map.of("types", types, "partition", partition, "dpid", dpid, "from", from));
    try (InputStream in = api.open(path, SILENCE);
        BufferedReader lines =
            new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8))) {
      if (!connected) {
        connected = true;
        tell("listening");
      }
      // An event has an ID, one line of data, or both, and ends with an empty line.
      Optional<String> next = from;
      String data = "";
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.startsWith("id: ")) {
          next = Optional.of(line.substring(4));
        } else if (line.startsWith("data: ")) {
          data = line.substring(6);
        } else if (line.isEmpty()) {
          from = next;
          if (!data.isEmpty()) {
            pauseMillis = SHORTEST_PAUSE_MILLIS;
            if (!print((ObjectNode) JSON.readTree(data)) || ++printed >= count) {
              return true;
            }
            data = "";
          }
        }
      }
    } catch (JsonProcessingException e) {
      throw new CliException(
          ExitCode.FAILED, "the server did not respond like a Vantage replica", e);
    } catch (CliException e) {
      if (!connected || e.exitCode() != ExitCode.UNREACHABLE) {
        throw e;
      }
      tell(e.getMessage() + "; retrying");
    } catch (IOException e) {
      tell("lost the connection: " + e.getMessage());
    }
    return false;
  }

  /** Returns false if standard output was closed, for example by {@code head}. */
  private boolean print(ObjectNode event) {
    PrintWriter out = out();
    if (json) {
      out.println(event.put("id", from.orElse("")));
    } else {
      out.println(LocalTime.now(ZoneId.systemDefault()).format(TIME) + "  " + line(event));
    }
    return !out.checkError() && !System.out.checkError(); // System.out tells nobody else
  }

  private void tell(String message) {
    err().println(spec.qualifiedName() + ": " + message);
  }

  /** Returns an event as a single line. */
  static String line(JsonNode event) {
    String type = event.path("type").asText();
    // Some events have no position in the log of their partition.
    String place = fill("[{partition}][:{index}][.{sequence}]", event);
    return "%-14s  %-21s  %s%s"
        .formatted(place, type, fill("[{change} ]", event), about(type, event));
  }

  /** What was removed has none any more. */
  private static String state(JsonNode event, JsonNode item) {
    return event.path("change").asText().equals("removed") ? "" : fill(", " + STATE, item);
  }

  private static String about(String type, JsonNode event) {
    return switch (type) {
      case "switch-changed" ->
          fill("{switch/id} {switch/connected?connected:not connected}", event);
      case "port-changed" -> fill("{port} {port/name} {port/up?up:down}", event);
      case "link-changed" -> fill("{link/from} -> {link/to}", event);
      case "host-changed" -> fill("{host/mac} at {host/location} {host/addresses}", event);
      case "flow-changed" -> {
        JsonNode flow = event.path("flow");
        yield fill("{dpid} table {table} priority {priority} ", flow)
            + "%s: %s".formatted(Lists.match(flow), Lists.actions(flow))
            + state(event, flow);
      }
      case "group-changed" ->
          fill("{dpid} group {id}", event.path("group")) + state(event, event.path("group"));
      case "meter-changed" ->
          fill("{dpid} meter {id}", event.path("meter")) + state(event, event.path("meter"));
      case "switch-assigned" -> fill("{dpid} to {partition}", event.path("assignment"));
      case "move-changed", "move-ended" ->
          fill("{dpid} from {from} to {to} {phase}[ ({reason})]", event.path("move"));
      case "configuration-changed" -> fill("{key}[ = {value}]", event.path("configuration"));
      case "leadership-changed" ->
          event.path("leader").asText("no leader") + fill(" in term {term}", event);
      case "gap" ->
          fill(
              "events are missing ({reason}) before index {from}; read the state of the network"
                  + " again",
              event);
      case "overrun" -> fill("{behind} events behind; reconnecting", event);
      default -> event.toString();
    };
  }
}
