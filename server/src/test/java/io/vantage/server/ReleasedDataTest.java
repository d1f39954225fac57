package io.vantage.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vantage.server.cli.Run;
import io.vantage.server.config.SettingsReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens a data directory and a backup that release 1.0.0 has written. Later releases must still
 * read them, so never write these files again. Add those of each new release instead.
 */
class ReleasedDataTest {
  private static final Path RELEASE = Path.of("../server/src/test/resources/releases/1.0.0");

  @TempDir Path directory;

  @Test
  void shouldStartOnTheDataDirectory() throws IOException {
    try (ZipInputStream zip =
        new ZipInputStream(Files.newInputStream(RELEASE.resolve("data.zip")))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path file = directory.resolve(entry.getName());
        Files.createDirectories(file.getParent());
        Files.copy(zip, file);
      }
    }
    try (ReplicaServer replica = start()) {
      assertHasTheReleasedState(replica);
      assertThat(replica.topology().switches()).hasSize(2);
    }
  }

  @Test
  void shouldRestoreTheBackup() throws IOException {
    try (ReplicaServer replica = start()) {
      run(replica, "restore " + RELEASE.resolve("cluster.backup"));
      assertHasTheReleasedState(replica);
    }
  }

  private ReplicaServer start() throws IOException {
    Path settings = Files.copy(RELEASE.resolve("vantage.conf"), directory.resolve("vantage.conf"));
    ReplicaServer replica = new ReplicaServer(SettingsReader.read(settings));
    replica.start();
    await().until(() -> replica.health().ready());
    return replica;
  }

  private static void assertHasTheReleasedState(ReplicaServer replica) {
    assertThat(run(replica, "export"))
        .isEqualTo(Assertions.contentOf(RELEASE.resolve("export.yaml").toFile()));
  }

  private static String run(ReplicaServer replica, String words) {
    Run run = Run.execute((words + " --url 127.0.0.1:" + replica.httpPort()).split(" "));
    assertThat(run.code()).as(run.err()).isZero();
    return run.out();
  }
}
