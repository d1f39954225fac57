package io.vantage.testbed.experiment;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.server.api.Json;
import io.vantage.server.cli.base.ExitCode;
import io.vantage.server.cli.base.LocalCommand;
import io.vantage.server.local.Scratch;
import io.vantage.testbed.experiment.plan.Experiment;
import io.vantage.testbed.experiment.plan.ExperimentFile;
import io.vantage.testbed.experiment.run.Episodes;
import io.vantage.testbed.simulated.SimulatedCluster;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.core.JacksonException;

/**
 * Serves {@link Episodes} on standard input and output. A failure is the line {@code {"error":
 * ...}}.
 */
@Command(
    name = "episodes",
    hidden = true,
    description = "Plays simulated runs for the Gymnasium environment.",
    footer = "  vantage experiment episodes my.conf")
final class EpisodesCommand extends LocalCommand {
  @Parameters(paramLabel = "FILE", arity = "0..1", description = "The experiment.")
  private Optional<Path> file = Optional.empty();

  @Option(names = "--keys", paramLabel = "JSON", description = "Values that override the file.")
  private String keys = "{}";

  @Override
  public Integer call() throws Exception {
    SimulatedCluster.log(SimulatedCluster.LogLevel.OFF);
    try (Scratch scratch = SimulatedCluster.scratch(1)) {
      Map<String, Object> values = Json.MAPPER.readerForMapOf(Object.class).readValue(keys);
      values.putAll(Map.of("strategies", List.of(), "reference", "auto"));
      List<Experiment> experiments = ExperimentFile.read(file, values, err()::println);
      checkArgument(
          experiments.size() == 1,
          "an environment needs one topology, one number of replicas and one scenario");
      BufferedReader in =
          new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
      new Episodes(experiments.get(0), in.lines().iterator(), this::send).serve(scratch.path());
      return ExitCode.OK;
    } catch (IllegalArgumentException | IllegalStateException | JacksonException e) {
      send(Map.of("error", e.getMessage()));
      return ExitCode.FAILED;
    }
  }

  private void send(Map<String, ?> message) {
    out().println(new String(Json.write(message), StandardCharsets.UTF_8));
  }
}
