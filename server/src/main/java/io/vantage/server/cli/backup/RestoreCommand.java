package io.vantage.server.cli.backup;

import io.vantage.server.api.cluster.BackupApi;
import io.vantage.server.cli.base.LocalCommand;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Restores a backup into the same cluster or a new one. */
@Command(
    name = "restore",
    description = {
      "Restores the cluster from a backup.",
      "It removes everything that was added since the backup. " + Upload.REPEATABLE
    },
    footer = "  vantage restore monday.backup --dry-run")
public final class RestoreCommand extends LocalCommand {
  @Mixin private Upload upload;

  @Parameters(paramLabel = "FILE", description = "File that 'vantage backup' has written.")
  private Path file;

  @Override
  public Integer call() {
    return upload.send(file, BackupApi.MAX_BACKUP_BYTES, upload.backups()::restoreBackup);
  }
}
