package io.vantage.server.apps;

import io.vantage.concurrent.Async;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The process of an installed Python app on this replica. It connects as a standby, and ends when
 * the replica does, because its input is then closed. Thread-safe.
 */
final class AppProcess implements RunningVersion {
  private static final Logger LOG = LoggerFactory.getLogger(AppProcess.class);

  /** The line with which {@code installed.py} reports that the app has connected. */
  private static final String STARTED = "vantage: the app has started";

  private static final int START_SECONDS = 20;
  private static final int STOP_SECONDS = 3;

  private final AppJar jar;
  private final Process process;
  private final CompletableFuture<Void> started = new CompletableFuture<>();

  /**
   * Starts the app, and waits until it has connected.
   *
   * @param environment tells the app how to reach this replica
   * @throws BadAppException with the app's last line of output if it ends before that
   */
  AppProcess(Path file, AppJar jar, Map<String, String> environment) throws BadAppException {
    this.jar = jar;
    String name = jar.pythonName().orElseThrow();
    ProcessBuilder builder =
        Python.module(
                "vantage_sdn.installed", name, file.toAbsolutePath().toString(), jar.mainClass())
            .redirectErrorStream(true);
    builder.environment().putAll(environment);
    builder.environment().put("PYTHONUNBUFFERED", "1");
    try {
      process = builder.start();
    } catch (IOException e) {
      throw new BadAppException(
          "the app needs Python 3.10 or newer as 'python3': " + e.getMessage());
    }
    Async.daemon("app-" + name, this::logOutput).start();
    try {
      started.orTimeout(START_SECONDS, TimeUnit.SECONDS).join();
    } catch (CompletionException e) {
      close();
      throw e.getCause() instanceof BadAppException known
          ? known
          : new BadAppException(
              "the script has not reached app.run() within " + START_SECONDS + " s");
    }
  }

  private void logOutput() {
    String last = "the process has ended";
    try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        if (line.endsWith(STARTED)) {
          started.complete(null);
        } else {
          LOG.info("{}", line);
          last = line;
        }
      }
    } catch (IOException e) {
      LOG.debug("the output has ended: {}", e.toString());
    }
    started.completeExceptionally(new BadAppException(last));
  }

  @Override
  public AppJar jar() {
    return jar;
  }

  @Override
  public boolean hasEnded() {
    return !process.isAlive();
  }

  /** Lets the app run its handlers for the stop, and kills it if they take too long. */
  @Override
  public void close() {
    process.toHandle().destroy();
    process
        .onExit()
        .completeOnTimeout(process, STOP_SECONDS, TimeUnit.SECONDS)
        .join()
        .toHandle()
        .destroyForcibly();
  }
}
