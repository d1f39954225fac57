package io.vantage.server.cli.network;

import io.vantage.model.DatapathId;
import io.vantage.server.api.network.PortApi;
import io.vantage.server.api.network.PortApi.QueueChangeResponse;
import io.vantage.server.api.network.PortApi.QueueRates;
import io.vantage.server.api.network.PortApi.QueueResponse;
import io.vantage.server.cli.base.ApiOptions;
import io.vantage.server.cli.base.Columns;
import io.vantage.server.cli.base.ReadOptions;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands for output queues. */
@Command(name = "queue", description = "Lists, sets or removes output queues of Open vSwitch.")
public final class QueueCommands {
  private static final String ID =
      "Queue ID, for the action set_queue:ID. Packets without that action use queue 0.";

  @Command(description = "Lists the queues of a switch.", footer = "  vantage queue list 1")
  static void list(
      @Mixin ReadOptions api,
      @Parameters(paramLabel = "SWITCH", description = SwitchArgument.DPID) String name) {
    DatapathId dpid = api.switchId(name);
    api.list(
        "queues",
        () -> api.of(PortApi.class).listQueues(dpid),
        new Columns<QueueResponse>()
            .add("PORT", QueueResponse::port)
            .add("QUEUE", QueueResponse::id)
            .add("MIN KBPS", queue -> queue.rates().minKbps())
            .add("MAX KBPS", queue -> queue.rates().maxKbps())
            .add("PORT KBPS", queue -> queue.rates().portKbps()));
  }

  @Command(
      description = "Adds a queue, or replaces the one with this ID.",
      footer = "  vantage queue set 1 2 7 --max-kbps 5000")
  static void set(
      @Mixin ApiOptions api,
      @Mixin PortArguments port,
      @Parameters(index = "2", paramLabel = "QUEUE", description = ID) int id,
      @Option(
              names = "--min-kbps",
              paramLabel = "N",
              description = "The rate that the queue gets even if the port is congested.")
          Optional<Long> min,
      @Option(
              names = "--max-kbps",
              paramLabel = "N",
              description = "The rate that the queue never exceeds.")
          Optional<Long> max,
      @Option(
              names = "--port-kbps",
              paramLabel = "N",
              description =
                  "The rate that all queues of the port share (default: the current value, which"
                      + " is initially the port's speed).")
          Optional<Long> shared) {
    print(
        api,
        port,
        api.of(PortApi.class)
            .putQueue(port.dpid(api), port.port, id, new QueueRates(min, max, shared)),
        "set");
  }

  @Command(
      description = "Removes a queue, whose packets then take queue 0.",
      footer = "  vantage queue remove 1 2 7")
  static void remove(
      @Mixin ApiOptions api,
      @Mixin PortArguments port,
      @Parameters(index = "2", paramLabel = "QUEUE", description = ID) int id) {
    print(api, port, api.of(PortApi.class).removeQueue(port.dpid(api), port.port, id), "removed");
  }

  private static void print(
      ApiOptions api, PortArguments port, QueueChangeResponse queue, String done) {
    api.warn(queue.warnings());
    api.print(
        queue,
        "queue %d of port %s is %s"
            .formatted(queue.id(), port.describe(queue.dpid(), queue.port()), done));
  }
}
