package io.vantage.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import io.vantage.server.ReplicaServer;
import io.vantage.server.cli.base.ExitCode;
import io.vantage.server.config.ReplicaSettings;
import io.vantage.server.config.SettingsReader;
import io.vantage.server.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class InitCommandTest {
  @TempDir private Path directory;

  private Run init(String... words) {
    List<String> all = new ArrayList<>(List.of("init", "--dir", directory.toString()));
    all.addAll(List.of(words));
    return Run.execute(all.toArray(String[]::new));
  }

  @Test
  void shouldWriteAFileForEachReplicaThatANodeAccepts() {
    Run run = init("r1=192.0.2.1", "r2=c2.example.org:7000", "r3=[2001:db8::3]");

    assertThat(run.code()).as(run.err()).isZero();
    assertThat(run.out())
        .contains("r1.conf  for 192.0.2.1", "next: copy", "as long as 2 of 3 replicas run");
    for (String id : List.of("r1", "r2", "r3")) {
      ReplicaSettings settings = SettingsReader.read(directory.resolve(id + ".conf"));
      assertThat(settings.replica()).isEqualTo(new ReplicaId(id));
      assertThat(settings.members())
          .containsExactly(
              new Replica(new ReplicaId("r1"), "192.0.2.1", 5679),
              new Replica(new ReplicaId("r2"), "c2.example.org", 7000),
              new Replica(new ReplicaId("r3"), "2001:db8::3", 5679));
      assertThat(settings.dataDirectory()).isEqualTo(Path.of("/var/lib/vantage"));
      assertThat(settings.http().bind()).isEqualTo("127.0.0.1");
      assertThat(settings.credentials()).contains(directory);
      assertThat(settings.openflow().tls().orElseThrow().trusted())
          .contains(directory.resolve("ca.crt"));
      ReplicaServer.check(settings);
    }
  }

  @Test
  void shouldOpenTheApiToOtherMachinesOnlyWhenToldSo() {
    Run run =
        init("c1=192.0.2.1", "--remote-api", "--data", "my data", "--json", "--insecure-switches");

    JsonNode replica = new JsonMapper().readTree(run.out()).get(0);
    ReplicaSettings settings = SettingsReader.read(Path.of(replica.path("file").asString()));
    assertThat(settings.http().bind()).isEqualTo("0.0.0.0");
    assertThat(LocalCluster.credentialsFor("192.0.2.1").resolve("ca.crt"))
        .hasSameTextualContentAs(directory.resolve("ca.crt"));
    assertThat(settings.dataDirectory()).isEqualTo(directory.resolve("my data"));

    assertThat(settings.openflow().tls()).isEmpty();
  }

  @Test
  void shouldLeaveFilesAloneThatExist() throws IOException {
    Files.writeString(directory.resolve("r2.conf"), "mine");

    Run run = init("r1=192.0.2.1", "r2=192.0.2.2");

    assertThat(run.code()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err()).contains("r2.conf already exists");
    assertThat(directory.resolve("r1.conf")).doesNotExist();
    assertThat(directory.resolve("r2.conf")).hasContent("mine");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "r1 | r1: must be NAME=HOST, for example r1=192.0.2.1",
        "R1=192.0.2.1 | R1=192.0.2.1: replica name 'R1' must be 1 to 31 lower-case letters",
        "r1=192.0.2.300 | r1=192.0.2.300: HOST must be an IP address or a host name",
        "r1=my_host | r1=my_host: HOST must be an IP address or a host name",
        "r1=192.0.2.1/24 | r1=192.0.2.1/24: HOST must be an IP address or a host name",
        "r1=192.0.2.1:70000 | r1=192.0.2.1:70000: replica r1: port 70000 not in 1..65535",
        "r1=127.0.0.1 | r1=127.0.0.1: other machines cannot reach this address",
        "r1=0.0.0.0 | r1=0.0.0.0: other machines cannot reach this address",
        "r1=192.0.2.1 r1=192.0.2.2 | r1=192.0.2.2: two replicas are named r1",
        "r1=192.0.2.1 r2=192.0.2.1 | r2=192.0.2.1: another replica has this address",
      })
  void shouldNameWhatIsWrongAndWriteNothing(String words, String message) {
    Run run = init(words.strip().split(" "));

    assertThat(run.code()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err()).startsWith("vantage cluster init: " + message);
    assertThat(directory).isEmptyDirectory();
  }
}
