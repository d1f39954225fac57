package io.vantage.server.cli;

import static io.vantage.server.cli.JsonText.fill;
import static io.vantage.server.cli.JsonText.object;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows and changes queues. */
@Command(description = "Sets, lists or removes output queues of Open vSwitch.")
final class QueueCommand {
  private static final String ID =
      "Queue ID, for the action set_queue:ID; other packets take queue 0.";

  @Command(
      description = {
        "Adds a queue, or replaces the one with this ID.",
        "Example: vantage queue set 1 2 7 --max-kbps 5000"
      })
  static void set(
      @Mixin RequestOptions api,
      @Mixin PortCommand.Place place,
      @Parameters(index = "2", paramLabel = "QUEUE", description = ID) int queue,
      @Option(
              names = "--min-kbps",
              paramLabel = "N",
              description = "What the queue gets although the port is congested.")
          Optional<Long> min,
      @Option(names = "--max-kbps", paramLabel = "N", description = "What the queue never exceeds.")
          Optional<Long> max,
      @Option(
              names = "--port-kbps",
              paramLabel = "N",
              description =
                  "What all queues of the port share (default: as before, at first the port's speed).")
          Optional<Long> port) {
    ObjectNode rates = object();
    min.ifPresent(kbps -> rates.put("minKbps", kbps));
    max.ifPresent(kbps -> rates.put("maxKbps", kbps));
    port.ifPresent(kbps -> rates.put("portKbps", kbps));
    JsonNode answer = api.request("PUT", place.path(api) + "/queues/" + queue, rates);
    api.print(answer, fill("queue {id} of port {dpid}/{port} is set", answer));
  }

  @Command(description = "Lists the queues of a switch.")
  static void list(
      @Mixin ReadOptions read,
      @Parameters(paramLabel = "SWITCH", description = SwitchCommand.DPID) String dpid) {
    read.list(
        "switches/" + ApiClient.encoded(dpid) + "/queues",
        new Columns("PORT=port, QUEUE=id, MIN KBPS=minKbps, MAX KBPS=maxKbps, PORT KBPS=portKbps"));
  }

  @Command(description = "Removes a queue; its packets then take queue 0.")
  static void remove(
      @Mixin RequestOptions api,
      @Mixin PortCommand.Place place,
      @Parameters(index = "2", paramLabel = "QUEUE", description = ID) int queue) {
    JsonNode answer = api.request("DELETE", place.path(api) + "/queues/" + queue, object());
    api.print(answer, fill("queue {id} of port {dpid}/{port} is removed", answer));
  }
}
