package io.vantage.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.core.status.Status;
import io.vantage.cluster.ReplicaId;
import io.vantage.server.config.LoggingSetup;
import io.vantage.server.config.ReplicaSettings.LoggingSettings;
import io.vantage.server.config.ReplicaSettings.LoggingSettings.Format;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import tools.jackson.databind.json.JsonMapper;

@Isolated // there is one log for the process
class LoggingTest {
  private final LoggerContext loggers = (LoggerContext) LoggerFactory.getILoggerFactory();
  private final PrintStream standardError = System.err;
  private final ByteArrayOutputStream screen = new ByteArrayOutputStream();

  @TempDir Path directory;

  @BeforeEach
  void captureTheScreen() {
    System.setErr(new PrintStream(screen, true, UTF_8));
  }

  @AfterEach
  void restoreTheDefaults() {
    System.setErr(standardError);
    loggers.reset();
    new LoggingSetup().configure(loggers);
  }

  @ParameterizedTest
  @CsvSource({"TEXT, false", "JSON, false", "TEXT, true", "JSON, true"})
  void shouldLogEitherToAFileOrToStandardError(Format format, boolean toFile) throws IOException {
    loggers.getStatusManager().clear();
    apply(format, Optional.of(directory).filter(it -> toFile), false);

    loggers.getLogger("here").info("hello");
    loggers.getLogger("io.netty.Some").info("chatter");

    assertThat(toFile ? lines() : screenLines()).singleElement().asString().contains("hello");
    assertThat(screenLines()).hasSize(toFile ? 0 : 1);
    assertThat(loggers.getStatusManager().getCopyOfStatusList())
        .filteredOn(status -> status.getLevel() > Status.INFO)
        .isEmpty();
  }

  @Test
  void shouldShowShortLinesWithoutInternalsOnTheScreen() throws IOException {
    apply(Format.TEXT, Optional.of(directory), true);

    loggers.getLogger("here").info("hello");
    loggers.getLogger("io.vantage.cluster.Some").info("chatter");

    assertThat(screenLines()).singleElement().asString().matches("[\\d:]{8} INFO  hello");
    assertThat(lines()).singleElement().asString().endsWith(" here: hello");
  }

  @Test
  void shouldWriteOneJsonObjectPerLine() throws IOException {
    apply(Format.JSON, Optional.of(directory), false);

    loggers.getLogger("here").info("switch {} said\nhello", 1, new IllegalStateException("why"));

    assertThat(lines()).hasSize(1);
    var json = new JsonMapper().readTree(lines().get(0));
    assertThat(json.path("formattedMessage").asString()).isEqualTo("switch 1 said\nhello");
    assertThat(json.path("level").asString()).isEqualTo("INFO");
    assertThat(json.path("throwable").path("message").asString()).isEqualTo("why");
  }

  @Test
  void shouldRotateAndKeepABoundedNumberOfFiles() throws IOException {
    apply(Format.TEXT, Optional.of(directory), false);

    for (int i = 0; i < 400; i++) {
      loggers.getLogger("here").info("line {} {}", i, "x".repeat(200));
    }

    try (var files = Files.list(directory)) {
      assertThat(files.map(file -> file.getFileName().toString()))
          .containsExactlyInAnyOrder("r1.log", "r1.log.1.gz", "r1.log.2.gz");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"file/logs", "taken", "100%"})
  void shouldLogToStandardErrorIfTheFileCannotBeWritten(String name) throws IOException {
    Files.writeString(directory.resolve("file"), "");
    Files.createDirectories(directory.resolve("taken/r1.log"));

    apply(Format.TEXT, Optional.of(directory.resolve(name)), false);

    assertThat(screenLines())
        .singleElement()
        .asString()
        .contains("cannot write to " + directory.resolve(name));
  }

  private static void apply(Format format, Optional<Path> directory, boolean onScreen) {
    LoggingSettings settings = new LoggingSettings(Level.INFO, format, directory, 2_000, 2);
    LoggingSetup.apply(new ReplicaId("r1"), settings, onScreen);
  }

  private List<String> lines() throws IOException {
    return Files.readAllLines(directory.resolve("r1.log"));
  }

  private List<String> screenLines() {
    return screen.toString(UTF_8).lines().toList();
  }
}
