package io.vantage.devtools;

import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.server.cli.cluster.ReplicaProcess;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the class paths and the caches of the JVMs that the launcher starts. */
@Tag("processes")
class ClassPathTest {
  private static final String TOOLS = "(testbed|simulator|byte-buddy)-.*";
  private static final String DEVTOOLS = "(devtools|commonmark)-.*|.*-tests\\.jar";

  @ParameterizedTest
  @ValueSource(strings = {"node", "run"})
  void shouldRunAReplicaWithoutTools(String command) throws Exception {
    assertThat(jars(command))
        .anyMatch(jar -> jar.startsWith("server-"))
        .noneMatch(jar -> jar.matches(TOOLS) || jar.matches(DEVTOOLS));
  }

  @Test
  void shouldRunOtherCommandsWithTheToolsThatAreShipped() throws Exception {
    assertThat(jars("demo"))
        .anyMatch(jar -> jar.startsWith("testbed-"))
        .noneMatch(jar -> jar.matches(DEVTOOLS));
  }

  @Test
  void shouldTellCommandsTheClassPathOfTheReplicasThatTheyStart() throws Exception {
    assertThat(properties("cluster"))
        .anyMatch(line -> line.matches("vantage\\.replica\\.classpath = [^:]*/lib/\\*"));
  }

  @Test
  void shouldStartAlthoughACacheIsDamaged(@TempDir Path copy) throws Exception {
    Path home = Path.of(System.getProperty("vantage.home"));
    for (String file : List.of("scripts/run-java", "target/command.aot")) {
      Files.createDirectories(copy.resolve(file).getParent());
      Files.copy(home.resolve(file), copy.resolve(file));
    }
    try (FileChannel cache = FileChannel.open(copy.resolve("target/command.aot"), WRITE)) {
      cache.write(ByteBuffer.allocate(1 << 20), 5 << 20);
    }
    String classPath = home + "/target/lib/*:" + home + "/target/tools/*";
    ProcessBuilder java =
        new ProcessBuilder(
            "bash",
            "scripts/run-java",
            "command",
            "-cp",
            classPath,
            ReplicaProcess.MAIN_CLASS,
            "--version");
    java.environment().put("JAVA_HOME", System.getProperty("java.home"));
    Process process = java.directory(copy.toFile()).redirectErrorStream(true).start();

    assertThat(process.inputReader().readAllAsString()).startsWith("vantage ");
    assertThat(process.waitFor()).isZero();
  }

  private static List<String> jars(String command) throws Exception {
    return properties(command).stream()
        .filter(line -> line.endsWith(".jar"))
        .map(line -> line.substring(line.lastIndexOf('/') + 1))
        .toList();
  }

  /**
   * Returns the system properties of a command's JVM. With {@code -XX:AOTMode=on}, the JVM fails if
   * its cache does not match its class path, instead of silently starting more slowly.
   */
  private static List<String> properties(String command) throws IOException, InterruptedException {
    Path home = Path.of(System.getProperty("vantage.home"));
    ProcessBuilder launcher =
        new ProcessBuilder(home.resolve("vantage").toString(), command, "--help");
    launcher.environment().put("VANTAGE_OPTS", "-XshowSettings:properties -XX:AOTMode=on");
    Process process = launcher.redirectErrorStream(true).start();
    List<String> lines = process.inputReader().lines().map(String::strip).toList();
    assertThat(process.waitFor()).as("%s", lines).isZero();
    assertThat(home.resolve("target/replica.aot")).exists();
    assertThat(home.resolve("target/command.aot")).exists();
    return lines;
  }
}
