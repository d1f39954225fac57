package io.vantage.server.cli.apps;

import io.vantage.server.cli.base.CliException;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The Maven project of an app. */
record MavenProject(Path directory) {
  private static final int BUILD_TIMEOUT_MINUTES = 10;

  /** Matches the temporary files of editors: hidden files, backups and autosave files. */
  private static final String EDITOR_FILES = "[.#].*|.*~";

  /** Returns a value that changes whenever a source file of the jar changes. */
  List<String> fingerprint() {
    Path sources = directory.resolve("src/main");
    try (Stream<Path> files = Files.walk(sources, FileVisitOption.FOLLOW_LINKS)) {
      return Stream.concat(Stream.of(directory.resolve("pom.xml")), files)
          .map(Path::toFile)
          .filter(file -> file.isFile() && !file.getName().matches(EDITOR_FILES))
          .map(file -> file + " " + file.length() + " " + file.lastModified())
          .sorted()
          .toList();
    } catch (IOException | UncheckedIOException e) {
      // Files are being moved. The next call will see the result.
      return List.of();
    }
  }

  /**
   * Builds the jar without running tests. It uses the project's Maven wrapper if there is one.
   *
   * @param errors receives the lines of Maven's output that explain a failure
   * @throws CliException if the build fails
   */
  Path build(Consumer<String> errors) throws IOException, InterruptedException {
    Path log = Files.createTempFile("vantage-build-", ".log");
    try {
      Process maven = start(log);
      try {
        if (!maven.waitFor(BUILD_TIMEOUT_MINUTES, TimeUnit.MINUTES)) {
          throw CliException.failed(
              "Maven did not finish within %d minutes", BUILD_TIMEOUT_MINUTES);
        }
      } finally {
        maven.destroy();
      }
      if (maven.exitValue() != 0) {
        errorLines(new String(Files.readAllBytes(log), StandardCharsets.UTF_8)).forEach(errors);
        throw CliException.failed("the build has failed");
      }
      return newestJar();
    } finally {
      Files.delete(log);
    }
  }

  private Process start(Path log) throws IOException {
    Path wrapper = directory.resolve("mvnw").toAbsolutePath();
    ProcessBuilder maven =
        new ProcessBuilder(
                Files.isExecutable(wrapper) ? wrapper.toString() : "mvn",
                "-q",
                "-B",
                "-Dmaven.test.skip=true",
                "-Dmaven.jar.forceCreation=true",
                "package")
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    Map<String, String> environment = maven.environment();
    environment.putIfAbsent("MAVEN_OPTS", "-XX:TieredStopAtLevel=1"); // starts faster
    String java = environment.getOrDefault("JAVA_HOME", "");
    if (!java.isEmpty() && !Files.exists(Path.of(java, "bin/javac"))) {
      // The launcher has selected a Java runtime without a compiler, so let Maven find the system's
      // JDK.
      environment.remove("JAVA_HOME");
      environment.computeIfPresent("PATH", (key, path) -> path.replace(java + "/bin:", ""));
    }
    try {
      return maven.start();
    } catch (IOException e) {
      throw new IOException(
          "needs Maven and a JDK. On Debian or Ubuntu: sudo apt-get install maven default-jdk", e);
    }
  }

  /**
   * Extracts the errors from Maven's output. It drops Maven's second copy of compiler errors, and
   * its general advice.
   */
  private static List<String> errorLines(String output) {
    String text = output.replaceAll("\\e\\[[0-9;]*m", "");
    String end = text.contains("COMPILATION ERROR") ? "Failed to execute goal" : "To see the full";
    return text.lines()
        .takeWhile(line -> !line.contains(end))
        .filter(line -> !line.matches("(\\[ERROR])?\\s*"))
        .toList();
  }

  private Path newestJar() {
    Path target = directory.resolve("target");
    File[] jars =
        target.toFile().listFiles((in, name) -> name.matches(".*(?<!-sources|-javadoc)\\.jar"));
    return Stream.of(jars == null ? new File[0] : jars)
        .max(Comparator.comparingLong(File::lastModified))
        .orElseThrow(() -> CliException.failed("the build has left no jar in %s", target))
        .toPath();
  }
}
