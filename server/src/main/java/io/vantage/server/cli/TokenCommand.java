package io.vantage.server.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Prints, creates and revokes tokens. */
@Command(
    description = {
      "Prints your token, for example: curl -H \"Authorization: Bearer $(vantage token)\" ...",
      "Commands find it by themselves: in VANTAGE_TOKEN, else in the file admin.token of the replica on"
          + " this machine, or in ~/.vantage/hosts/HOST for another machine. 'vantage tokens' lists all."
    })
final class TokenCommand implements Runnable {
  private static final String NAME = "Who holds the token; the audit log shows it.";

  @Spec private CommandSpec spec;
  @Mixin private ApiClient api;

  @Override
  public void run() {
    spec.commandLine().getOut().println(api.token());
  }

  @Command(description = "Creates a token and prints it, only this once.")
  static void create(
      @Mixin RequestOptions request,
      @Parameters(paramLabel = "NAME", description = NAME) String name,
      @Option(
              names = "--role",
              paramLabel = "ROLE",
              defaultValue = "viewer",
              description =
                  "viewer (default) reads; operator also changes the network; administrator also installs apps and changes the cluster.")
          String role,
      @Option(
              names = "--valid",
              paramLabel = "TIME",
              description =
                  "How long it is valid, for example 90s, 15m, 12h or 30d (default: until it is revoked).")
          Optional<String> valid) {
    ObjectNode body = JsonText.object().put("name", name).put("role", role);
    valid.ifPresent(time -> body.put("validSeconds", seconds(time)));
    JsonNode answer = request.request("POST", "tokens", body);
    request.print(answer, answer.path("token").asText());
  }

  private static long seconds(String time) {
    if (!time.matches("[1-9][0-9]{0,3}[smhd]")) {
      throw CliException.usage(
          "--valid must be 1 to 9999 with s, m, h or d, for example 30d; got %s", time);
    }
    return Duration.parse((time.endsWith("d") ? "P" : "PT") + time).toSeconds();
  }

  @Command(description = "Revokes a token, with its logins and connections.")
  static int revoke(
      @Mixin RequestOptions request,
      @Parameters(paramLabel = "NAME", description = NAME) String name) {
    JsonNode answer =
        request.request("DELETE", "tokens/" + ApiClient.encoded(name), JsonText.object());
    boolean whole = answer.path("warnings").isEmpty();
    request.print(answer, name + (whole ? " revoked" : " is still valid"));
    return whole ? ExitCode.OK : ExitCode.FAILED;
  }
}
