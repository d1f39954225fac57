package io.vantage.server.cli;

import static io.vantage.server.cli.JsonText.fill;
import static io.vantage.server.cli.JsonText.object;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows and finishes a rolling upgrade. */
@Command(description = "Shows, holds or finishes a rolling upgrade.")
final class UpgradeCommand {
  static final Duration PATIENCE = Duration.ofSeconds(100);

  @Command(description = "Shows the level of the cluster, and what each replica supports.")
  static void status(@Mixin ReadOptions api) {
    api.print(
        "upgrade",
        (answer, out) -> {
          Table table = new Table("REPLICA", "SUPPORTS LEVEL");
          answer
              .path("replicas")
              .forEach(it -> table.row(it.path("id").asText(), it.path("supported").asText("?")));
          table.print(out);
          out.println(summary(answer));
        });
  }

  @Command(
      description =
          "Keeps the level until 'vantage upgrade finish', so that replicas can still go back to"
              + " the older release.")
  static void hold(@Mixin RequestOptions api) {
    api.commit(api.request("PUT", "upgrade/hold", object()), "the level rises only on request");
  }

  @Command(
      description = {
        "Raises the level now. After this, no replica can go back to the older release.",
        "Without this command, the level rises an hour after the last replica was upgraded."
      })
  static void finish(
      @Mixin RequestOptions api,
      @Option(
              names = "--force",
              description =
                  "Goes on although replicas do not answer. They must be upgraded before they"
                      + " return.")
          boolean force) {
    JsonNode answer = api.request("POST", "upgrade/finish?force=" + force, object(), PATIENCE);
    api.print(answer, summary(answer));
  }

  private static String summary(JsonNode answer) {
    String text = "the cluster is at level {level}";
    if (answer.path("level").asInt() >= answer.path("supported").asInt()) {
      text += ", the highest of this release";
      text += answer.path("held").asBoolean() ? ", and will be held there after an upgrade" : "";
    } else if (answer.has("obstacle")) {
      text += "; level {supported} has to wait: {obstacle}";
    } else if (answer.path("held").asBoolean()) {
      text += ", and held there until 'vantage upgrade finish'";
    } else {
      text += "; it goes to level {supported} within an hour, or with 'vantage upgrade finish'";
    }
    return fill(text, answer);
  }
}
