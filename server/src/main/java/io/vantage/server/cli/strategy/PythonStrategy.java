package io.vantage.server.cli.strategy;

import io.vantage.server.api.Json;
import io.vantage.server.api.cluster.SeerApi.MovesRequest;
import io.vantage.server.api.cluster.SeerApi.RoundResponse;
import io.vantage.server.apps.Python;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DatabindException;
import tools.jackson.databind.JsonNode;

/**
 * A strategy in a Python file. It runs in a process of its own, with the {@code python3} on the
 * path, so that it finds the user's packages. {@code strategy_runner.py} describes the protocol,
 * and ends a strategy that hangs. Not thread-safe.
 */
public final class PythonStrategy implements Closeable {
  /** The time in which a strategy can save its files at the end. */
  private static final long EXIT_SECONDS = 10;

  private record Loaded(String fingerprint) {}

  private final Path file;
  private final Process process;
  private final String fingerprint;

  /**
   * Loads a file.
   *
   * @param seed the seed for {@code random} and {@code numpy.random}
   * @throws StrategyFailedException if the file cannot be loaded
   */
  public PythonStrategy(Path file, long seed) {
    this.file = file;
    if (!Files.isRegularFile(file)) {
      throw new StrategyFailedException("there is no file " + file);
    }
    ProcessBuilder builder =
        Python.module("vantage_sdn.strategy_runner", file.toString(), Long.toString(seed))
            .redirectError(ProcessBuilder.Redirect.INHERIT);

    builder
        .environment()
        .put("PYTHONHASHSEED", "0"); // Otherwise, the order of a set differs between runs.
    try {
      process = builder.start();
    } catch (IOException e) {
      throw new StrategyFailedException(
          file + " needs Python 3.10 or newer as 'python3': " + e.getMessage());
    }
    fingerprint = receive(Loaded.class).fingerprint;
  }

  /**
   * Returns a hash of the file, and of the user's other files that it has read while it was loaded.
   */
  public String fingerprint() {
    return fingerprint;
  }

  /**
   * Calls the strategy, and waits for its moves.
   *
   * @throws StrategyFailedException with the traceback of an exception
   */
  public MovesRequest decide(RoundResponse round) {
    try {
      OutputStream out = process.getOutputStream();
      out.write(Json.write(round));
      out.write('\n');
      out.flush();
    } catch (IOException e) {
      throw ended();
    }
    return receive(MovesRequest.class);
  }

  private <T> T receive(Class<T> type) {
    try {
      JsonNode answer =
          Json.MAPPER.readTree(
              Optional.ofNullable(process.inputReader(StandardCharsets.UTF_8).readLine())
                  .orElseThrow(this::ended));
      if (answer.has("error")) {
        throw new StrategyFailedException(
            file + " has failed:\n" + answer.get("error").asString(""));
      }
      return Json.MAPPER.convertValue(answer, type);
    } catch (DatabindException e) {
      throw new IllegalArgumentException(e.getOriginalMessage(), e);
    } catch (IOException | JacksonException e) {
      throw ended();
    }
  }

  private StrategyFailedException ended() {
    return new StrategyFailedException(
        file + " has ended its process, or has not answered in time");
  }

  @Override
  public void close() {
    try {
      process.getOutputStream().close();
      process.waitFor(EXIT_SECONDS, TimeUnit.SECONDS);
    } catch (IOException e) {
      // The process has ended already.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    process.destroyForcibly();
  }
}
