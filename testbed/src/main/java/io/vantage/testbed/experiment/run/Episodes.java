package io.vantage.testbed.experiment.run;

import com.google.common.collect.Iterators;
import io.vantage.server.api.Json;
import io.vantage.server.api.cluster.SeerApi.MovesRequest;
import io.vantage.server.api.cluster.SeerApi.RoundResponse;
import io.vantage.testbed.experiment.plan.Experiment;
import io.vantage.testbed.experiment.plan.Schedule;
import io.vantage.testbed.simulated.TaskCosts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;

/**
 * Lets another program play simulated runs of an experiment, one round at a time. The Gymnasium
 * environment uses it. Each message is one line of JSON:
 *
 * <ul>
 *   <li>The program sends {@code {"seed": 1}} to start a run, even in the middle of another one.
 *   <li>It gets {@code {"round": ..., "waitedSeconds": ...}}, and answers with its moves.
 *   <li>At the end of the run, it gets {@code {"meanMs": ..., "waitedSeconds": ...}} instead.
 * </ul>
 */
public final class Episodes {
  private final Experiment experiment;
  private final Iterator<String> in;
  private final Consumer<Map<String, ?>> out;
  private JsonNode message;

  public Episodes(Experiment experiment, Iterator<String> in, Consumer<Map<String, ?>> out) {
    this.experiment = experiment;
    this.in = in;
    this.out = out;
  }

  /** Sends the numbers of replicas and partitions, and then plays runs until the input ends. */
  public void serve(Path scratch) throws Exception {
    exchange(Map.of("replicas", experiment.replicas(), "partitions", experiment.partitions()));
    while (message.has("seed")) {
      Schedule schedule = Schedule.of(experiment, message.get("seed").asLong());
      try {
        Run run =
            SimulatedTestbed.simulate(
                schedule,
                scratch,
                TaskCosts::nanos,
                testbed -> {
                  RunDriver driver = new RunDriver(schedule, testbed);
                  return driver.run(
                      experiment.firstLeaders(schedule.seed()), round -> decide(round, driver));
                });
        exchange(
            Map.of(
                "meanMs",
                run.meanMillis(schedule),
                "waitedSeconds",
                Arrays.stream(run.delaysMillis()).sum() / 1e3));
      } catch (CancellationException e) {
        // The program has asked for a new run, or has ended.
      }
    }
  }

  private MovesRequest decide(RoundResponse round, RunDriver driver) {
    exchange(Map.of("round", round, "waitedSeconds", driver.waitedSeconds()));
    if (!message.has("leaders")) {
      throw new CancellationException();
    }
    return Json.MAPPER.convertValue(message, MovesRequest.class);
  }

  private void exchange(Map<String, ?> sent) {
    out.accept(sent);
    message =
        Json.read(Iterators.getNext(in, "{}").getBytes(StandardCharsets.UTF_8), JsonNode.class);
  }
}
