package io.vantage.server.cli;

import com.fasterxml.jackson.databind.JsonNode;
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
      "Builds and installs an app whenever its sources change, and follows its log.",
      "Shows compiler errors and stack traces, and goes on watching; the last version that started"
          + " keeps running. Builds with Maven, without tests. Ctrl-C ends it and leaves the app"
          + " installed. With --json, prints one object per log message."
    })
final class AppDevCommand extends LocalCommand {
  private static final Duration RETRY = Duration.ofSeconds(2);

  @Mixin private AppCommand.Change change;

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
      Thread.sleep((talkToCluster() ? AppCommand.LOG_PERIOD : RETRY).toMillis());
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
    } catch (CliException e) {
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
    } catch (CliException e) {
      if (e.exitCode() != ExitCode.NOT_FOUND) { // else it was removed, or this is a new cluster
        throw e;
      }
    }
  }

  private void install(Path jar) {
    String outcome;
    try {
      JsonNode sent = change.send(jar);
      String app = sent.path("name").asText();
      if (log.filter(each -> each.app().equals(app)).isEmpty()) {
        log = Optional.of(new AppLogPrinter(change.api, app));
      }
      outcome = change.awaitInstalled(sent).text();
    } catch (CliException e) {
      if (e.exitCode() == ExitCode.UNREACHABLE) {
        throw e;
      }
      outcome = e.messageFor(spec);
    }
    printLog();
    watchOn(outcome);
  }

  private void watchOn(String outcome) {
    err().println(outcome);
    err().println("watching for changes; Ctrl-C ends");
  }
}
