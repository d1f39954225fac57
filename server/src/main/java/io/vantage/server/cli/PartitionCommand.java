package io.vantage.server.cli;

import static io.vantage.server.cli.JsonText.fill;
import static io.vantage.server.cli.JsonText.object;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Adds partitions to a running cluster. */
@Command(description = "Adds a data partition while the cluster runs.")
final class PartitionCommand {
  @Command(
      description = {
        "Adds a data partition, and waits until it has a leader. It cannot be removed again.",
        "New switches may be assigned to it; 'vantage switch move' moves others there. The state of"
            + " apps stays in the partitions that the cluster began with."
      })
  static void add(
      @Mixin RequestOptions api,
      @Parameters(
              paramLabel = "PARTITION",
              arity = "0..1",
              description =
                  "Its name, for example p4; with it, the command can be repeated safely (default:"
                      + " the next one).")
          Optional<String> partition) {
    String id = partition.orElseGet(() -> "p" + api.get("partitions").path("partitions").size());
    JsonNode added = api.request("POST", "partitions", object().put("id", id));
    api.print(added, fill("partition {id} is ready[; {leader} leads it]", added));
  }
}
