package io.vantage.server.cli.backup;

import io.vantage.server.api.cluster.BackupApi;
import io.vantage.server.backup.BackupFile;
import io.vantage.server.cli.base.CliException;
import io.vantage.server.cli.base.InputFiles;
import io.vantage.server.cli.base.LocalCommand;
import java.nio.file.Path;
import java.util.Optional;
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

  /** The contents of the file, if it has been read already. A pipe can be read only once. */
  private Optional<byte[]> contents = Optional.empty();

  /**
   * Reads and checks a backup now, and returns the command that restores it later.
   *
   * @throws CliException if the file is not an intact backup
   */
  public static RestoreCommand ofChecked(Path file) {
    byte[] bytes = InputFiles.read(file, BackupApi.MAX_BACKUP_BYTES);
    try {
      var _ = BackupFile.of(bytes);
    } catch (IllegalArgumentException e) {
      throw CliException.usage("%s %s. Nothing was changed", file, e.getMessage());
    }
    RestoreCommand command = new RestoreCommand();
    command.contents = Optional.of(bytes);
    return command;
  }

  @Override
  public Integer call() {
    return upload.send(
        file,
        contents.orElseGet(() -> InputFiles.read(file, BackupApi.MAX_BACKUP_BYTES)),
        upload.backups()::restoreBackup);
  }
}
