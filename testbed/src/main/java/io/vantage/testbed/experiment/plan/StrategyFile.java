package io.vantage.testbed.experiment.plan;

import com.google.common.hash.Hashing;
import io.vantage.server.apps.StrategyJar;
import io.vantage.server.cli.strategy.PythonStrategy;
import io.vantage.server.cli.strategy.StrategyFailedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The file of a user's own strategy, in Python or in a jar.
 *
 * @param fingerprint changes whenever the strategy changes
 */
public record StrategyFile(String name, Path path, String fingerprint) {
  /** Returns whether a text names such a file, and not a built-in strategy. */
  public static boolean isFile(String text) {
    return text.endsWith(".py") || text.endsWith(".jar");
  }

  /**
   * Loads a strategy once, to check it. One in Python is named like its file.
   *
   * @throws IllegalArgumentException if a jar holds no strategy
   * @throws StrategyFailedException if a Python file cannot be loaded
   */
  static StrategyFile read(Path path) {
    if (path.toString().endsWith(".py")) {
      try (PythonStrategy python = new PythonStrategy(path, 0)) {
        return new StrategyFile(path.getFileName().toString(), path, python.fingerprint());
      }
    }
    try {
      return new StrategyFile(StrategyJar.nameOf(path), path, hash(Files.readAllBytes(path)));
    } catch (IOException e) {
      throw new IllegalArgumentException(path + " cannot be read", e);
    }
  }

  public boolean isPython() {
    return name.endsWith(".py");
  }

  /** Starts a Python strategy for one run. */
  public PythonStrategy start(long seed) {
    PythonStrategy python = new PythonStrategy(path, seed);
    if (!python.fingerprint().equals(fingerprint)) {
      python.close();
      throw changed();
    }
    return python;
  }

  /** Returns the contents of a jar. */
  public byte[] jar() throws IOException {
    byte[] jar = Files.readAllBytes(path);
    if (!hash(jar).equals(fingerprint)) {
      throw changed();
    }
    return jar;
  }

  private StrategyFailedException changed() {
    return new StrategyFailedException(
        path
            + ", or a file that it reads, has changed during the experiment. Repeat the command. A strategy must not write the files that it loads, because runs must be independent");
  }

  private static String hash(byte[] bytes) {
    return Hashing.sha256().hashBytes(bytes).toString();
  }
}
