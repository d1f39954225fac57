package io.vantage.server.cli.strategy;

import com.google.common.base.Stopwatch;
import io.vantage.seer.elector.RemoteStrategy;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.cluster.ReplicaApi;
import io.vantage.server.api.cluster.SeerApi;
import io.vantage.server.api.cluster.SeerApi.PartitionInRound;
import io.vantage.server.api.cluster.SeerApi.RoundResponse;
import io.vantage.server.cli.base.ApiOptions;
import io.vantage.server.cli.base.Columns;
import io.vantage.server.cli.base.ExitCode;
import io.vantage.server.cli.base.LocalCommand;
import io.vantage.server.client.ApiClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Implements {@code vantage seer run}. */
@Command(
    name = "run",
    description = {
      "Lets a strategy in Python place the leaders, until Ctrl-C.",
      "The file needs a function decide(cluster). It runs on this machine, and the cluster shows it as the strategy 'remote'. When it ends or fails, the leaders stay where they are, until you select another strategy."
    },
    footer = "  vantage seer run mine.py")
public final class SeerRunCommand extends LocalCommand {
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

  /** The command gives up if the cluster has not answered for this long. */
  private static final Duration OUTAGE_TIMEOUT = Duration.ofMinutes(1);

  private static final int CONFLICT = 409;

  @Mixin private ApiOptions api;

  @Parameters(paramLabel = "FILE", description = "The strategy.")
  private Path file;

  private Optional<RoundResponse> previous = Optional.empty();

  @Override
  public Integer call() throws InterruptedException {
    try (PythonStrategy strategy = new PythonStrategy(file, 1)) {
      StrategyClient client =
          new StrategyClient(
              replicas(),
              round -> {
                printChanges(round);
                return strategy.decide(round);
              });
      if (api.of(SeerApi.class).getSeer().strategy().equals(RemoteStrategy.NAME)) {
        api.warn(
            List.of(
                "if an earlier 'vantage seer run' is still running, stop it. Otherwise, both move the leaders"));
      }
      api.of(SeerApi.class).chooseStrategy(new SeerApi.StrategyRequest(RemoteStrategy.NAME));
      api.note(
          "ready: "
              + file
              + " places the leaders. To return to the default afterwards: vantage seer strategy vantage");
      serve(client);
      api.note("Another strategy has been selected, so " + file + " ends.");
      return ExitCode.OK;
    } catch (StrategyFailedException e) {
      err().println(e.getMessage());
      return ExitCode.FAILED;
    }
  }

  private List<ApiClient> replicas() {
    Stream<ApiClient> others =
        api.of(ReplicaApi.class).listMembers().stream()
            .flatMap(member -> member.url().stream())
            .map(url -> new ApiClient(List.of(url), REQUEST_TIMEOUT));
    return Stream.concat(Stream.of(api.client()), others).toList();
  }

  /** Returns when another strategy has been selected. */
  private void serve(StrategyClient client) throws InterruptedException {
    Stopwatch outage = Stopwatch.createStarted();
    while (true) {
      try {
        client.poll();
        outage.reset().start();
      } catch (ApiException e) {
        // Before the first round, a replica may not have learned of the selection yet.
        if (e.status() == CONFLICT && previous.isPresent()) {
          return;
        }
        if (outage.elapsed().compareTo(OUTAGE_TIMEOUT) > 0) {
          throw e;
        }
      }
      Thread.sleep(StrategyClient.INTERVAL.toMillis());
    }
  }

  private void printChanges(RoundResponse round) {
    List<PartitionInRound> before = previous.map(RoundResponse::partitions).orElse(List.of());
    for (PartitionInRound each : round.partitions()) {
      if (each.leader().isPresent()
          && before.stream().map(SeerRunCommand::describe).noneMatch(describe(each)::equals)) {
        api.print(each, describe(each));
      }
    }
    previous = Optional.of(round);
  }

  private static String describe(PartitionInRound partition) {
    return "%s: leader %s, %d switches"
        .formatted(partition.id(), Columns.text(partition.leader()), partition.switches().size());
  }
}
