package io.vantage.devtools.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.devtools.load.ToyController.Answer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

@Tag("slow")
class PacketInLoadTest {
  private static LoadReport run(ToyController controller, String... more) throws IOException {
    return new PacketInLoad(options(controller.address(), more)).run();
  }

  private static LoadOptions options(InetSocketAddress target, String... more) {
    String address = target.getHostString() + ":" + target.getPort();
    String pid = String.valueOf(ProcessHandle.current().pid());
    List<String> all = new ArrayList<>(List.of("--target", address, "--pid", pid));
    all.addAll(List.of("--switches=3", "--hosts=200", "--warm-up=0.1", "--seconds=0.4"));
    all.addAll(List.of(more));
    return CommandLine.populateCommand(new LoadOptions(), all.toArray(String[]::new));
  }

  @ParameterizedTest
  @ValueSource(strings = {"1.0", "1.3"})
  void shouldCountOneResponseForAFlowModAndAPacketOut(String version) throws Exception {
    try (ToyController controller = new ToyController(Answer.FLOW_MOD_AND_PACKET_OUT)) {
      LoadReport report = run(controller, "--window=8", "--openflow=" + version);

      assertThat(report.failure).isEmpty();
      assertThat(report.responses()).isPositive();
      // At the edges of the measurement one of a pair may fall outside: a window per switch.
      // On a busy machine, the answers to both rounds of announcements come after the warm-up.
      long most = report.responses() + 24 + 2 * 3 * 200;
      assertThat(report.flowMods).isBetween(report.responses() - 24, most);
      assertThat(report.packetOuts).isBetween(report.responses() - 24, most);
      assertThat(report.packetIns - report.responses()).isBetween(-24L, 24L);
      assertThat(report.lost).isZero();
      assertThat(report.micros(99)).isGreaterThanOrEqualTo(report.micros(50)).isPositive();
      assertThat(report.cpuMicrosPerResponse()).isPresent();
      assertThat(report.residentMegabytes.orElseThrow()).isGreaterThan(10);
      assertThat(report.responsesPerSecond())
          .isCloseTo(
              report.responses() / report.seconds, org.assertj.core.data.Offset.offset(1e-6));
    }
  }

  @Test
  void shouldRecogniseAPacketOutAlone() throws Exception {
    try (ToyController controller = new ToyController(Answer.PACKET_OUT)) {
      LoadReport report = run(controller, "--window=8");

      assertThat(report.responses()).isPositive();
      assertThat(report.flowMods).isZero();
    }
  }

  @Test
  void shouldHaveNoMoreThanTheWindowOutstanding() throws Exception {
    try (ToyController controller = new ToyController(Answer.NOTHING)) {
      LoadReport report = run(controller, "--window=8");

      assertThat(report.packetIns).isZero();
      assertThat(report.responses()).isZero();
    }
  }

  @Test
  void shouldFloodWithoutAWindow() throws Exception {
    try (ToyController controller = new ToyController(Answer.NOTHING)) {
      LoadReport report = run(controller, "--flood");

      assertThat(report.packetIns).isGreaterThan(2_000);
    }
  }

  @Test
  void shouldKeepServingTheOthersWhileOneDoesNotRead() throws Exception {
    try (ToyController controller = new ToyController(Answer.FLOW_MOD_AND_PACKET_OUT)) {
      LoadReport report = run(controller, "--window=8", "--stalled=1");

      assertThat(report.failure).isEmpty();
      assertThat(report.responses()).isPositive();
      assertThat(report.lost).isZero();
    }
  }

  @Test
  void shouldCountErrorsAndReportALostConnection() throws Exception {
    try (ToyController errors = new ToyController(Answer.ERROR);
        ToyController hangsUp = new ToyController(Answer.HANG_UP)) {
      LoadReport flooded = run(errors, "--flood");
      LoadReport cut = run(hangsUp, "--window=8");

      assertThat(flooded.errors).isPositive();
      assertThat(flooded.responses()).isZero();
      assertThat(cut.failure).get().asString().contains("connection of switch");
    }
  }

  @Test
  void shouldSayWhatIsWrongWithTheArguments() {
    assertThat(run("--target", "nonsense")).contains("2:").contains("must be HOST:PORT");
    assertThat(run("--openflow", "1.4")).contains("2:").contains("1.0 or 1.3");
    assertThat(run("--window", "5000")).contains("2:").contains("1 to --hosts (1000)");
    assertThat(run("--switches", "0")).contains("2:").contains("1 to 4096");
    assertThat(run("--switches", "3", "--stalled", "3"))
        .contains("2:")
        .contains("less than --switches");
  }

  @Test
  void shouldSayThatNobodyListens() throws IOException {
    ToyController closed = new ToyController(Answer.NOTHING);
    closed.close();

    assertThat(run("--target", "127.0.0.1:" + closed.address().getPort()))
        .startsWith("1:")
        .contains("cannot reach");
  }

  @Test
  void shouldPrintJson() throws Exception {
    try (ToyController controller = new ToyController(Answer.PACKET_OUT)) {
      String target = "127.0.0.1:" + controller.address().getPort();

      String printed =
          run("--target", target, "--seconds", "0.2", "--warm-up", "0.1", "--seed", "9", "--json");

      assertThat(printed)
          .startsWith("0:{\"version\":\"1.3\",\"switches\":8,\"mode\":\"window 64\",\"seed\":9");
      assertThat(printed).contains("\"responsesPerSecond\":").contains("\"p99Micros\":");
    }
  }

  private static String run(String... arguments) {
    StringWriter text = new StringWriter();
    CommandLine command = new CommandLine(new BenchPacketInsCommand());
    command.setOut(new PrintWriter(text));
    command.setErr(new PrintWriter(text));
    int code = command.execute(arguments);
    return code + ":" + text;
  }
}
