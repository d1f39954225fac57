package io.vantage.devtools.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.collect.Iterables;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The release before this one, built from git. */
final class PreviousRelease {
  private static final int NO_HISTORY = 3;

  private PreviousRelease() {}

  /** Returns its directory; builds it the first time. */
  static Path home() throws IOException, InterruptedException {
    Process build =
        new ProcessBuilder(System.getProperty("vantage.home") + "/scripts/previous-release")
            .redirectErrorStream(true)
            .start();
    List<String> said = build.inputReader().lines().toList();
    assumeTrue(build.waitFor() != NO_HISTORY, said::toString);
    assertThat(build.exitValue()).as("%s", said).isZero();
    return Path.of(Iterables.getLast(said));
  }
}
