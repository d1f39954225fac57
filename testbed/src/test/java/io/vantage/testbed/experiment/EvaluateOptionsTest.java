package io.vantage.testbed.experiment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class EvaluateOptionsTest {
  private static final String GRAPH =
      """
      <graphml xmlns="http://graphml.graphdrawing.org/xmlns"><graph edgedefault="undirected">
      <node id="a"/><node id="b"/><node id="c"/><edge source="a" target="b"/>%s
      </graph></graphml>
      """;

  @TempDir private Path directory;

  private final List<String> warnings = new ArrayList<>();

  private List<Cell> cells(String... arguments) {
    return CommandLine.populateCommand(new EvaluateOptions(), arguments).cells(Set.of(), warnings);
  }

  @Test
  void shouldPlanThePapersCellsUnlessToldOtherwise() {
    List<Cell> cells = cells();

    assertThat(cells)
        .extracting(Cell::title)
        .hasSize(9)
        .contains("internet2, limit, 7 replicas, single, from replicas");
    assertThat(cells.get(0).seeds()).hasSize(8);
    assertThat(cells.get(0).strategies())
        .contains("rtt-only", "seer-en", "vantage")
        .doesNotContain("native");
  }

  @Test
  void shouldTakeTheNumberOfReplicasFromTheirSites() {
    List<Cell> cells = cells("--at", "Chicago,Denver,Dallas", "--scenario", "mixed");

    assertThat(cells).singleElement().extracting(Cell::replicas).isEqualTo(3);
  }

  @Test
  void shouldReplayATraceForEverySeed() throws IOException {
    Path trace = directory.resolve("t.csv");
    Files.writeString(trace, "time_s,kind,replica,value\n2,delay_ms,r2,20\n");

    Cell cell = cells("--trace", trace.toString(), "--replicas", "3").get(0);

    assertThat(cell.scenario()).isEqualTo("trace");
    assertThat(cell.experiment(1).trace()).isEqualTo(cell.experiment(2).trace());
    assertThat(cell.experiment(1).requests()).isNotEqualTo(cell.experiment(2).requests());
  }

  @Test
  void shouldReadTracesOfOtherPrograms() throws IOException {
    String text = "time_s,kind,replica,value\r\n2,delay_ms,r2,20\r\n";
    Path excel = directory.resolve("excel.csv");
    Files.writeString(excel, "\uFEFF" + text);
    Path latin = directory.resolve("latin.csv");
    Files.writeString(latin, "# Zürich\n" + text, StandardCharsets.ISO_8859_1);

    for (Path trace : List.of(excel, latin)) {
      assertThat(cells("--trace", trace.toString()).get(0).experiment(1).trace().injections())
          .containsExactly(new Injection(2, Injection.Kind.DELAY_MS, 1, 20));
    }
  }

  @Test
  void shouldTakeEveryGraphOfADirectoryAndSayWhichOnesItLeavesOut() throws IOException {
    String whole = GRAPH.formatted("<edge source=\"b\" target=\"c\"/>");
    Files.writeString(directory.resolve("good.graphml"), whole);
    Files.writeString(directory.resolve("torn.graphml"), GRAPH.formatted(""));
    Files.writeString(directory.resolve("notes.txt"), "nothing");

    List<Cell> cells =
        cells("--topology", directory.toString(), "--replicas", "3", "--scenario", "delay");

    assertThat(cells).extracting(Cell::topology).containsExactly("good.graphml");
    assertThat(warnings)
        .anyMatch(warning -> warning.contains("torn.graphml") && warning.contains("not connected"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "--topology=mars; topology 'mars': must be",
        "--strategy=best; --strategy 'best': must be one of all, native",
        "--scenario=rain; --scenario 'rain': must be one of delay, cpu, limit, mixed, quiet, busy",
        "--partitions=two; --partitions 'two': must be one of single, regional",
        "--replicas=1; number of replicas must be from 2 to 25, not 1",
        "--at=Chicago; number of replicas must be from 2 to 25, not 1",
        "--spacing=1e9; --spacing must be at most the --interval",
        "--seeds=0; --seeds must be from 1 to 1000, not 0",
        "--seeds=2000000000; --seeds must be from 1 to 1000, not 2000000000",
        "--seed=9223372036854775807 --seeds=2; --seed must be at most 9223372036854775805",
        "--interval=0; --interval must be more than 0",
        "--spacing=-1; --spacing must not be negative",
        "--injections=0; --injections must be at least 1",
        "--interval=0.001; --spacing must be at most the --interval of 0.001 s, not 50.0 ms",
        "--injections=1000; at most an hour",
        "--at=Chicago,Atlantis; no site of that name",
        "--trace=missing.csv; trace file 'missing.csv' cannot be read",
        "--trace=missing.csv --scenario=delay; cannot be combined",
        "--at=Chicago,Denver --replicas=3; --at names 2 sites for 3 replicas",
      })
  void shouldNameTheOptionAndTheRuleOfAFault(String arguments, String message) {
    assertThatThrownBy(() -> cells(arguments.split(" ")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(message);
  }

  @Test
  void shouldBeRunnableWithTheStrategiesThatAreAlwaysThere() {
    assertThat(cells("--strategy", "native,oracle").get(0).strategies()).isEmpty();
  }
}
