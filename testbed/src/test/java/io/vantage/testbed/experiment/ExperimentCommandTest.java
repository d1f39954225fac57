package io.vantage.testbed.experiment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.vantage.kit.AppJars;
import io.vantage.server.cli.Main;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExperimentCommandTest {
  private static final String SHORT =
      "experiment --topology abilene --duration 10s --seeds 1 --rate 10 ";

  @TempDir private Path directory;
  @TempDir private Path inputs;
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private int execute(String words) {
    out.getBuffer().setLength(0);
    return Main.commandLine()
        .setOut(new PrintWriter(out, true))
        .setErr(new PrintWriter(err, true))
        .execute(words.split(" "));
  }

  private JsonNode json(String words) throws IOException {
    assertThat(execute(words + " --json")).as(err.toString()).isZero();
    return new ObjectMapper().readTree(out.toString());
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
  void shouldWriteRawDelaysThatGiveTheSummaryAndRepeatThemForTheSameSeed() throws Exception {
    JsonNode rows = json(SHORT + "--strategy vantage --out " + directory);
    Path delays = directory.resolve("delays-abilene-3-replicas-delay.csv");
    List<String> first = Files.readAllLines(delays);
    assertThat(execute(SHORT + "--strategy vantage --out " + directory)).isZero();

    assertThat(rows)
        .extracting(row -> row.get("strategy").asText())
        .containsExactly("native", "nearest", "vantage", "best-fixed", "oracle");
    double mean =
        first.stream()
            .map(line -> line.split(","))
            .filter(cells -> cells[1].equals("vantage"))
            .mapToDouble(cells -> Double.parseDouble(cells[4]))
            .average()
            .orElseThrow();
    assertThat(mean).isCloseTo(rows.get(2).get("meanMs").asDouble(), within(0.001));
    assertThat(Files.readAllLines(delays)).isEqualTo(first);
    assertThat(out.toString().lines()).isNotEmpty().allMatch(line -> line.length() <= 80);
    assertThat(directory.resolve("command.txt")).content().startsWith("vantage " + SHORT);
    assertThatChartsAreXml(2);
  }

  @Test
  void shouldCompareAStrategyFromAJar() throws IOException {
    assertThat(compare(movingTo("r3"))).as(err.toString()).isZero();

    assertThat(new ObjectMapper().readTree(out.toString()).at("/1/strategy").asText())
        .isEqualTo("mine");
    assertThat(directory.resolve("timeline-abilene-3-replicas-delay-mine.svg"))
        .content()
        .contains(">r3</text>")
        .doesNotContain(">r2</text>");
  }

  @Test
  void shouldNotRateAJarThatFailsOrLeaveOlderResults() throws IOException {
    Files.createFile(directory.resolve("command.txt"));
    Path older = Files.createFile(directory.resolve("results.json"));

    assertThat(compare(movingTo("r9"))).isEqualTo(1);
    assertThat(compare(AppJars.app("mine", "1", ""))).isEqualTo(2);

    assertThat(err.toString())
        .contains("seed 1, strategy mine", "r9 is not one of the replicas", "does not implement");
    assertThat(older).doesNotExist();
  }

  /**
   * Each message between replicas takes 5 ms longer on average, and a flow needs two to four in a
   * row.
   */
  @Test
  void shouldAddRecordedJitterToTheDelays() throws IOException {
    Files.writeString(inputs.resolve("pings"), "time=30.0 ms\ntime=50.0 ms\n");
    Path file = Files.writeString(inputs.resolve("my.conf"), "jitter = pings");
    String words = SHORT + "--replicas 2 --strategy native --out " + directory;

    assertThat(
            json(words + " " + file).at("/0/meanMs").asDouble()
                - json(words).at("/0/meanMs").asDouble())
        .isBetween(7.0, 20.0);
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
   * k-median.
   */
  @Test
  void shouldRankAndDrawTheSitesOfInternet2() throws Exception {
    JsonNode rows = json("placement --top 1 --out " + directory.resolve("map.svg"));

    assertThat(rows.get(0).get("predictedMs").asDouble()).isCloseTo(16.9, within(0.05));
    assertThat(rows.get(1).get("predictedMs").asDouble()).isCloseTo(26.5, within(0.05));
    assertThatChartsAreXml(1);
  }
}
