package io.vantage.testbed.experiment;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.vantage.kit.AppJars;
import io.vantage.server.cli.Main;
import io.vantage.testbed.experiment.Injection.Kind;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class EvaluateCommandTest {
  private static final List<String> SHORT =
      List.of("--topology", "internet2", "--replicas", "3", "--scenario", "delay", "--seeds", "1");

  @TempDir private static Path directory;

  /** What one run prints with {@code --json}; its files lie in the directory. */
  private static String json;

  @BeforeAll
  static void evaluate() {
    json = run("--json", "--out", directory.toString());
  }

  private static String run(String... more) {
    StringWriter out = new StringWriter();
    List<String> arguments = new ArrayList<>(SHORT);
    arguments.addAll(List.of("--injections", "2", "--spacing", "200", "--strategy", "vantage"));
    arguments.addAll(List.of(more));
    assertThat(execute(arguments, out, new StringWriter())).isZero();
    return out.toString();
  }

  private static int execute(List<String> arguments, StringWriter out, StringWriter err) {
    CommandLine command = Main.commandLine();
    command.setOut(new PrintWriter(out)).setErr(new PrintWriter(err));
    return command.execute(
        Stream.concat(Stream.of("evaluate"), arguments.stream()).toArray(String[]::new));
  }

  private static double gain(JsonNode rows, String strategy) {
    for (JsonNode row : rows) {
      if (row.get("strategy").asText().equals(strategy)) {
        return row.get("gainPercent").asDouble();
      }
    }
    throw new AssertionError(strategy + " is not among " + rows);
  }

  /** Installs a jar in the simulated replicas and returns the exit code. */
  private static int evaluate(byte[] jar, StringWriter out, StringWriter err) throws IOException {
    Path file = Files.write(Files.createTempFile(directory, "strategy", ".jar"), jar);
    List<String> arguments = new ArrayList<>(SHORT);
    arguments.addAll(List.of("--injections", "1", "--spacing", "500", "--json"));
    arguments.addAll(List.of("--strategy", file.toString()));
    return execute(arguments, out, err);
  }

  private static byte[] movingTo(String replica) {
    return AppJars.strategy(
        "mine",
        """
        return now.decideEach((id, led) -> new Decision.Move(
            id, now.replicas().get(0), new io.vantage.cluster.ReplicaId("%s"), 1, "always"));
        """
            .formatted(replica));
  }

  @Test
  void shouldCompareAStrategyFromAJar() throws IOException {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();

    assertThat(evaluate(movingTo("r3"), out, err)).as(err.toString()).isZero();

    JsonNode mine = new ObjectMapper().readTree(out.toString()).get(1);
    assertThat(mine.path("strategy").asText()).isEqualTo("mine");
    assertThat(mine.path("transfersPerHour").asDouble()).isPositive();
  }

  @Test
  void shouldNotRateAJarThatFailsOrIsNoStrategy() throws IOException {
    StringWriter err = new StringWriter();

    assertThat(evaluate(movingTo("r9"), new StringWriter(), err)).isEqualTo(1);
    assertThat(evaluate(AppJars.app("mine", "1", ""), new StringWriter(), err)).isEqualTo(2);

    assertThat(err.toString()).contains("r9 is not one of the replicas", "does not implement");
  }

  @Test
  void shouldPrintTheAgreedFieldsAsJson() throws IOException {
    JsonNode rows = new ObjectMapper().readTree(json);

    assertThat(rows.get(0).fieldNames())
        .toIterable()
        .containsExactly(
            "topology",
            "scenario",
            "replicas",
            "partitions",
            "requests",
            "strategy",
            "meanMs",
            "p50Ms",
            "p95Ms",
            "p99Ms",
            "ci95Ms",
            "gainPercent",
            "oracleSharePercent",
            "transfersPerHour",
            "unavailableMsPerHour",
            "failedRequests",
            "seedMeansMs",
            "seedSavingErrors");
    assertThat(rows)
        .extracting(row -> row.get("strategy").asText())
        .containsExactly("native", "vantage", "best-fixed", "oracle");
    assertThat(gain(rows, "oracle")).isPositive();
  }

  @Test
  void shouldFitATerminalAndFindTheSameForTheSameSeed(@TempDir Path again) {
    String text = run("--out", again.toString());

    assertThat(text.lines()).isNotEmpty().allMatch(line -> line.length() <= 80);
    assertThat(again.resolve("results.json")).hasContent(json);
  }

  /** Each message takes 5 ms longer on average, and a commit needs two to four in a row. */
  @Test
  void shouldAddRecordedJitterToTheDelays(@TempDir Path files) throws IOException {
    Path pings = Files.writeString(files.resolve("pings"), "time=30.0 ms\ntime=50.0 ms\n");

    JsonNode with = new ObjectMapper().readTree(run("--json", "--jitter", pings.toString()));

    JsonNode without = new ObjectMapper().readTree(json);
    assertThat(with.at("/0/meanMs").asDouble() - without.at("/0/meanMs").asDouble())
        .isBetween(10.0, 25.0);
  }

  @Test
  void shouldWriteTheCommandTheFiguresAndPlots() throws Exception {
    assertThat(Files.readString(directory.resolve("command.txt")))
        .startsWith("vantage evaluate --topology internet2 --replicas 3")
        .contains("--strategy vantage");
    assertThat(Files.readAllLines(directory.resolve("results.csv")))
        .hasSize(5)
        .first()
        .asString()
        .startsWith("topology,scenario,replicas,");
    assertThat(new ObjectMapper().readTree(directory.resolve("results.json").toFile())).hasSize(4);
    try (var files = Files.list(directory)) {
      List<Path> plots = files.filter(file -> file.toString().endsWith(".svg")).toList();
      assertThat(plots)
          .extracting(plot -> plot.getFileName().toString().replaceAll("-.*", ""))
          .containsExactlyInAnyOrder("gains", "ecdf", "timeline");
      for (Path plot : plots) {
        parse(plot);
      }
    }
  }

  @Test
  void shouldWriteAPageThatNeedsNothingElse() throws Exception {
    Path page = directory.resolve("report.html");

    parse(page);
    assertThat(Files.readString(page).replace("xmlns=\"http://www.w3.org/2000/svg\"", ""))
        .contains("vantage evaluate --topology", "<svg", "vantage", "the gain as a share of")
        .doesNotContain("http://", "https://", "<script", "<img", "NaN", "Infinity");
  }

  @Test
  void shouldRefuseAFileAsDirectoryBeforeItRuns(@TempDir Path folder) throws IOException {
    Path file = Files.createFile(folder.resolve("file"));
    StringWriter err = new StringWriter();

    assertThat(execute(List.of("--out", file + "/results"), new StringWriter(), err)).isEqualTo(2);

    String message = "--out '%1$s/results': %1$s is not a writable directory".formatted(file);
    assertThat(err.toString()).contains(message);
  }

  @Test
  void shouldDeleteTheChartsOfEarlierResults(@TempDir Path folder) throws IOException {
    for (String name : List.of("gains-mars.svg", "report.html", "mine.svg")) {
      Files.createFile(folder.resolve(name));
    }

    EvaluationFiles.write(folder, "vantage", List.of(new Injection(0, Kind.DELAY_MS, 0, 1)));

    assertThat(folder.toFile().list())
        .containsExactlyInAnyOrder("mine.svg", "command.txt", "results.json", "results.csv");
  }

  /** A hundredth of a core is too little for 1,000 requests a second. */
  @Test
  void shouldNameTheRunThatFailed(@TempDir Path folder) throws IOException {
    Path trace = folder.resolve("trace.csv");
    String limits = "0,limit_percent,r1,1\n0,limit_percent,r2,1\n";
    Files.writeString(trace, "time_s,kind,replica,value\n" + limits);
    StringWriter err = new StringWriter();
    String words = "--replicas 2 --seeds 1 --spacing 2 --strategy native --trace " + trace;

    assertThat(execute(List.of(words.split(" ")), new StringWriter(), err)).isEqualTo(1);

    assertThat(err.toString())
        .containsPattern(
            "a run failed: internet2, trace, 2 replicas, .*, seed 1, r[12]: .*after 120 s");
  }

  private static void parse(Path file) throws Exception {
    DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(file.toFile());
  }
}
