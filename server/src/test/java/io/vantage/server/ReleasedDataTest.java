package io.vantage.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vantage.server.cli.Run;
import io.vantage.server.config.SettingsReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Opens data directories, backups and exports that earlier builds have written. Later releases must
 * still read them, so never write these files again. Add those of each new release instead.
 */
class ReleasedDataTest {
  private static final Path RELEASES = Path.of("../server/src/test/resources/releases");

  /** Has records of version 3. */
  private static final Path FIRST = RELEASES.resolve("1.0.0");

  /**
   * Has records of version 4, and pipelines in tables that Vantage now needs. Its rules for table
   * 20 come from commit 0159aed65, and all else from commit dcfe325bf.
   */
  private static final Path LAST = RELEASES.resolve("1.0.0-records-4");

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"data.zip", "cluster.backup"})
  void shouldOpenRecordsOfVersion3(String file) throws IOException {
    try (ReplicaServer replica = open(FIRST.resolve(file))) {
      String export = run(replica, "export");
      assertThat(export).contains("maps:\n  python:\n    notes:");
      assertThat(export.replaceFirst("(?s)routes: \\{.*(?=switches:)", ""))
          .isEqualTo(Files.readString(FIRST.resolve("export.yaml")));
      assertThat(run(replica, "import " + FIRST.resolve("export.yaml")))
          .isEqualTo("nothing differs\n");
      assertThat(replica.topology().switches()).hasSize(2);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"data.zip", "cluster.backup"})
  void shouldOpenRecordsOfVersion4AndMigrateTheirTables(String file) throws IOException {
    String migrated;
    try (ReplicaServer replica = open(LAST.resolve(file))) {
      migrated = run(replica, "export");
    }

    assertThat(migrated).endsWith(Files.readString(LAST.resolve("migrated.yaml")));
    try (ReplicaServer again = start()) {
      assertThat(run(again, "export")).isEqualTo(migrated);
    }
  }

  @Test
  void shouldImportAnExportOfFormat1BeforeItsSwitchesConnect() throws IOException {
    try (ReplicaServer replica = start()) {
      run(replica, "import " + LAST.resolve("export.yaml"));

      String migrated = Files.readString(LAST.resolve("migrated.yaml"));
      assertThat(run(replica, "export"))
          .contains("deny dst=10.0.9.1")
          .endsWith(migrated.substring(migrated.indexOf("  \"0000000000000003\"")));
    }
  }

  private ReplicaServer open(Path file) throws IOException {
    if (file.endsWith("cluster.backup")) {
      ReplicaServer replica = start();
      run(replica, "restore " + file);
      return replica;
    }
    try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(file))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path target = directory.resolve(entry.getName());
        Files.createDirectories(target.getParent());
        Files.copy(zip, target);
      }
    }
    return start();
  }

  private ReplicaServer start() throws IOException {
    Path settings = directory.resolve("vantage.conf");
    Files.copy(FIRST.resolve("vantage.conf"), settings, StandardCopyOption.REPLACE_EXISTING);
    ReplicaServer replica = new ReplicaServer(SettingsReader.read(settings));
    replica.start();
    await().until(replica.ready()::isDone);
    return replica;
  }

  private static String run(ReplicaServer replica, String words) {
    Run run = Run.execute((words + " --url 127.0.0.1:" + replica.httpPort()).split(" "));
    assertThat(run.code()).as(run.err()).isZero();
    return run.out();
  }
}
