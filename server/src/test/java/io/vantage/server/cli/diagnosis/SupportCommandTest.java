package io.vantage.server.cli.diagnosis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.kit.AppJars;
import io.vantage.server.cli.Run;
import io.vantage.server.rest.TestApi;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every secret here contains "hush". */
class SupportCommandTest {
  private static final String NOBODY = "http://127.0.0.1:1";

  @TempDir private Path folder;

  private Path write(String name, String text) throws IOException {
    Files.createDirectories(folder.resolve(name).getParent());
    return Files.writeString(folder.resolve(name), text);
  }

  private Run support(String url) {
    return Run.execute(
        "support", "--url", url, "--config", folder + "/r1.conf", "--out", folder + "/report.zip");
  }

  /** Returns the files by their names below the archive's folder. */
  private Map<String, String> packed(String url) throws IOException {
    Run run = support(url);
    assertThat(run.code()).as(run.err()).isZero();
    Map<String, String> files = new TreeMap<>();
    try (var zip = new ZipInputStream(Files.newInputStream(folder.resolve("report.zip")))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        files.put(entry.getName().replaceFirst(".*?/", ""), new String(zip.readAllBytes(), UTF_8));
      }
    }
    assertThat(files).allSatisfy((name, text) -> assertThat(text).as(name).doesNotContain("hush"));
    return files;
  }

  @Test
  void shouldPackStateAndSettingsWithoutSecrets() throws IOException {
    write("r1.conf", "vantage.logging.directory = logs");
    write("logs/r1.log", "mine: logging in with hush-1234\n");
    try (TestApi api = new TestApi()) {
      api.send("POST", "/api/v1/apps", AppJars.app("mine", "1.0", ""), "application/java-archive");
      api.send("PUT", "/api/v1/apps/mine/state", "{\"state\": \"stopped\"}");
      String settings =
          """
          {"limit": 77, "db": {"password": "hush-1234"}, "hooks": ["https://example.org/hush"]}""";
      assertThat(api.send("PUT", "/api/v1/apps/mine/settings", settings).status()).isEqualTo(200);
      api.send("PUT", "/api/v1/configuration/ours", "{\"value\": \"hush\"}");

      Map<String, String> files = packed(api.url());

      assertThat(files.get("replicas/r1/settings.json")).contains("77", "password", "ours", "acl");
      assertThat(files.get("replicas/r1/switches.json")).contains("0000000000000001");
      assertThat(files.get("files" + folder + "/logs/r1.log")).contains("with (removed)");
    }
  }

  @Test
  void shouldPackFilesWithoutSecretsWhenNoReplicaAnswers() throws IOException {
    write(
        "r1.conf",
        """
        vantage { # the login is hush
          openflow.tls.key = logs/key.pem
          http.wan = "http://admin:hush@example.org"
          replica = ${HOME}
          logging.directory = logs
          mistyped { login = hush }
        }
        """);
    Files.createSymbolicLink(
        write("logs/r1.log", "old\n".repeat(2 << 20) + "it crashed\n").resolveSibling("link.log"),
        write("logs/key.pem", "hush"));
    write("logs/hs_err_pid1.log", "hush");

    Map<String, String> files = packed(NOBODY);

    assertThat(files.get("missing.txt")).contains("no replica answers at " + NOBODY);
    assertThat(files.get("machine.txt")).contains("Java", "Mininet");
    assertThat(files.get("files" + folder + "/r1.conf"))
        .contains("example.org", "${HOME}", "login");
    assertThat(files.get("files" + folder + "/logs/r1.log"))
        .endsWith("it crashed\n")
        .hasSizeLessThanOrEqualTo(5 << 20);
    assertThat(Files.getPosixFilePermissions(folder.resolve("report.zip")))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    assertThat(support(NOBODY).err()).contains("already exists");
  }

  @Test
  void shouldNotQuoteAFileWithASyntaxError() throws IOException {
    write("r1.conf", "vantage {\n hush }");
    assertThat(packed(NOBODY).get("missing.txt")).contains("r1.conf: syntax error in line 2");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "password=hush",
        "Settings[apiKey=hush, limit=1]",
        "\"client_secret\" : \"a \\\" hush\"",
        "{\"message\":\"sent {\\\"token\\\":\\\"hush\\\"}\"}",
        "Authorization: Bearer hush",
        "calling with Bearer hush",
        "pwd=hush",
        "password:\n  hush",
        "postgres://me:hush@hush@db/x",
        "-----BEGIN EC PRIVATE KEY-----\nhush\n-----END EC PRIVATE KEY-----"
      })
  void shouldRemoveFromLogs(String secret) {
    assertThat(new Secrets().without("before " + secret + "\nafter"))
        .doesNotContain("hush")
        .startsWith("before ")
        .endsWith("\nafter");
  }
}
