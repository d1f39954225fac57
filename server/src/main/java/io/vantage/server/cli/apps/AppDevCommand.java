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

/** Keeps the cluster running the app as its sources are now. */
@Command(
    name = "dev",
    description = {
      "Rebuilds and installs an app whenever its sources change.",
      "It follows the app's log, and shows compiler errors and stack traces. The last version that started keeps running."
          + " It builds with Maven, without tests. Ctrl-C ends it and leaves the app installed."
    },
    footer = "  vantage app dev my-app")
final class AppDevCommand extends LocalCommand {
  private static final Duration RETRY = Duration.ofSeconds(2);

  @Mixin private AppChange change;

  @Parameters(
      arity = "0..1",
      paramLabel = "DIR",
      description = "The project, as made by 'vantage app new' (default: the current directory).")
  private Path directory = Path.of(".");

  /** The jar that is built, but has not reached a replica yet. */
  private Optional<Path> pending = Optional.empty();

  private Optional<AppLogPrinter> log = Optional.empty();
  private String complaint = "";

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (!Files.exists(directory.resolve("pom.xml"))) {
      throw CliException.usage(
          "%s has no pom.xml; 'vantage app new NAME' creates a project",
          directory.toAbsolutePath().normalize());
    }
    MavenProject project = new MavenProject(directory);
    Optional<List<String>> built = Optional.empty();
    List<String> seen = project.fingerprint();
    while (true) {
      List<String> now = project.fingerprint();
      if (now.equals(seen) && !built.equals(Optional.of(now))) { // the editor has saved all
        built = Optional.of(now);
        build(project);
      }
      seen = now;
      Thread.sleep((talkToCluster() ? AppLogPrinter.POLL_INTERVAL : RETRY).toMillis());
    }
  }

  private void build(MavenProject project) throws IOException, InterruptedException {
    err().println("building ...");
    pending = Optional.empty();
    try {
      pending = Optional.of(project.build(err()::println));
    } catch (CliException e) {
      watchOn(e.getMessage());
    }
  }

  /** Follows the log and installs what is built. Returns false if that must be tried again. */
  private boolean talkToCluster() {
    try {
      printLog(); // first, because a start clears it
      pending.ifPresent(this::install);
      pending = Optional.empty();
      complaint = "";
      return true;
    } catch (ApiException e) {
      if (!complaint.equals(e.getMessage())) {
        complaint = e.getMessage();
        err().println(complaint + "; trying again");
      }
      return false;
    }
  }

  private void printLog() {
    try {
      log.ifPresent(AppLogPrinter::printNew);
    } catch (ApiException e) {
      if (e.status() != ApiException.NOT_FOUND) { // else it was removed, or this is a new cluster
        throw e;
      }
    }
  }

  private void install(Path jar) {
    String outcome;
    try {
      InstallResponse sent = change.upload(jar);
      String app = sent.name();
      if (log.filter(each -> each.app().equals(app)).isEmpty()) {
        log = Optional.of(new AppLogPrinter(change, app));
      }
      outcome = change.awaitInstalled(sent).text();
    } catch (ApiException | CliException e) {
      CliException error = CliException.from(e).orElseThrow();
      if (error.exitCode() == ExitCode.UNREACHABLE) {
        throw e;
      }
      outcome = error.messageFor(spec);
    }
    printLog();
    watchOn(outcome);
  }

  private void watchOn(String outcome) {
    err().println(outcome);
    err().println("watching for changes; Ctrl-C ends");
  }
}
