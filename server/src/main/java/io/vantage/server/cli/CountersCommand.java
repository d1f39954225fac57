package io.vantage.server.cli;

import io.vantage.server.text.CounterCsv;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows or exports the counters of ports and links. */
final class CountersCommand {
  private static final Columns COLUMNS =
      new Columns("SWITCH=dpid, PORT=port, LINK TO=peer")
          .with("RX PACKETS=receivedPackets, RX BYTES=receivedBytes")
          .with("RX MBPS={receivedBitsPerSecond /1e6 %.2f}, TX PACKETS=sentPackets")
          .with("TX BYTES=sentBytes, TX MBPS={sentBitsPerSecond /1e6 %.2f}")
          .with("ERRORS={receivedErrors}/{sentErrors}, DROPPED={receivedDropped}/{sentDropped}");

  private CountersCommand() {}

  @Command(
      description = {
        "Shows the counters of all ports and links, and their rates over one second.",
        "Example: vantage counters --csv --watch=5 > load.csv"
      })
  static void counters(
      @Mixin ReadOptions read,
      @Mixin Lists.SwitchArgument dpid,
      @Option(names = "--csv", description = "Prints CSV, with one header also for --watch.")
          boolean csv) {
    if (csv && read.json) {
      throw read.wrong("give either --csv or --json");
    }
    read.clearsScreen = !csv;
    AtomicBoolean begun = new AtomicBoolean();
    read.print(
        ApiClient.query("counters?seconds=1", Map.of("dpid", dpid.id)),
        (answer, out) -> {
          if (csv) {
            out.print((begun.getAndSet(true) ? "" : CounterCsv.HEADER) + CounterCsv.lines(answer));
            out.flush();
          } else {
            COLUMNS.print(answer.path("counters"), out);
          }
          if (!answer.path("missing").isEmpty()) {
            read.note("no answer from " + JsonText.text(answer.path("missing")));
          }
        });
  }
}
