package io.vantage.server.apps;

import io.vantage.seer.placement.StrategyApp;
import io.vantage.server.api.apps.AppApi;
import io.vantage.server.apps.supervisor.BadAppException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Checks the jar of a {@link StrategyApp} without a running cluster. */
public final class StrategyJar {
  private StrategyJar() {}

  /**
   * Checks a jar as a replica would, and loads its app once to learn its name.
   *
   * @throws IllegalArgumentException with the file and the rule if it holds no strategy
   */
  public static String nameOf(Path file) {
    try {
      if (Files.size(file) > AppApi.MAX_JAR_BYTES) {
        throw new BadAppException("has more than " + (AppApi.MAX_JAR_BYTES >> 20) + " MiB");
      }
      AppJar jar = AppJar.read(Files.readAllBytes(file));
      AppLoader.Loaded loaded = AppLoader.load(file, jar);
      loaded.loader().close();
      if (!(loaded.app() instanceof StrategyApp)) {
        throw new BadAppException(
            "class %s does not implement %s"
                .formatted(jar.mainClass(), StrategyApp.class.getName()));
      }
      return loaded.name();
    } catch (IOException e) {
      throw new IllegalArgumentException(file + " cannot be read", e);
    } catch (BadAppException e) {
      throw new IllegalArgumentException(file + ": " + e.getMessage(), e);
    }
  }
}
