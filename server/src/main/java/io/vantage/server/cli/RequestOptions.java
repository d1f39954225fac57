package io.vantage.server.cli;

import static io.vantage.server.cli.JsonText.object;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.util.concurrent.Uninterruptibles;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The client of a command that prints responses, as text or JSON. */
public class RequestOptions extends ApiClient {
  private static final Duration POLL = Duration.ofMillis(100);

  /** After this time without a result, a command says what it is waiting for. */
  private static final Duration SILENCE = Duration.ofSeconds(2);

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(names = "--json", description = "Prints the API's JSON response.")
  public boolean json;

  public PrintWriter out() {
    return spec.commandLine().getOut();
  }

  /** Requests a move, which the replica aborts or stops waiting for after the given time. */
  JsonNode move(String method, String path, ObjectNode body, Optional<Integer> timeoutSeconds) {
    Duration timeout = Duration.ofSeconds(timeoutSeconds.orElse(0));
    timeoutSeconds.ifPresent(given -> body.put("timeoutMs", timeout.toMillis()));
    return request(method, path, body, timeout);
  }

  /**
   * Reads a path until nothing is missing, and returns the last response.
   *
   * @param missing returns what is missing in a response; empty if nothing is
   * @param error what to say if something is still missing after this time, and sooner as progress
   */
  JsonNode await(
      String path,
      int seconds,
      Function<JsonNode, Optional<String>> missing,
      UnaryOperator<String> error) {
    long end = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
    long tell = System.nanoTime() + SILENCE.toNanos();
    boolean told = false;
    while (true) {
      JsonNode answer = get(path);
      Optional<String> now = missing.apply(answer);
      if (now.isEmpty()) {
        return answer;
      } else if (System.nanoTime() - end >= 0) {
        throw new CliException(ExitCode.TIMEOUT, error.apply(now.get()));
      } else if (!told && System.nanoTime() - tell >= 0) {
        note("waiting: " + error.apply(now.get()));
        told = true;
      }
      Uninterruptibles.sleepUninterruptibly(POLL);
    }
  }

  /** Sends a DELETE request and prints {@code done} with the position of the commit. */
  void delete(String path, String done) {
    commit(request("DELETE", path, object()), done);
  }

  /** Prints {@code done} with the position of the commit in a response. */
  void commit(JsonNode answer, String done) {
    print(answer, done + JsonText.fill(" ({partition}:{index})", answer));
  }

  /** Prints {@code text}, or the whole response as JSON. */
  public void print(JsonNode answer, String text) {
    warn(answer);
    out().println(json ? answer.toPrettyString() : text);
  }

  /** Prints the warnings in a response to standard error. */
  void warn(JsonNode answer) {
    answer.path("warnings").forEach(warning -> note("warning: " + warning.asText()));
  }

  /** Prints a line about progress to standard error. */
  public void note(String text) {
    spec.commandLine().getErr().println(text);
  }

  /** Returns the error for an invalid command line. */
  ParameterException wrong(String message) {
    return new ParameterException(spec.commandLine(), message);
  }
}
