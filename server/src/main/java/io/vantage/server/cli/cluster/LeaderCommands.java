package io.vantage.server.cli.cluster;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.server.api.MoveOutcome;
import io.vantage.server.api.cluster.PartitionApi;
import io.vantage.server.api.cluster.PartitionApi.TransferRequest;
import io.vantage.server.api.cluster.PartitionApi.TransferResponse;
import io.vantage.server.cli.base.ApiOptions;
import io.vantage.server.cli.base.Columns;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands for leaders. */
@Command(name = "leader", description = "Transfers the leadership of a partition.")
public final class LeaderCommands {
  @Command(
      description = {
        "Transfers the leadership of a partition to a replica.",
        "Changes wait until the transfer is over, so none is lost. If the replica cannot take over, the"
            + " current leader stays. SEER does not move the new leader for 10 minutes,"
            + " unless that replica is drained, fails or falls sick."
      },
      footer = "  vantage leader transfer p1 r2")
  static void transfer(
      @Mixin ApiOptions api,
      @Parameters(paramLabel = "PARTITION", description = PartitionCommands.PARTITION)
          PartitionId partition,
      @Parameters(paramLabel = "REPLICA", description = "Name of the new leader, for example r2.")
          ReplicaId to,
      @Option(
              names = "--timeout",
              paramLabel = "SECONDS",
              description =
                  "Aborts the transfer after this time (default: the setting 'transfer-timeout').")
          Optional<Short> seconds) {
    TransferResponse result =
        api.of(PartitionApi.class, seconds.orElse((short) 0))
            .transferLeadership(
                partition, new TransferRequest(to, seconds.map(limit -> limit * 1000)));
    String text =
        result.outcome() == MoveOutcome.MOVED
            ? "%s moved from %s to %s in term %d, changes waited for %s ms"
                .formatted(
                    partition,
                    result.from().orElseThrow(),
                    to,
                    result.term(),
                    Columns.decimal(result.pauseMs(), 1))
            : to + " already leads " + partition;
    if (result.relayedSwitches() > 0) {
      text +=
          "%n%s reaches %d of its switches only through other replicas, which is slower"
              .formatted(to, result.relayedSwitches());
    }
    if (result.pinnedSeconds() > 0) {
      text +=
          "%nSEER leaves it there for %d minutes, unless %s is drained or fails"
              .formatted(result.pinnedSeconds() / 60, to);
    }
    api.print(result, text);
  }
}
