package io.vantage.server.cli.apps;

import io.vantage.server.api.ApiException;
import io.vantage.server.api.AppApi.InstallResponse;
import io.vantage.server.cli.base.CliException;
import io.vantage.server.cli.base.ExitCode;
import io.vantage.server.cli.base.LocalCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Rebuilds an app and installs it in the cluster whenever its sources change. */
@Command(
    name = "dev",
    description = {
      "Rebuilds and installs an app whenever its sources change.",
      "The command builds with Maven, without tests. It prints the app's log,"
          + " compiler errors and stack traces. If a new version fails to build or start,"
          + " the previous one keeps running. Ctrl-C ends the command and leaves the app"
          + " installed."
    },
    footer = "  vantage app dev my-app")
final class AppDevCommand extends LocalCommand {
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);

  @Mixin private AppChange change;

  @Parameters(
      arity = "0..1",
      paramLabel = "DIR",
      description = "The project, as made by 'vantage app new' (default: the current directory).")
  private Path directory = Path.of(".");

  /** The jar that has been built, but not uploaded yet. */
  private Optional<Path> pending = Optional.empty();

  private Optional<AppLogPrinter> log = Optional.empty();
  private String lastError = "";

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (!Files.exists(directory.resolve("pom.xml"))) {
      throw CliException.usage(
          "%s has no pom.xml. 'vantage app new NAME' creates a project",
          directory.toAbsolutePath().normalize());
    }
    MavenProject project = new MavenProject(directory);
    Optional<List<String>> built = Optional.empty();
    List<String> previous = project.fingerprint();
    while (true) {
      List<String> current = project.fingerprint();
      // Build only when two polls see the same files, so that the editor has finished saving.
      if (current.equals(previous) && !built.equals(Optional.of(current))) {
        built = Optional.of(current);
        build(project);
      }
      previous = current;
      Thread.sleep((syncWithCluster() ? AppLogPrinter.POLL_INTERVAL : RETRY_INTERVAL).toMillis());
    }
  }

  private void build(MavenProject project) throws IOException, InterruptedException {
    err().println("building ...");
    pending = Optional.empty();
    try {
      pending = Optional.of(project.build(err()::println));
    } catch (CliException e) {
      printOutcome(e.getMessage());
    }
  }

  /**
   * Prints new log lines and installs the pending jar. Returns false if this failed and must be
   * retried.
   */
  private boolean syncWithCluster() {
    try {
      // Print the log first, because starting the new version clears it.
      printLog();
      pending.ifPresent(this::install);
      pending = Optional.empty();
      lastError = "";
      return true;
    } catch (ApiException e) {
      if (!lastError.equals(e.getMessage())) {
        lastError = e.getMessage();
        err().println(lastError + ", trying again");
      }
      return false;
    }
  }

  private void printLog() {
    try {
      log.ifPresent(AppLogPrinter::printNew);
    } catch (ApiException e) {
      // NOT_FOUND is expected if the app was removed, or if this is a new cluster.
      if (e.status() != ApiException.NOT_FOUND) {
        throw e;
      }
    }
  }

  private void install(Path jar) {
    String outcome;
    try {
      InstallResponse response = change.upload(jar);
      String app = response.name();
      if (log.filter(each -> each.app().equals(app)).isEmpty()) {
        log = Optional.of(new AppLogPrinter(change, app));
      }
      outcome = change.awaitInstalled(response).text();
    } catch (ApiException | CliException e) {
      CliException error = CliException.from(e).orElseThrow();
      if (error.exitCode() == ExitCode.UNREACHABLE) {
        throw e;
      }
      outcome = error.messageFor(spec);
    }
    printLog();
    printOutcome(outcome);
  }

  private void printOutcome(String outcome) {
    err().println(outcome);
    err().println("watching for changes. Ctrl-C ends");
  }
}
