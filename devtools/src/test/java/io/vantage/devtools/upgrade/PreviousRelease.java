package io.vantage.devtools.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.collect.Iterables;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.List;
import java.util.regex.Pattern;

/** The release before this one, built from git. */
final class PreviousRelease {
  private static final int NO_HISTORY = 3;

  /** What replicas of two releases in one JVM have in common: the simulation, and their network. */
  private static final Pattern SHARED =
      Pattern.compile(
          "io\\.vantage\\.(simulator\\..*|cluster\\.(Replica|ReplicaId|transport\\..*)|.*\\.AnyReplica)");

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

  /** Returns a loader of its classes, and of {@link ControllerReplica} linked against them. */
  static ClassLoader classes() throws IOException, InterruptedException {
    List<URL> jars = new ArrayList<>();
    try (var own =
        Files.newDirectoryStream(home().resolve("testbed/target/lib"), "*-SNAPSHOT.jar")) {
      for (Path jar : own) {
        jars.add(jar.toUri().toURL());
      }
    }
    jars.add(PreviousRelease.class.getProtectionDomain().getCodeSource().getLocation());
    return new URLClassLoader(jars.toArray(URL[]::new), PreviousRelease.class.getClassLoader()) {
      @Override
      protected synchronized Class<?> loadClass(String name, boolean resolve)
          throws ClassNotFoundException {
        if (!name.startsWith("io.vantage.") || SHARED.matcher(name).matches()) {
          return super.loadClass(name, resolve);
        }
        Class<?> loaded = findLoadedClass(name);
        return loaded != null ? loaded : findClass(name);
      }

      @Override
      public Enumeration<URL> getResources(String name) throws IOException {
        return name.contains("io.vantage.") ? findResources(name) : super.getResources(name);
      }
    };
  }
}
