package io.vantage.testbed.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vantage.cluster.ReplicaId;
import io.vantage.server.api.cluster.SeerApi.DecisionKind;
import io.vantage.server.api.cluster.SeerApi.DecisionResponse;
import io.vantage.server.cli.Main;
import io.vantage.server.local.LocalReplica;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import tools.jackson.databind.json.JsonMapper;

/** {@code vantage demo} with replicas in processes of their own. */
class DemoTest {
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private int demo(String options) {
    CommandLine command = Main.commandLine();
    command.setOut(new PrintWriter(out, true));
    command.setErr(new PrintWriter(err, true));
    return command.execute(("demo " + options).strip().split(" "));
  }

  @Test
  @Tag("mininet")
  void shouldShowThatSeerMovesADelayedLeaderOnOpenVSwitch() {
    assertThat(demo("")).as("%s", err).isZero();

    assertThat(err.toString())
        .contains("'abilene' on Open vSwitch", "11 switches and 14 links", "110 of 110 pings")
        .doesNotContain("Pings were lost")
        .containsPattern("Its reason, with the times that it predicts: \"r\\d saves [\\d.]+ ms")
        .contains("took over", "vantage demo --keep");
    assertThat(out.toString())
        .containsPattern("after SEER's move +\\d+ ms +#")
        .containsPattern(
            "lost 0 of \\d{3,} pings during the move, and 0 of \\d{2,} during the crash");
  }

  @Test
  @Tag("processes")
  void shouldShowTheSameOnEmulatedSwitchesAsJson() throws IOException {
    assertThat(demo("--embedded --topology ring,5 --json")).as("%s", err).isZero();

    DemoReport report = new JsonMapper().readValue(out.toString(), DemoReport.class);
    assertThat(report.emulated()).isTrue();
    DemoReport.Pings pings = report.pings();
    assertThat(
            List.of(pings.atStart(), pings.duringMove(), pings.duringCrash(), pings.afterCrash()))
        .allSatisfy(
            each -> assertThat(each.received()).isEqualTo(each.sent()).isGreaterThanOrEqualTo(20));
    assertThat(pings.duringCut().received()).isPositive();
    assertThat(report.move().to()).isNotEqualTo(report.move().from());
    assertThat(report.move().delayedMs()).isGreaterThan(100);
    assertThat(report.flowRules()).isPositive();
  }

  @Test
  @Tag("processes")
  void shouldSayWhichStepFailedAndWhyAndWhereTheLogsAre() throws IOException {
    InetAddress second = InetAddress.getByName("127.0.0.2");
    try (ServerSocket taken = new ServerSocket(LocalReplica.OPENFLOW_PORT, 1, second)) {
      assertThat(demo("--embedded")).isEqualTo(1);

      assertThat(err.toString())
          .contains("failed in step 1 (Start 3 replicas)", "The logs are in")
          .contains(String.valueOf(taken.getLocalPort()));
    }
  }

  @Test
  void shouldCountATakeoverAsSeersWorkButNotAnElection() {
    assertThat(Demo.explain(moveWithoutGain("r2 was sick, so another replica took over")))
        .startsWith("Its reason: \"r2 was sick");
    assertThatThrownBy(() -> Demo.explain(moveWithoutGain("not by SEER: an election")))
        .hasMessageContainingAll("changed before SEER could move it", "an election");
  }

  private static DecisionResponse moveWithoutGain(String reason) {
    return new DecisionResponse(
        DecisionKind.MOVE,
        Optional.of(new ReplicaId("r2")),
        Optional.of(new ReplicaId("r1")),
        Optional.empty(),
        reason);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--replicas 4 | must be an odd number",
        "--topology linear,2 | needs at least 3 switches",
        "--topology mars | abilene internet2"
      })
  void shouldNameAnOptionThatIsWrong(String options, String message) {
    assertThat(demo(options)).isEqualTo(2);
    assertThat(err.toString()).contains(message);
  }
}
