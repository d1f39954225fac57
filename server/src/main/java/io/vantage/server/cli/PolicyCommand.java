package io.vantage.server.cli;

import static io.vantage.server.cli.JsonText.object;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vantage.apps.verification.Expectation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Tests policies. */
@Command(description = "Tests what the policies allow.")
final class PolicyCommand {
  /** How much longer than others the request may take: segments may be changing. */
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private PolicyCommand() {}

  @Command(
      description = {
        "Checks a list of expectations against the desired rules, without sending a packet.",
        "Each line is FROM to TO [PROTOCOL[/PORT]]: allowed|denied, for example 'h1 to h5 tcp/80: denied';"
            + " # begins a comment. h5 is the host with the address 10.0.0.5, as in Mininet. Such a name"
            + " or a MAC address stands for all addresses of the host, an IP address only for itself."
            + " Without a protocol, the line is about ping. Exits with 1 if a test fails."
      })
  static int test(
      @Mixin RequestOptions api,
      @Parameters(
              paramLabel = "FILE",
              description = "File with the expectations; - for standard input.")
          Path file) {
    ObjectNode body = object();
    ArrayNode tests = body.putArray("tests");
    List<Integer> numbers = new ArrayList<>();
    List<String> lines = read(file).lines().map(line -> line.split("#", 2)[0].strip()).toList();
    for (int number = 1; number <= lines.size(); number++) {
      String line = lines.get(number - 1);
      if (!line.isEmpty()) {
        check(line, file + ":" + number);
        tests.add(line);
        numbers.add(number);
      }
    }
    if (tests.isEmpty()) {
      throw CliException.usage(
          "%s has no test; write lines such as 'h1 to h5 tcp/80: denied'", file);
    }
    JsonNode answer = api.request("POST", "policy/tests", body, PATIENCE);
    StringBuilder text = new StringBuilder();
    for (int at = 0; at < numbers.size(); at++) {
      JsonNode result = answer.path("results").path(at);
      text.append(
          result.path("passed").asBoolean()
              ? JsonText.fill("ok    {test}\n", result)
              : JsonText.fill("FAIL  {test}\n      ", result)
                  + "line "
                  + numbers.get(at)
                  + JsonText.fill(" is {outcome}: {reason}\n", result));
    }
    int failed = answer.path("failed").asInt();
    api.print(answer, text + "%d passed, %d failed".formatted(numbers.size() - failed, failed));
    return failed == 0 ? ExitCode.OK : ExitCode.FAILED;
  }

  private static void check(String line, String place) {
    try {
      Expectation.parse(line);
    } catch (IllegalArgumentException e) {
      throw new CliException(ExitCode.USAGE, place + ": '" + line + "': " + e.getMessage(), e);
    }
  }

  private static String read(Path file) {
    try {
      byte[] bytes =
          file.toString().equals("-") ? System.in.readAllBytes() : Files.readAllBytes(file);
      return new String(bytes, StandardCharsets.UTF_8);
    } catch (NoSuchFileException e) {
      throw new CliException(ExitCode.USAGE, file + " does not exist", e);
    } catch (IOException e) {
      throw new CliException(ExitCode.USAGE, "cannot read " + file + ": " + e.getMessage(), e);
    }
  }
}
