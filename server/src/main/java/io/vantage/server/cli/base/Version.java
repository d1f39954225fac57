package io.vantage.server.cli.base;

import java.util.ResourceBundle;
import picocli.CommandLine.IVersionProvider;

/** Versions that the build wrote into the jar. */
public final class Version implements IVersionProvider {
  /** Returns the {@code version} of Vantage, or of a library: {@code junit} or {@code assertj}. */
  public static String of(String key) {
    return ResourceBundle.getBundle("io.vantage.server.version").getString(key);
  }

  @Override
  public String[] getVersion() {
    return new String[] {"vantage " + of("version"), "Java " + Runtime.version()};
  }
}
