package io.vantage.devtools;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The launcher in a fresh clone, on a machine that has neither a recent Java nor Maven. */
class LauncherTest {
  private static final Path PROJECT = Path.of("..");
  private static final List<String> NEEDED =
      List.of(
          "vantage",
          "pom.xml",
          "packaging/build",
          "packaging/sbom",
          "scripts/build",
          "scripts/common.bash",
          "scripts/find-java",
          "scripts/install",
          "scripts/run-java",
          "scripts/test",
          "scripts/test-subjects.txt",
          "server/src/main/resources/io/vantage/server/doctor.sh");
  private static final List<String> TOOLS =
      List.of(
          "awk",
          "bash",
          "cat",
          "dirname",
          "grep",
          "head",
          "id",
          "nproc",
          "paste",
          "readlink",
          "sed",
          "sort",
          "timeout");

  @TempDir private Path clone;
  @TempDir private Path programs;

  @BeforeEach
  void copy() throws IOException {
    for (String file : NEEDED) {
      Files.createDirectories(clone.resolve(file).getParent());
      Files.copy(PROJECT.resolve(file), clone.resolve(file), StandardCopyOption.COPY_ATTRIBUTES);
    }
    for (String tool : TOOLS) {
      program(programs.resolve(tool), "exec /usr/bin/" + tool + " \"$@\"");
    }
  }

  private static Path program(Path file, String script) throws IOException {
    Files.writeString(file, "#!/bin/sh\n" + script + "\n");
    assertThat(file.toFile().setExecutable(true)).isTrue();
    return file;
  }

  private String vantage(String words) throws IOException {
    return run(clone.resolve("vantage") + " " + words);
  }

  private String run(String command) throws IOException {
    ProcessBuilder launcher = new ProcessBuilder("/bin/bash", "-c", command);
    launcher.environment().put("PATH", programs.toString());
    launcher.environment().remove("JAVA_HOME");
    Process process = launcher.redirectErrorStream(true).start();
    return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  @ParameterizedTest
  @CsvSource({
    "build --help, Usage: vantage build",
    "test --help, Usage: vantage test ",
    "package --help, Usage: vantage package ",
    "sbom --help, Usage: vantage sbom",
  })
  void shouldExplainTheCommandsOfACheckoutWithoutABuild(String words, String answer)
      throws IOException {
    assertThat(vantage(words)).startsWith(answer);
    assertThat(clone.resolve("target")).doesNotExist();
  }

  @Test
  void shouldListTheSubjectsOfTheSlowTests() throws IOException {
    assertThat(vantage("test --help")).containsPattern("\n  forwarding +switching");
    assertThat(vantage("test --slow routing")).contains("no subject routing", "cluster openflow");
  }

  @Test
  void shouldSayWhatToInstallIfItCannotInstallIt() throws IOException {
    assertThat(vantage("--help"))
        .contains("openjdk-25", "apache-maven-3.10", "scripts/install build");
  }

  @ParameterizedTest
  @CsvSource({"3.8.7, true", "3.9.16, true", "3.10.0, false", "4.0.0, false"})
  void shouldDownloadMavenOnlyIfTheInstalledOneIsTooOld(String version, boolean isTooOld)
      throws IOException {
    program(programs.resolve("mvn"), "echo Apache Maven " + version);
    assertThat(vantage("--help").contains("apache-maven")).isEqualTo(isTooOld);
  }

  @ParameterizedTest
  @CsvSource({
    "OSTYPE=darwin24 BASH_VERSION=3.2.57, in a virtual machine",
    "BASH_VERSION=4.2.46, needs Bash 4.4",
    "unset BASH_VERSION, needs Bash 4.4"
  })
  void shouldSayInOneLineWhatToDoOnAnUnsupportedSystem(String system, String advice)
      throws IOException {
    assertThat(run(system + "; source " + clone.resolve("vantage") + " demo"))
        .hasLineCount(1)
        .contains(advice);
  }

  @Test
  void shouldNeedNeitherABrowserNorAServerForTheQuickTests() throws IOException {
    assertThat(run(clone.resolve("scripts/install") + " quick-test"))
        .contains("mininet")
        .doesNotContain("chromium", "prometheus", "testcontroller");
  }

  @Test
  void shouldSayThatJavaIsMissing() throws IOException {
    assertThat(vantage("doctor")).containsPattern("Java +bad").contains("scripts/install build");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldUseTheRecentJavaOfJavaHome(boolean besideAnOldDefault) throws IOException {
    Files.delete(clone.resolve("pom.xml")); // an installation, which has nothing to build
    if (besideAnOldDefault) {
      Path old = java("old", "21.0.2");
      Files.createSymbolicLink(programs.resolve("java"), old.resolve("bin/java"));
    }
    Path recent = java("recent", "25.0.3");
    assertThat(run("JAVA_HOME=" + recent + " " + clone.resolve("vantage") + " switches"))
        .isEqualTo("recent\n");
  }

  @Test
  void shouldFindABrowserForTestsThatIsNoSnap() throws IOException {
    String search = "../scripts/find-browser";
    program(programs.resolve("google-chrome"), "exec /snap/bin/chromium");
    Path driver = program(programs.resolve("chromedriver"), "");
    assertThat(run(search)).startsWith("needs Chrome").contains("apt-get install");

    Path chromium = program(programs.resolve("chromium"), "");
    Path chosen = program(programs.resolve("chosen"), "");
    assertThat(run(search).lines()).containsExactly(chromium.toString(), driver.toString());
    assertThat(run("CHROME_BIN=" + chosen + " " + search)).startsWith(chosen + "\n");
  }

  private Path java(String name, String version) throws IOException {
    Path home = clone.resolve(name);
    program(Files.createDirectories(home.resolve("bin")).resolve("java"), "echo " + name);
    Files.writeString(home.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");
    return home;
  }
}
