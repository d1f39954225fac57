package io.vantage.server.cli;

import static io.vantage.server.cli.ApiClient.encoded;
import static io.vantage.server.cli.JsonText.fill;
import static io.vantage.server.cli.JsonText.object;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Changes switches. */
@Command(description = "Moves a switch to another partition, or removes it from the cluster.")
final class SwitchCommand {
  static final String DPID = "Datapath ID, for example 1 or 0000000000000001.";

  @Command(description = "Removes disconnected switches from the cluster, with all their state.")
  static void forget(
      @Mixin RequestOptions api,
      @Parameters(arity = "0..*", paramLabel = "SWITCH", description = DPID) List<String> switches,
      @Option(names = "--all", description = "Removes all disconnected switches.") boolean all) {
    List<String> forgotten = switches == null ? List.of() : switches;
    if (all == !forgotten.isEmpty()) {
      throw api.wrong("needs either switches or --all");
    } else if (all) {
      forgotten =
          api.get("switches")
              .path("switches")
              .valueStream()
              .filter(sw -> !sw.path("connected").asBoolean())
              .map(sw -> sw.path("id").asText())
              .toList();
    }
    forgotten.forEach(dpid -> api.delete("switches/" + encoded(dpid), dpid + " is forgotten"));
  }

  @Command(
      description = {
        "Moves a switch to another partition, with its ports, links, hosts, flow rules, groups and"
            + " meters.",
        "Traffic keeps flowing. Changes wait until the move is over; none is lost. If one of the two"
            + " partitions is unavailable, the switch stays where it is."
      })
  static void move(
      @Mixin RequestOptions api,
      @Parameters(paramLabel = "SWITCH", description = DPID) String dpid,
      @Parameters(paramLabel = "PARTITION", description = "Name of the partition, for example p2.")
          String partition,
      @Option(
              names = "--timeout",
              paramLabel = "SECONDS",
              description =
                  "How long to wait for the result (default: 15); the move itself continues.")
          Optional<Integer> timeoutSeconds) {
    String path = "switches/" + encoded(dpid) + "/partition";
    JsonNode answer = api.move("PUT", path, object().put("partition", partition), timeoutSeconds);
    api.print(
        answer,
        fill(
            answer.path("outcome").asText().equals("moved")
                ? "switch {dpid} moved from {from} to {to}, changes waited for {pauseMs %.1f} ms"
                : "switch {dpid} is already in {to}",
            answer));
  }
}
