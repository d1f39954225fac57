package io.vantage.devtools.load;

import io.vantage.server.cli.base.LocalCommand;
import java.io.IOException;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Implements {@code scripts/devtools bench-packet-ins}, a packet-in benchmark for any OpenFlow
 * controller. The exit code is 1 if the run did not complete.
 */
@Command(
    name = "bench-packet-ins",
    description = {
      "Measures how fast a controller answers packet-ins.",
      "Like cbench, it connects many minimal switches, sends packet-ins, and counts the"
          + " flow-mods and packet-outs that come back. It works with any OpenFlow controller."
    },
    footer = {"  scripts/devtools bench-packet-ins --target 127.0.0.1:6653 --switches 16"})
public final class BenchPacketInsCommand extends LocalCommand {
  @Mixin private LoadOptions load;

  @Option(names = "--json", description = "Prints the report as JSON.")
  private boolean json;

  @Override
  public Integer call() {
    LoadReport report;
    try {
      report = new PacketInLoad(orUsageError(load::valid)).run();
    } catch (IOException e) {
      err().println("cannot reach " + load.target + ": " + e.getMessage());
      return 1;
    }
    if (json) {
      out().println(toJson(report));
    } else {
      print(report);
    }
    return report.failure.isEmpty() ? 0 : 1;
  }

  private void print(LoadReport r) {
    line(
        "OpenFlow %s, %d switches, %s, %.1f s, seed %d",
        load.version(), load.switches, mode(), r.seconds, load.seed);
    line(
        "%.0f responses/s  p50 %.0f us  p99 %.0f us  max %.0f us",
        r.responsesPerSecond(), r.micros(50), r.micros(99), r.micros(100));
    line(
        "packet-ins %d  flow-mods %d  packet-outs %d  errors %d  lost %d",
        r.packetIns, r.flowMods, r.packetOuts, r.errors, r.lost);
    r.cpuMicrosPerResponse().ifPresent(cpu -> line("CPU %.2f us per response", cpu));
    r.residentMegabytes.ifPresent(megabytes -> line("memory %.0f MB", megabytes));
    r.failure.ifPresent(reason -> line("ended early: %s", reason));
  }

  private void line(String format, Object... arguments) {
    out().println(String.format(Locale.ROOT, format, arguments));
  }

  private String mode() {
    return load.floods() ? "flood" : "window " + load.window;
  }

  private ObjectNode toJson(LoadReport r) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("version", load.version().toString());
    json.put("switches", load.switches);
    json.put("mode", mode());
    json.put("seed", load.seed).put("seconds", r.seconds);
    json.put("responsesPerSecond", r.responsesPerSecond()).put("responses", r.responses());
    json.put("packetIns", r.packetIns).put("flowMods", r.flowMods);
    json.put("packetOuts", r.packetOuts);
    json.put("errors", r.errors).put("lost", r.lost);
    json.put("p50Micros", r.micros(50)).put("p99Micros", r.micros(99));
    json.put("maxMicros", r.micros(100));
    r.cpuMicrosPerResponse().ifPresent(cpu -> json.put("cpuMicrosPerResponse", cpu));
    r.residentMegabytes.ifPresent(mb -> json.put("residentMegabytes", mb));
    r.failure.ifPresent(why -> json.put("failure", why));
    return json;
  }
}
