package io.vantage.server.apps;

import java.nio.file.Path;
import java.util.Collections;

/**
 * Starts modules of the package {@code vantage_sdn}. It uses the {@code python3} on the path, so
 * that the user's packages are found.
 */
public final class Python {
  private Python() {}

  public static ProcessBuilder module(String name, String... arguments) {
    ProcessBuilder builder = new ProcessBuilder("python3", "-B", "-m", name);
    Collections.addAll(builder.command(), arguments);
    Path library = Path.of(System.getProperty("vantage.home", ""), "python", "src");
    builder
        .environment()
        .merge("PYTHONPATH", library.toString(), (theirs, ours) -> ours + ":" + theirs);
    return builder;
  }
}
