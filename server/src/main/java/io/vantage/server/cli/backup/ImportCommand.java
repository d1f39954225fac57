package io.vantage.server.cli.backup;

import io.vantage.server.api.cluster.BackupApi;
import io.vantage.server.cli.base.InputFiles;
import io.vantage.server.cli.base.LocalCommand;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Applies an export, which the user may have edited. */
@Command(
    name = "import",
    description = {
      "Applies a file that 'vantage export' has written.",
      "Each section of the file replaces that part of the cluster's state, except"
          + " that apps, entries of maps and rules with a timeout are never removed. "
          + Upload.REPEATABLE
    },
    footer = "  vantage import network.yaml --dry-run")
public final class ImportCommand extends LocalCommand {
  @Mixin private Upload upload;

  @Parameters(paramLabel = "FILE", description = "YAML or JSON.")
  private Path file;

  @Override
  public Integer call() {
    return upload.send(
        file, InputFiles.read(file, BackupApi.MAX_EXPORT_BYTES), upload.backups()::importState);
  }
}
