package io.vantage.testbed.experiment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.vantage.kit.AppJars;
import io.vantage.server.cli.Main;
import io.vantage.server.local.Scratch;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class ExperimentCommandTest {
  private static final String SHORT =
      "experiment --topology abilene --duration 10s --seeds 1 --rate 10 ";

  @TempDir private Path directory;
  @TempDir private Path inputs;
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private int execute(String words) {
    out.getBuffer().setLength(0);
    return Main.commandLine(words.split(" "))
        .setOut(new PrintWriter(out, true))
        .setErr(new PrintWriter(err, true))
        .execute(words.split(" "));
  }

  private JsonNode json(String words) throws IOException {
    assertThat(execute(words + " --json")).as(err.toString()).isZero();
    return new JsonMapper().readTree(out.toString());
  }

  private int compare(byte[] jar) throws IOException {
    Path file = Files.write(Files.createTempFile(inputs, "strategy", ".jar"), jar);
    return execute(SHORT + "--workload clients --json --out " + directory + " --strategy " + file);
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

  private void assertThatChartsAreXml(int count) throws Exception {
    File[] charts = directory.toFile().listFiles((folder, name) -> name.endsWith(".svg"));
    assertThat(charts).hasSize(count);
    for (File chart : charts) {
      DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(chart);
      assertThat(chart).content().doesNotContain("NaN", "Infinity");
    }
  }

  @Test
  @Tag("slow")
  void shouldWriteRawDelaysThatGiveTheSummaryAndRepeatThemForTheSameSeed() throws Exception {
    JsonNode rows = json(SHORT + "--strategy vantage --out " + directory);
    Path delays = directory.resolve("requests.csv");
    List<String> first = Files.readAllLines(delays);
    Scratch.delete(directory.resolve("runs"));
    assertThat(execute(SHORT + "--strategy vantage --out " + directory)).isZero();

    assertThat(rows)
        .extracting(row -> row.get("strategy").asString())
        .containsExactly("native", "nearest", "vantage", "best-fixed", "oracle");
    double mean =
        first.stream()
            .map(line -> line.split(","))
            .filter(cells -> cells[4].equals("vantage"))
            .mapToDouble(cells -> Double.parseDouble(cells[8]))
            .average()
            .orElseThrow();
    assertThat(mean).isCloseTo(rows.get(2).get("meanMs").asDouble(), within(0.001));
    assertThat(Files.readAllLines(delays)).isEqualTo(first);
    assertThat(out.toString().lines()).isNotEmpty().allMatch(line -> line.length() <= 80);
    assertThat(directory.resolve("command.txt")).content().startsWith("vantage " + SHORT);
    assertThatChartsAreXml(2);
    assertThat(directory.resolve("measurements.csv"))
        .content()
        .contains("abilene,3,delay,1,vantage,0.9,r2,switch_rtt_ms,s11,");
    assertThat(directory.resolve("predictions.csv")).content().contains(",vantage,0.9,p1,r3,");
    assertThat(directory.resolve("moves.csv"))
        .content()
        .containsPattern("leader,p.,r.,(r.),[\\d.]+,\\1 saves");
  }

  @Test
  @Tag("slow")
  void shouldCompareAStrategyFromAJar() throws IOException {
    assertThat(compare(movingTo("r3"))).as(err.toString()).isZero();

    assertThat(new JsonMapper().readTree(out.toString()).at("/1/strategy").asString())
        .isEqualTo("mine");
    assertThat(directory.resolve("timeline-abilene-3-replicas-delay-mine.svg"))
        .content()
        .contains(">r3</text>")
        .doesNotContain(">r2</text>");
  }

  @Test
  @Tag("slow")
  void shouldNotRateAJarThatFailsOrLeaveOlderResults() throws IOException {
    Files.createFile(directory.resolve("command.txt"));
    Path older = Files.createFile(directory.resolve("results.json"));

    assertThat(compare(movingTo("r9"))).isEqualTo(1);
    assertThat(compare(AppJars.app("mine", "1", ""))).isEqualTo(2);

    assertThat(err.toString())
        .contains("seed 1, strategy mine", "r9 is not one of the replicas", "does not implement");
    assertThat(older).doesNotExist();
  }

  @Test
  void shouldRefuseAFolderThatItCannotUseBeforeItRuns() throws IOException {
    Path mine = Files.writeString(directory.resolve("results.csv"), "mine");
    assertThat(execute("experiment --out " + directory)).isEqualTo(2);
    assertThat(mine).hasContent("mine");

    assertThat(execute("experiment --out /dev/null")).isEqualTo(2);
    assertThat(err.toString()).contains("is not a writable directory");
  }

  @Test
  @Tag("slow")
  void shouldDrawEveryFigureOfThePaper() throws Exception {
    assertThat(execute("experiment paper --replicas 3 --injections 2 --seeds 1 --out " + directory))
        .as(err.toString())
        .isZero();

    assertThat(out.toString()).containsPattern("cpu \\| 3 .* % \\(paper: 6 %\\)");
    assertThatChartsAreXml(5 + 3 * 5);
  }

  /**
   * An independent search over all 5,984 placements has found 16.9 ms, and 26.5 ms for the
   * k-median. The CPU time adds 2 ms.
   */
  @Test
  void shouldRankAndDrawTheSitesOfInternet2() throws Exception {
    JsonNode rows = json("placement --cost 0.3ms --top 1 --out " + directory.resolve("map.svg"));

    assertThat(rows.get(0).get("predictedMs").asDouble()).isCloseTo(16.9 + 2, within(0.05));
    assertThat(rows.get(1).get("predictedMs").asDouble()).isCloseTo(26.5 + 2, within(0.05));
    assertThatChartsAreXml(1);
  }

  private String tiny(String folder) {
    return "experiment --topology ring,3,delay=2ms --duration 2s --rate 10 --baselines nearest --out "
        + directory.resolve(folder)
        + " ";
  }

  private String python(String code) throws IOException {
    return "--strategy " + Files.writeString(inputs.resolve("mine.py"), code);
  }

  private File[] runsIn(String folder) {
    return directory.resolve(folder + "/runs").toFile().listFiles();
  }

  @Test
  @Tag("python")
  void shouldGiveTheSameFiguresWhenContinuedOrMerged() throws IOException {
    String strategy =
        python(
            "import random\ndef decide(c): c.move_leader('p1', random.choice(list(c.replicas)))");
    JsonNode whole = json(tiny("whole") + strategy + " --seeds 2");
    json(tiny("a") + strategy + " --seeds 1");
    json(tiny("b") + strategy + " --seeds 1 --seed 2");
    String merge =
        tiny("merged")
            + strategy
            + " --seeds 2 --merge "
            + directory.resolve("a")
            + " "
            + directory.resolve("b");

    assertThat(json(merge)).isEqualTo(whole);
    assertThat(execute(merge + " --cost 1ms")).as("other settings").isEqualTo(1);
    assertThat(execute(merge + " --live")).isEqualTo(1);

    Path halfWritten = runsIn("a")[0].toPath();
    Files.write(halfWritten, Arrays.copyOf(Files.readAllBytes(halfWritten), 100));
    assertThat(json(tiny("a") + strategy + " --seeds 2")).isEqualTo(whole);
    assertThat(err.toString()).contains("already finished: 1");
    assertThat(directory.resolve("a/moves.csv"))
        .hasSameTextualContentAs(directory.resolve("whole/moves.csv"));
  }

  @Test
  @Tag("python")
  void shouldRepeatOnlyTheRunsOfAStrategyWhoseHelperHasChanged() throws IOException {
    String words =
        tiny("a")
            + "--seeds 1 "
            + python("import helper\ndef decide(c): c.move_switch(1, helper.TO)");
    for (String partition : List.of("p2", "p3")) {
      Files.writeString(inputs.resolve("helper.py"), "print('loading')\nTO = '" + partition + "'");
      json(words);
      assertThat(directory.resolve("a/moves.csv")).content().contains(",switch,s1,p1," + partition);
    }
    assertThat(runsIn("a")).hasSize(3);
  }

  @Test
  @Tag("python")
  void shouldEndWithTheTracebackOfAPythonStrategy() throws IOException {
    assertThat(execute(tiny("a") + python("def decide(c):\n  c.move_leader('p1', 'r9')")))
        .isEqualTo(1);
    assertThat(err.toString())
        .containsOnlyOnce("mine.py\", line 2, in decide")
        .contains("there is no replica 'r9'");
    assertThat(execute(tiny("a") + python("def decide(:"))).isEqualTo(1);
    assertThat(err.toString()).contains("SyntaxError");
  }

  @Test
  @Tag("slow")
  void shouldLetAJarMoveASwitch() throws IOException {
    byte[] jar =
        AppJars.strategy(
            "mine",
            """
            return java.util.List.of(); }
            public java.util.Optional<Reassignment> reassign(
                Situation now, java.util.function.Predicate<io.vantage.model.DatapathId> mayMove) {
              return java.util.Optional.of(
                  new Reassignment(new io.vantage.model.DatapathId(1), now.partitions().lastKey(), "always"));
            """);

    json(tiny("a") + "--seeds 1 --strategy " + Files.write(inputs.resolve("mine.jar"), jar));

    assertThat(directory.resolve("a/moves.csv")).content().contains(",switch,s1,p1,p3");
  }

  @Test
  @Tag("slow")
  void shouldReportTheRepairsOfEachUsableNetworkInAFolder() throws Exception {
    String pair =
        "graph [ node [ id 1 ] node [ id 2 ] node [ id 3 ] edge [ source 1 target 2 delay 4 ] ";
    Files.writeString(inputs.resolve("small.gml"), pair + "]");
    Files.writeString(
        inputs.resolve("split.gml"), pair + "node [ id 4 ] edge [ source 2 target 3 delay 6 ] ]");

    JsonNode row = json(tiny("") + "--seeds 1 --strategy vantage --topology " + inputs).get(3);

    assertThat(row.get("diameterMs").asDouble()).isEqualTo(10.1);
    assertThat(row.at("/repairs/0").asString()).contains("kept the largest");
    assertThat(err.toString()).containsPattern("skipped .*small.gml");
    assertThatChartsAreXml(5);
  }
}
