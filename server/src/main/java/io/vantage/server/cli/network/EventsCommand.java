package io.vantage.server.cli.network;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Maps;
import io.vantage.cluster.PartitionId;
import io.vantage.concurrent.Backoff;
import io.vantage.model.Spelling;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.Json;
import io.vantage.server.api.events.EventApi;
import io.vantage.server.api.events.EventType;
import io.vantage.server.api.schema.Types;
import io.vantage.server.cli.base.ApiOptions;
import io.vantage.server.cli.base.CliException;
import io.vantage.server.cli.base.ExitCode;
import io.vantage.server.cli.base.LocalCommand;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ObjectNode;

/** Prints network events as they happen, and resumes at another replica if one goes away. */
@Command(
    name = "events",
    description = {
      "Prints network events as they happen.",
      "Each line has the local time, the event's position in the partition's log, its type and its subject."
          + " If the replica fails or stops, the stream continues at another one. A line of"
          + " the type 'gap' marks"
          + " missing events."
    },
    footer = "  vantage events --types link-changed,host-changed")
public final class EventsCommand extends LocalCommand {
  /**
   * Added to the usual timeout of 20 s. The replica sends a heartbeat every 15 s, so the command
   * reconnects after three heartbeats are missing.
   */
  private static final int EXTRA_SILENCE_SECONDS = 25;

  private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss.SSS");

  @Mixin private ApiOptions api;

  @Option(
      names = "--types",
      paramLabel = "TYPE,...",
      description = "Only events of these types, for example flow-changed,link-changed.")
  private Optional<String> types = Optional.empty();

  @Option(
      names = "--partition",
      paramLabel = "PARTITION",
      description = "Only events of this partition.")
  private Optional<PartitionId> partition = Optional.empty();

  @Option(
      names = {"--switch", "--device"},
      paramLabel = "SWITCH",
      description = "Only events about this switch, for example 1.")
  private Optional<String> switchName = Optional.empty();

  @Option(
      names = "--from",
      paramLabel = "ID",
      description =
          "Starts after the event with this ID, as --json shows it, for example system:12.0,p1:120.0 (default: now).")
  private Optional<String> lastId = Optional.empty();

  @Option(names = "--count", paramLabel = "N", description = "Exits after N events.")
  private long count = Long.MAX_VALUE;

  private long printed;
  private boolean connected;
  private final Backoff backoff = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(5));

  @Override
  public Integer call() throws InterruptedException {
    if (count < 1) {
      throw CliException.usage("--count must be at least 1, got %d", count);
    }
    Optional<List<EventType>> selected =
        types.map(names -> Stream.of(names.split(",", -1)).map(this::parseType).toList());
    while (!follow(selected)) {
      Thread.sleep(backoff.next().toMillis());
    }
    return ExitCode.OK;
  }

  private EventType parseType(String name) {
    Map<String, EventType> known = Maps.uniqueIndex(List.of(EventType.values()), Types::jsonName);
    return Optional.ofNullable(known.get(name))
        .orElseThrow(() ->
            api.wrongUsage("--types: unknown type " + name + Spelling.hint(name, known.keySet())));
  }

  /** Prints events. Returns true when the command is done, and false if the replica has gone. */
  private boolean follow(Optional<List<EventType>> selected) {
    EventApi events = api.of(EventApi.class, EXTRA_SILENCE_SECONDS);
    try (InputStream stream =
        events.followEvents(
            selected, partition, switchName.map(api::switchId), lastId, Optional.empty())) {
      if (!connected) {
        connected = true;
        note("listening");
      }
      return printAll(new BufferedReader(new InputStreamReader(stream, UTF_8)));
    } catch (UncheckedIOException e) {
      throw new CliException(
          ExitCode.FAILED, "the server did not respond like a Vantage replica", e);
    } catch (ApiException e) {
      if (!connected
          || (e.status() != ApiException.UNAVAILABLE && e.status() != ApiException.TIMEOUT)) {
        throw e;
      }
      note(e.getMessage() + ", retrying");
    } catch (IOException e) {
      note("lost the connection: " + e.getMessage());
    }
    return false;
  }

  /** Reads server-sent events. Each has an ID, a line of data, or both, and then an empty line. */
  private boolean printAll(BufferedReader lines) throws IOException {
    Optional<String> id = lastId;
    String data = "";
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      if (line.startsWith("id: ")) {
        id = Optional.of(line.substring(4));
      } else if (line.startsWith("data: ")) {
        data = line.substring(6);
      } else if (line.isEmpty()) {
        lastId = id;
        if (!data.isEmpty() && (!print(data.getBytes(UTF_8)) || ++printed >= count)) {
          return true;
        }
        data = "";
      }
    }
    return false;
  }

  /** Prints an event. Returns false if standard output was closed, for example by head. */
  private boolean print(byte[] data) {
    backoff.reset();
    out()
        .println(
            api.json
                ? Json.read(data, ObjectNode.class).put("id", lastId.orElse(""))
                : LocalTime.now(ZoneId.systemDefault()).format(TIME)
                    + "  "
                    + api.withNames(EventText.line(data)));
    return !out().checkError() && !System.out.checkError();
  }

  private void note(String message) {
    api.note("vantage events: " + message);
  }
}
