package io.vantage.server.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vantage.server.api.cluster.BackupApi;
import io.vantage.server.api.cluster.BackupApi.ExportFormat;
import io.vantage.server.api.schema.RawResponse;
import io.vantage.server.cli.base.ApiOptions;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes the desired state as text. */
@Command(
    name = "export",
    description = {
      "Writes the desired state as YAML or JSON.",
      "The order is stable, so you can edit the file and keep it in git. It has the configuration, apps with their"
          + " settings, intents, routes, the maps of apps, and the flow rules, groups and meters that no app has made."
    },
    footer = "  vantage export network.yaml")
public final class ExportCommand implements Runnable {
  @Mixin private ApiOptions api;

  @Parameters(
      paramLabel = "FILE",
      arity = "0..1",
      description =
          "File to create or replace (default: standard output). It is JSON if its name ends in .json.")
  private Optional<Path> file = Optional.empty();

  @Option(names = "--stale", description = BackupCommand.STALE)
  private boolean stale;

  @Override
  public void run() {
    boolean json = api.json || file.filter(path -> path.toString().endsWith(".json")).isPresent();
    RawResponse export =
        api.of(BackupApi.class, BackupCommand.EXTRA_SECONDS)
            .exportState(json ? ExportFormat.JSON : ExportFormat.YAML, stale);
    byte[] text = SafeFile.requireAtMost(export.bytes(), BackupApi.MAX_EXPORT_BYTES);
    if (file.isPresent()) {
      SafeFile.save(file.get(), text, written -> written);
    } else {
      api.verbatimOut().print(new String(text, UTF_8));
      api.verbatimOut().flush();
    }
  }
}
