package io.vantage.server.cli.base;

import io.vantage.server.api.ApiException;
import io.vantage.server.api.Commit;
import io.vantage.server.client.ApiClient;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import picocli.CommandLine.Option;

/** Adds the options {@code --watch} and {@code --min-index} to a command that only reads. */
public final class ReadOptions extends ApiOptions {
  private static final double MIN_WATCH_SECONDS = 0.1;

  @Option(
      names = "--watch",
      paramLabel = "SECONDS",
      arity = "0..1",
      fallbackValue = "2",
      description = "Repeats every SECONDS (default: 2) until it is interrupted.")
  private Optional<Double> watch = Optional.empty();

  @Option(
      names = "--min-index",
      paramLabel = "PARTITION:INDEX",
      description =
          "Waits until the replica has applied this commit, for example p1:123. Commands"
              + " that change something print their commit.")
  private Optional<Commit> minIndex = Optional.empty();

  /** Whether {@code --watch} replaces the output on a terminal, rather than adding to it. */
  public boolean clearsScreen = true;

  @Override
  public ApiClient client() {
    return minIndex.map(super.client()::after).orElseGet(super::client);
  }

  /** Reads a list and prints it as a table. In JSON, the list has the given name. */
  public <T> void list(String name, Supplier<List<T>> read, Columns<T> columns) {
    list(name, read, columns, items -> {});
  }

  /** Reads a list, prints it as a table, and lets {@code remarks} print more below it. */
  public <T> void list(
      String name, Supplier<List<T>> read, Columns<T> columns, Consumer<List<T>> remarks) {
    list(
        name,
        read,
        items -> {
          columns.print(items, out());
          remarks.accept(items);
        });
  }

  /** Reads a list, and prints it with the given printer or as JSON. */
  public <T> void list(String name, Supplier<List<T>> read, Consumer<List<T>> printer) {
    repeat(read, items -> asListResponse(name, items), printer);
  }

  /** Reads a response, and prints it with the given printer or as JSON. */
  public <T> void show(Supplier<T> read, Consumer<T> printer) {
    repeat(read, response -> response, printer);
  }

  private <T> void repeat(Supplier<T> read, Function<T, ?> jsonForm, Consumer<T> printer) {
    if (watch.isPresent() && (watch.get().isNaN() || watch.get() < MIN_WATCH_SECONDS)) {
      throw CliException.usage("--watch must be at least %s seconds", MIN_WATCH_SECONDS);
    }
    do {
      try {
        T response = read.get();
        if (json) {
          out().println(toJson(jsonForm.apply(response)));
        } else {
          if (watch.isPresent() && clearsScreen && System.console() != null) {
            clearScreen();
          }
          printer.accept(response);
        }
      } catch (ApiException e) {
        if (watch.isEmpty() || e.status() != ApiException.UNAVAILABLE) {
          throw e;
        }
        note(e.getMessage());
      }
    } while (awaitNextRound());
  }

  /**
   * Returns false without {@code --watch}, or if standard output was closed, for example by {@code
   * head}.
   */
  private boolean awaitNextRound() {
    if (watch.isEmpty() || System.out.checkError()) {
      return false;
    }
    try {
      Thread.sleep(Math.round(watch.get() * 1_000));
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
