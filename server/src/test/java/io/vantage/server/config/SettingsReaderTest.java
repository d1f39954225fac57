package io.vantage.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import io.vantage.network.Assignment;
import io.vantage.seer.elector.SeerSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingsReaderTest {
  @TempDir Path directory;

  @Test
  void shouldTakeDefaultsForWhatIsNotSaid() throws IOException {
    ReplicaSettings settings = SettingsReader.read(file("vantage {}"));

    assertThat(settings.replica()).isEqualTo(new ReplicaId("r1"));
    assertThat(settings.members()).hasSize(1);
    assertThat(settings.partitions()).isEqualTo(1);
    assertThat(settings.openflow().port()).isEqualTo(6653);
    assertThat(settings.seer()).isEqualTo(SeerSettings.DEFAULTS);
    assertThat(settings.http().port()).isEqualTo(8181);
    assertThat(settings.timing().election()).isEqualTo(Duration.ofMillis(400));
    assertThat(settings.dataDirectory()).isEqualTo(directory.resolve("data"));
  }

  @Test
  void shouldCountOnePartitionPerMemberByDefault() throws IOException {
    String members =
        "replica = r2, members = [{id=r1,host=127.0.0.1,port=1},{id=r2,host=127.0.0.2,port=1}]";

    assertThat(SettingsReader.read(file("vantage {" + members + "}")).partitions()).isEqualTo(2);
    assertThat(SettingsReader.read(file("vantage {" + members + ", partitions = 7}")).partitions())
        .isEqualTo(7);
  }

  @Test
  void shouldAppendToAListOfTheFileOrOfTheDefaults() throws IOException {
    ReplicaSettings settings =
        SettingsReader.read(
            file(
                """
                vantage {
                  members = [{ id = r1, host = 127.0.0.1, port = 5679 }]
                  members += { id = r2, host = 127.0.0.2, port = 5679 }
                  apps += acl
                }
                """));

    assertThat(settings.members()).hasSize(2);
    assertThat(settings.apps()).containsExactly("forwarding", "acl");
  }

  @Test
  void shouldReadHowSwitchesAreAssigned() throws IOException {
    assertThat(SettingsReader.read(file("vantage {}")).assignment()).isEqualTo(Assignment.REGIONAL);
    assertThat(SettingsReader.read(file("vantage.assignment.policy = hash")).assignment())
        .isEqualTo(Assignment.HASH);
    String listed =
        "vantage { partitions = 2, assignment { policy = static, fallback = hash,"
            + " static = [{ dpid = 0xa, partition = p2 }] } }";
    assertThat(SettingsReader.read(file(listed)).assignment())
        .isEqualTo(new Assignment(Map.of(new DatapathId(10), PartitionId.data(2)), false));
  }

  @Test
  void shouldListEveryProblemWithFileLineKeyAndRule() throws IOException {
    Path file =
        file(
            """
            vantage {
              replica = r9
              members = [
                { id = r1, host = 127.0.0.1, prt = 5679 }
              ]
              openflow { prot = 6653 }
              http.port = 99999
              logging.level = loud
              apps = forwarding
            }
            """);

    List<ConfigProblem> problems = problemsOf(file);

    assertThat(problems)
        .extracting(ConfigProblem::toString)
        .containsExactly(
            file + ":4: vantage.members[0].prt: unknown key. Did you mean port?",
            file
                + ":4: vantage.members[0].port: is missing. It must be a whole number from 1 to"
                + " 65535",
            file + ":6: vantage.openflow.prot: unknown key. Did you mean port?",
            file + ":7: vantage.http.port: must be a whole number from 0 to 65535, got 99999",
            file
                + ":8: vantage.logging.level: must be one of error, warn, info, debug, trace, got"
                + " \"loud\"",
            file + ":9: vantage.apps: must be a list of strings, got \"forwarding\"");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "vantage.replica = r2 | vantage.replica | must be one of the replicas in 'members': r1",
        "vantage.replica = '' | vantage.replica | must be one of the replicas in 'members': r1",
        "vantage.members = [] | vantage.members | must list at least one replica",
        "vantage.members = [{id=R1,host=a,port=1}] | vantage.members[0].id | lower-case letters",
        "vantage.members = [{id=r1,host=a,port=0}] | vantage.members[0].port | from 1 to 65535",
        "vantage.members = 3 | vantage.members | must be a list of objects",
        "vantage.partitions = 0 | vantage.partitions | from 1 to 64",
        "vantage.http.port = null | vantage.http.port | must be a whole number",
        "vantage.partitions = 1.5 | vantage.partitions | must be a whole number",
        "vantage.cluster { election-timeout = 200ms, heartbeat = 90ms } | vantage.cluster.heartbeat | at most a third",
        "vantage.cluster.heartbeat = 120ms | vantage.cluster.heartbeat | from 10ms to 100ms",
        "vantage.cluster.heartbeat = 50 | vantage.cluster.heartbeat | a duration with a unit",
        "vantage.cluster.heartbeat = soon | vantage.cluster.heartbeat | a duration with a unit",
        "vantage.openflow.echo-interval = 1ms | vantage.openflow.echo-interval | from 20ms",
        "vantage.seer.strategy = guess | vantage.seer.strategy | must be one of native",
        "vantage.seer.transfers-per-minute = 0 | vantage.seer.transfers-per-minute | from 1 to 600",
        "vantage.seer.min-gain-percent = 101 | vantage.seer.min-gain-percent | from 0 to 100",
        "vantage.seer.sites = [[r1, r9]] | vantage.seer.sites | r9 is not in the cluster",
        "vantage.seer.sites = [[r1], [r1]] | vantage.seer.sites | r1 only once",
        "vantage.seer.sites = [r1] | vantage.seer.sites | list of lists",
        "vantage.seer.p99-bound = 100us | vantage.seer.p99-bound | at least 1ms, or 0",
        "vantage.seer.period = 1s | vantage.seer.period | from 20ms to 500ms",
        "vantage.seer.stale-after = 200ms | vantage.seer.stale-after | from 1s to 60s",
        "vantage.seer.period = 100 | vantage.seer.period | duration with a unit",
        "vantage.openflow.max-connections = 0 | vantage.openflow.max-connections | from 1",
        "vantage.openflow.tls.key = nowhere.pem | vantage.openflow.tls.key | is not a readable"
            + " file",
        "vantage.openflow.tls.trusted = /dev/null | vantage.openflow.tls.trusted | is not a"
            + " readable",
        "vantage.openflow.tls.crt = a | vantage.openflow.tls.crt | unknown key",
        "vantage.openflow = 3 | vantage.openflow | must be an object",
        "vantage.logging.max-file-size = big | vantage.logging.max-file-size | must be a size",
        "vantage.assignment.policy = near | vantage.assignment.policy | one of regional, hash,"
            + " static",
        "vantage.assignment.fallback = static | vantage.assignment.fallback | one of regional,"
            + " hash",
        "vantage.assignment.static = [{dpid=x,partition=p1}] |"
            + " vantage.assignment.static[0].dpid | a datapath ID",
        "vantage.assignment.static = [{dpid=1,partition=p2}] |"
            + " vantage.assignment.static[0].partition | must be one of p1 to p1",
        "vantage.assignment.static = [{dpid=1,partition=p1,port=2}] |"
            + " vantage.assignment.static[0].port | unknown key",
        "'vantage.assignment.static = [{dpid=1,partition=p1},{dpid=0x1,partition=p1}]' |"
            + " vantage.assignment.static[1].dpid | is listed twice",
        "'vantage.apps = [a, a]' | vantage.apps | lists an app twice",
        "vantge.http.port = 1 | vantge | Did you mean vantage?",
        "vantage = 3 | vantage | must be an object",
      })
  void shouldNameKeyAndRule(String text, String key, String rule) throws IOException {
    assertThat(problemsOf(file(text.strip())))
        .anySatisfy(problem -> {
          assertThat(problem.key()).isEqualTo(key);
          assertThat(problem.rule()).contains(rule);
          assertThat(problem.line()).isEqualTo(1);
        });
  }

  @Test
  void shouldReportWhereSyntaxIsBroken() throws IOException {
    assertThat(problemsOf(file("vantage {\n  replica = r1\n  http { port = \n")))
        .singleElement()
        .satisfies(problem -> assertThat(problem.toString()).contains("vantage.conf:"));
    assertThat(problemsOf(file("vantage.replica = ${nowhere}")))
        .singleElement()
        .satisfies(problem -> assertThat(problem.rule()).contains("${nowhere}"));
  }

  @Test
  void shouldReportThatTheFileIsMissing() {
    assertThat(problemsOf(directory.resolve("none.conf")))
        .extracting(ConfigProblem::toString)
        .containsExactly(directory.resolve("none.conf") + ": does not exist");
  }

  @Test
  void shouldAcceptTheExampleInTheDocumentation() {
    assertThat(SettingsReader.read(Path.of("../docs/deploy/vantage.conf")).members()).hasSize(3);
  }

  private static List<ConfigProblem> problemsOf(Path file) {
    return catchThrowableOfType(BadConfigurationException.class, () -> SettingsReader.read(file))
        .problems();
  }

  private Path file(String text) throws IOException {
    return Files.writeString(directory.resolve("vantage.conf"), text);
  }
}
