package io.vantage.server.cli.diagnosis;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vantage.model.DatapathId;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.Json;
import io.vantage.server.api.network.CaptureApi;
import io.vantage.server.api.network.CaptureApi.CaptureResponse;
import io.vantage.server.api.network.CaptureApi.MessageResponse;
import io.vantage.server.cli.base.ApiOptions;
import io.vantage.server.cli.base.CliException;
import io.vantage.server.cli.base.ExitCode;
import io.vantage.server.cli.base.LocalCommand;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prints the OpenFlow messages as they are exchanged, or writes them for Wireshark. */
@Command(
    name = "capture",
    description = {
      "Shows the OpenFlow messages, or writes them for Wireshark.",
      "Each line has the time, the sender and the receiver, the type, the transaction ID and the contents. It runs until Ctrl-C, and needs the rights of an operator."
    },
    footer = {
      "  vantage capture s1",
      "  vantage capture --pcap ping.pcap",
      "  vantage capture --pcap - | wireshark -k -i -"
    })
public final class CaptureCommand extends LocalCommand {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("HH:mm:ss.SSS").withZone(ZoneId.systemDefault());
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  /** After a response with this many messages, more are probably waiting. */
  private static final int BUSY_MESSAGES = 100;

  @Mixin private ApiOptions api;

  @Parameters(
      arity = "0..1",
      paramLabel = "SWITCH",
      description = "Name or datapath ID of one switch, for example s1 (default: all switches).")
  private Optional<String> switchName = Optional.empty();

  @Option(
      names = "--all",
      description = "Includes echoes, probes, and readings of tables and counters.")
  private boolean all;

  @Option(
      names = "--pcap",
      paramLabel = "FILE",
      description = "Also writes a pcap file. With -, it replaces the text on standard output.")
  private Optional<Path> file = Optional.empty();

  @Option(names = "--count", paramLabel = "N", description = "Exits after N messages.")
  private long remaining = Long.MAX_VALUE;

  private List<String> currentWarnings = List.of();

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (remaining < 1) {
      throw CliException.usage("--count must be at least 1, got %d", remaining);
    }
    Optional<DatapathId> dpid = switchName.map(api::switchId);
    CaptureResponse response = api.of(CaptureApi.class).readCapture(dpid, all, Optional.empty());
    try (OutputStream target = openFile()) {
      PcapWriter pcap = new PcapWriter(target);
      api.note("vantage capture: listening");
      while (show(response, pcap)) {
        Thread.sleep(response.messages().size() < BUSY_MESSAGES ? POLL_INTERVAL.toMillis() : 0);
        response = readNext(dpid, response.next());
      }
    }
    return ExitCode.OK;
  }

  private boolean printsPcap() {
    return file.equals(Optional.of(Path.of("-")));
  }

  private OutputStream openFile() throws IOException {
    if (file.isEmpty()) {
      return OutputStream.nullOutputStream();
    }
    // The errors of a FileOutputStream name their reason.
    return printsPcap() ? System.out : new FileOutputStream(file.get().toFile());
  }

  private CaptureResponse readNext(Optional<DatapathId> dpid, String after) {
    try {
      return api.of(CaptureApi.class).readCapture(dpid, all, Optional.of(after));
    } catch (ApiException e) {
      if (e.status() != ApiException.UNAVAILABLE && e.status() != ApiException.TIMEOUT) {
        throw e;
      }
      return new CaptureResponse(List.of(), after, List.of(e.getMessage()));
    }
  }

  /**
   * Returns false after the last message, or if standard output was closed, for example by head.
   */
  private boolean show(CaptureResponse response, PcapWriter pcap) throws IOException {
    response.warnings().stream()
        .filter(warning -> !currentWarnings.contains(warning))
        .forEach(warning -> api.note("vantage capture: warning: " + warning));
    currentWarnings = response.warnings();
    for (MessageResponse message : response.messages().stream().limit(remaining).toList()) {
      remaining--;
      pcap.write(message);
      if (!printsPcap()) {
        out().println(api.json ? new String(Json.write(message), UTF_8) : line(message));
      }
    }
    return remaining > 0 && !System.out.checkError();
  }

  private String line(MessageResponse message) {
    String line =
        "%s  %s %s %s  %s xid=%d %s"
            .formatted(
                TIME.format(message.time()),
                message.dpid().map(DatapathId::toString).orElse(message.switchEndpoint()),
                message.fromSwitch() ? "->" : "<-",
                message.replica(),
                message.type(),
                message.xid(),
                message.details())
            .strip();
    try {
      return api.names().insertWithHostsInto(line);
    } catch (ApiException unreachable) {
      return line;
    }
  }
}
