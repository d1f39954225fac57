package io.vantage.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vantage.concurrent.Async;
import io.vantage.kit.AppJars;
import io.vantage.server.cli.base.ExitCode;
import io.vantage.server.rest.TestApi;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The project's only source file is its finished jar, or else the errors of its build. */
class AppDevTest {
  private static final String MAVEN =
      """
      #!/bin/sh
      grep -a ERROR src/main/source && exit 1
      mkdir -p target && cp src/main/source target/mine.jar
      """;
  private static final String COMPILER_ERROR =
      """
      [ERROR] COMPILATION ERROR :
      [ERROR] Mine.java:[3,9] ';' expected
      [ERROR] Failed to execute goal org.apache.maven.plugins:maven-compiler-plugin
      """;
  private static final String HELLO = "org.slf4j.LoggerFactory.getLogger(\"x\").warn(\"hello\");";
  private static final String FAILS_LATER =
      "context.schedule(java.time.Duration.ZERO, () -> java.util.List.of().get(7));";

  @TempDir Path project;
  private final StringWriter screen = new StringWriter();

  /** Saves a file and returns what is printed from then until these words have appeared. */
  private String save(byte[] source, String... words) throws IOException {
    int before = screen.toString().length();
    Files.write(project.resolve("src/main/source"), source);
    await()
        .untilAsserted(
            () ->
                assertThat(screen.toString().substring(before))
                    .contains(words)
                    .contains("watching for changes"));
    return screen.toString().substring(before);
  }

  @Test
  void shouldShowEveryFailureAndGoOnWatching() throws Exception {
    Files.createDirectories(project.resolve("src/main"));
    Files.writeString(project.resolve("pom.xml"), "");
    assertThat(Files.writeString(project.resolve("mvnw"), MAVEN).toFile().setExecutable(true))
        .isTrue();
    Files.writeString(project.resolve("src/main/source"), COMPILER_ERROR);
    try (TestApi api = new TestApi()) {
      String[] words = {"app", "dev", project.toString(), "--url", api.url()};
      PrintWriter both = new PrintWriter(screen, true);
      Thread dev =
          Async.daemon(
              "dev", () -> Main.commandLine(words).setOut(both).setErr(both).execute(words));
      dev.start();
      try {
        await().until(() -> screen.toString().contains("watching"));
        assertThat(screen.toString())
            .contains("';' expected", "the build has failed")
            .doesNotContain("Failed to execute goal");

        save(AppJars.app("mine", "1", HELLO), "r1 WARN  hello", "mine running 1 on r1");
        assertThat(
                save(
                    AppJars.app("mine", "2", "Integer.parseInt(\"x\");"),
                    "mine is not running 2",
                    "Caused by: java.lang.NumberFormatException",
                    "at test.Mine.start(Mine.java:"))
            .contains("Integer.parseInt")
            .doesNotContain("hello", "AppReconciler", "AppThread");
        save(AppJars.garbage(), "this is not a jar");
        save(AppJars.app("mine", "3", FAILS_LATER), "mine running 3", "app mine failed on a task");

        assertThat(Run.execute("app", "log", "mine", "--json", "--url", api.url()).out())
            .contains("\"replicas\":[\"r1\"]", "at test.Mine.lambda")
            .doesNotContain("NumberFormatException");
      } finally {
        dev.interrupt();
      }
    }
  }

  @Test
  void shouldSayWhatAProjectIs() {
    Run run = Run.execute("app", "dev", project.toString());

    assertThat(run.code()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err()).contains("has no pom.xml", "vantage app new");
  }
}
