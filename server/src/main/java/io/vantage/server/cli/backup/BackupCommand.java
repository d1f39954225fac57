package io.vantage.server.cli.backup;

import io.vantage.server.api.cluster.BackupApi;
import io.vantage.server.backup.BackupFile;
import io.vantage.server.cli.base.ApiOptions;
import java.nio.file.Path;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Downloads a backup, and checks it before it replaces the file. */
@Command(
    name = "backup",
    description = {
      "Saves the cluster's state to a file, while the cluster runs.",
      "The file has the rules, the intents, the apps with their jars, settings and state, and the configuration."
          + " It includes every change that was acknowledged before the command started."
          + " The file gets its name only after it has been written completely and checked."
    },
    footer = "  vantage backup monday.backup")
public final class BackupCommand implements Runnable {
  /** Added to the timeout of all requests that carry the whole state. */
  static final int EXTRA_SECONDS = 600;

  static final String STALE =
      "Uses the replica's own copy of the state, which may lack the latest changes."
          + " This works even if no majority of the replicas is running.";

  private record Summary(
      String file,
      Instant created,
      int bytes,
      int switches,
      int values,
      int flows,
      int groups,
      int meters,
      int entries,
      int jars) {}

  @Mixin private ApiOptions api;

  @Parameters(paramLabel = "FILE", description = "File to create or replace.")
  private Path file;

  @Option(names = "--stale", description = STALE)
  private boolean stale;

  @Override
  public void run() {
    byte[] bytes = api.of(BackupApi.class, EXTRA_SECONDS).getBackup(stale).bytes();
    BackupFile backup =
        SafeFile.save(
            file, SafeFile.requireAtMost(bytes, BackupApi.MAX_BACKUP_BYTES), BackupFile::of);
    var state = backup.state();
    Summary saved =
        new Summary(
            file.toString(),
            backup.created(),
            bytes.length,
            state.switches().size(),
            state.configuration().size(),
            state.flows().size(),
            state.groups().size(),
            state.meters().size(),
            state.entries().size(),
            backup.jars().size());
    api.print(
        saved,
        ("saved and checked %s (%d bytes): %d switches, %d flow rules, %d groups, %d meters, %d configuration values,"
                + " %d entries of apps, %d jars")
            .formatted(
                file,
                saved.bytes,
                saved.switches,
                saved.flows,
                saved.groups,
                saved.meters,
                saved.values,
                saved.entries,
                saved.jars));
  }
}
