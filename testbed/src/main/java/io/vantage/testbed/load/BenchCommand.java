package io.vantage.testbed.load;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vantage.server.cli.JsonText;
import io.vantage.server.cli.LocalCommand;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code vantage bench}. Exit code 0 if the run was completed, else 1. */
@Command(
    name = "bench",
    description = "Sends packet-ins from many switches and counts the flow-mods and packet-outs.")
public final class BenchCommand extends LocalCommand {
  private static final String TEXT =
      """
      OpenFlow {version}, {switches} switches, {mode}, {seconds %.1f} s, seed {seed}
      {responsesPerSecond %.0f} responses/s  p50 {p50Micros %.0f} us  p99 {p99Micros %.0f} us  \
      max {maxMicros %.0f} us
      packet-ins {packetIns}  flow-mods {flowMods}  packet-outs {packetOuts}  errors {errors}  \
      lost {lost}[
      CPU {cpuMicrosPerResponse %.2f} us per response][  memory {residentMegabytes %.0f} MB][
      ended early: {failure}]""";

  @Mixin private LoadOptions load;

  @Option(names = "--json", description = "Prints the report as JSON.")
  private boolean json;

  @Override
  public Integer call() {
    LoadReport report;
    try {
      report = new PacketInLoad(checked(load::valid)).run();
    } catch (IOException e) {
      err().println("cannot reach " + load.target + ": " + e.getMessage());
      return 1;
    }
    ObjectNode results = results(report);
    out().println(json ? results : JsonText.fill(TEXT, results));
    return report.failure.isEmpty() ? 0 : 1;
  }

  private ObjectNode results(LoadReport r) {
    ObjectNode json = JsonText.object();
    json.put("version", load.version().toString());
    json.put("switches", load.switches);
    json.put("mode", load.floods() ? "flood" : "window " + load.window);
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
