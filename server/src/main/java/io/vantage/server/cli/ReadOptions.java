package io.vantage.server.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.PrintWriter;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import picocli.CommandLine.Option;

/** Options of a command that reads from the API; prints the response. */
final class ReadOptions extends RequestOptions {
  private static final double SHORTEST_PAUSE = 0.1;
  private static final String CLEAR_SCREEN = "\u001b[H\u001b[2J";

  @Option(
      names = "--watch",
      paramLabel = "SECONDS",
      arity = "0..1",
      fallbackValue = "2",
      description = "Repeats every SECONDS (default: 2) until interrupted.")
  private Optional<Double> watch = Optional.empty();

  @Option(
      names = "--min-index",
      paramLabel = "PARTITION:INDEX",
      description =
          "Waits until the replica has applied this commit, as printed by the command that made the"
              + " change.")
  private Optional<String> minIndex = Optional.empty();

  /** Whether {@code --watch} replaces the output on a terminal, or adds to it. */
  boolean clearsScreen = true;

  /** Reads a path and prints the list in the response as a table. */
  void list(String path, Columns columns) {
    list(path, columns, (all, out) -> {});
  }

  /**
   * Also prints a text below the table.
   *
   * @param notes gets the list
   */
  void list(String path, Columns columns, BiConsumer<JsonNode, PrintWriter> notes) {
    print(
        path,
        (answer, out) -> {
          for (JsonNode all : answer.valueStream().filter(JsonNode::isArray).toList()) {
            columns.print(all, out);
            notes.accept(all, out);
          }
        });
  }

  /** Reads a path and prints it as text or JSON; repeatedly with {@code --watch}. */
  void print(String path, BiConsumer<JsonNode, PrintWriter> text) {
    if (watch.isPresent() && (watch.get().isNaN() || watch.get() < SHORTEST_PAUSE)) {
      throw CliException.usage("--watch must be at least %s seconds", SHORTEST_PAUSE);
    }
    printOnce(path, text);
    try {
      while (watch.isPresent() && !System.out.checkError()) { // else nobody reads on, as '| head'
        Thread.sleep(Math.round(watch.get() * 1_000));
        printOnce(path, text);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void printOnce(String path, BiConsumer<JsonNode, PrintWriter> text) {
    try {
      JsonNode answer = get(path);
      if (json) {
        out().println(answer.toPrettyString());
        return;
      }
      if (watch.isPresent() && clearsScreen && System.console() != null) {
        out().print(CLEAR_SCREEN);
      }
      text.accept(answer, out());
    } catch (CliException e) {
      if (watch.isEmpty() || e.exitCode() != ExitCode.UNREACHABLE) {
        throw e;
      }
      note(e.getMessage());
    }
  }

  @Override
  public JsonNode get(String path) {
    return super.get(query(path, Map.of("minIndex", minIndex)));
  }
}
