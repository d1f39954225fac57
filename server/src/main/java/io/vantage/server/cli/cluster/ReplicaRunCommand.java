package io.vantage.server.cli.cluster;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.vantage.server.ReplicaServer;
import io.vantage.server.cli.base.ExitCode;
import io.vantage.server.cli.base.LocalCommand;
import io.vantage.server.config.LoggingSetup;
import io.vantage.server.config.ReplicaSettings;
import io.vantage.server.config.SettingsReader;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs one replica of a cluster in this process. */
@Command(
    name = "run",
    description = "Runs one replica in the foreground until SIGTERM or Ctrl-C.",
    footer = "  vantage replica run --config /etc/vantage/vantage.conf")
final class ReplicaRunCommand extends LocalCommand {
  @Option(
      names = "--config",
      required = true,
      paramLabel = "FILE",
      description = "Configuration file (HOCON), like docs/deploy/vantage.conf.")
  private Path config;

  @Option(
      names = "--check",
      description = "Only checks the configuration file and the certificates.")
  private boolean checkOnly;

  @Option(
      names = "--until-end-of",
      paramLabel = "PID",
      description = "Also stops the replica when the process with this ID ends.")
  private Optional<Long> owner = Optional.empty();

  @Override
  public Integer call() throws InterruptedException {
    ReplicaSettings settings = SettingsReader.read(config);
    if (checkOnly) {
      ReplicaServer.check(settings);
      boolean lacksCertificates = settings.credentials().isEmpty() && !settings.isOnOneMachine();
      String remark =
          lacksCertificates
              ? ", but its certificates from 'vantage cluster init' are not beside it yet"
              : "";
      out().println(config + ": no problem found" + remark);
      return ExitCode.OK;
    }
    LoggingSetup.apply(settings.replica(), settings.logging(), false);
    RunningReplica.requireNoTakeover(settings);
    owner.ifPresent(ReplicaRunCommand::exitWith);
    ReplicaServer.run(settings, server -> {});
    return ExitCode.OK;
  }

  private static void exitWith(long pid) {
    ProcessHandle.of(pid)
        .map(ProcessHandle::onExit)
        .orElseGet(() -> completedFuture(null))
        .thenRunAsync(() -> System.exit(ExitCode.OK));
  }
}
