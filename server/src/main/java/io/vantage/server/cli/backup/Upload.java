package io.vantage.server.cli.backup;

import static java.util.stream.Collectors.joining;

import com.google.common.collect.Lists;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.cluster.BackupApi;
import io.vantage.server.api.cluster.BackupApi.ApplyOptions;
import io.vantage.server.api.cluster.BackupApi.DifferenceResponse;
import io.vantage.server.api.cluster.BackupApi.ItemChange;
import io.vantage.server.cli.base.ApiOptions;
import io.vantage.server.cli.base.ExitCode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options and the output of a command that applies a file to the cluster. */
final class Upload extends ApiOptions {
  static final String REPEATABLE =
      "The command checks the whole file first, and changes only what differs. If it"
          + " is interrupted, run it again.";

  @Option(names = "--dry-run", description = "Lists the differences and changes nothing.")
  private boolean dryRun;

  @Option(
      names = "--limit",
      paramLabel = "N",
      defaultValue = "1000",
      description = "Maximum number of changes to list (default: ${DEFAULT-VALUE}).")
  private int limit;

  BackupApi backups() {
    return of(BackupApi.class, BackupCommand.EXTRA_SECONDS);
  }

  /** Sends a file, prints the changes or the errors in the file, and returns the exit code. */
  int send(
      Path file, byte[] contents, BiFunction<ApplyOptions, byte[], DifferenceResponse> operation) {
    try {
      DifferenceResponse difference = operation.apply(new ApplyOptions(dryRun, limit), contents);
      warn(difference.warnings());
      print(difference, describe(difference));
      if (!dryRun) {
        awaitConvergence();
      }
      return ExitCode.OK;
    } catch (ApiException e) {
      if (e.errors().isEmpty() || e.errors().get(0).field().equals("limit")) {
        throw e;
      }
      e.errors()
          .forEach(error ->
              note(
                  file
                      + (error.field().equals("body") ? " " : ", " + error.field() + ": ")
                      + error.rule()));
      note("nothing was changed");
      return ExitCode.USAGE;
    }
  }

  private static String describe(DifferenceResponse difference) {
    int total = difference.added() + difference.changed() + difference.removed();
    if (total == 0) {
      return "nothing differs";
    }
    List<String> lines = new ArrayList<>(Lists.transform(difference.changes(), Upload::describe));
    if (total > lines.size()) {
      lines.add("... and " + (total - lines.size()) + " more. --limit lists them");
    }
    String summary =
        difference.dryRun()
            ? "would add %d, change %d and remove %d. Nothing was changed"
            : "added %d, changed %d and removed %d";
    lines.add(summary.formatted(difference.added(), difference.changed(), difference.removed()));
    return String.join("\n", lines);
  }

  private static String describe(ItemChange change) {
    String sign =
        switch (change.edit()) {
          case ADD -> "+ ";
          case CHANGE -> "~ ";
          case REMOVE -> "- ";
        };
    return sign
        + change.item()
        + ": "
        + Stream.concat(change.before().stream(), change.after().stream()).collect(joining(" -> "));
  }
}
