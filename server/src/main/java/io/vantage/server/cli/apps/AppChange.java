package io.vantage.server.cli.apps;

import static java.util.function.Predicate.not;
import static java.util.stream.Collectors.joining;

import com.google.common.collect.Collections2;
import io.vantage.server.api.apps.AppApi;
import io.vantage.server.api.apps.AppApi.AppResponse;
import io.vantage.server.api.apps.AppApi.AppStateRequest;
import io.vantage.server.api.apps.AppApi.InstallResponse;
import io.vantage.server.api.apps.AppApi.RunState;
import io.vantage.server.api.apps.AppOnReplica;
import io.vantage.server.api.schema.Types;
import io.vantage.server.cli.base.ApiOptions;
import io.vantage.server.cli.base.CliException;
import io.vantage.server.cli.base.ExitCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import picocli.CommandLine.Option;

/** The options of a command that changes an app, and waits until all replicas have applied that. */
final class AppChange extends ApiOptions {
  /** Added to the timeout of a request, because an installation copies a jar to all replicas. */
  private static final int EXTRA_SECONDS = 60;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description =
          "How long to wait for all replicas to apply the change (default: ${DEFAULT-VALUE}).")
  private int timeoutSeconds = 330; // A Python app has five minutes for its start.

  /** An app that has reached its desired state, and a line that says so. */
  record Outcome(AppResponse app, String text) {}

  AppApi apps() {
    return of(AppApi.class, EXTRA_SECONDS);
  }

  void print(Outcome outcome) {
    warn(outcome.app.warnings());
    print(outcome.app, outcome.text);
  }

  /** Starts or stops an app, and waits until all replicas have done so. */
  Outcome setState(String app, RunState state) {
    warn(apps().setStateOfApp(app, new AppStateRequest(state)).warnings());
    return await(app, status -> status.state().name().equals(state.name()), Types.jsonName(state));
  }

  /** Waits until all replicas run the uploaded jar. */
  Outcome awaitInstalled(InstallResponse jar) {
    AppResponse before = apps().getApp(jar.name());
    Outcome outcome =
        await(
            jar.name(),
            status ->
                status.state() == AppOnReplica.State.RUNNING
                    && status.sha256().equals(jar.sha256()),
            "running " + AppTable.version(jar.version(), jar.sha256()));
    warn(newFailures(before, outcome.app));
    return outcome;
  }

  /** Describes the exceptions that the handlers of an app have raised between two readings. */
  static List<String> newFailures(AppResponse before, AppResponse after) {
    var known = Collections2.transform(before.replicas().values(), AppOnReplica::lastFailure);
    return after.replicas().values().stream()
        .map(AppOnReplica::lastFailure)
        .filter(not(known::contains))
        .flatMap(Optional::stream)
        .map(last ->
            "%s runs, but has failed during %s: %s. See 'vantage app log %1$s'"
                .formatted(after.name(), last.during(), last.error()))
        .toList();
  }

  /** Waits for all reachable replicas. Fails at once if one reports that the app has failed. */
  private Outcome await(String name, Predicate<AppOnReplica> reached, String state) {
    String error = name + " is not " + state + " on all replicas: ";
    AppResponse app =
        await(
            () -> apps().getApp(name),
            timeoutSeconds,
            now -> missing(now, reached, error),
            error::concat);
    String replicas =
        app.replicas().entrySet().stream()
            .map(
                each -> each.getKey() + (isUnreachable(each.getValue()) ? " (not responding)" : ""))
            .collect(joining(", "));
    return new Outcome(app, name + " " + state + " on " + replicas);
  }

  private static boolean isUnreachable(AppOnReplica status) {
    return status.state() == AppOnReplica.State.UNKNOWN;
  }

  private static Optional<String> missing(
      AppResponse app, Predicate<AppOnReplica> reached, String error) {
    if (!app.refusal().isEmpty()) {
      throw new CliException(
          ExitCode.FAILED,
          "%s keeps its last good version. The new one is refused, because %s"
              .formatted(app.name(), app.refusal()));
    }
    List<String> missing = new ArrayList<>();
    boolean failed = false;
    for (Map.Entry<String, AppOnReplica> replica : app.replicas().entrySet()) {
      AppOnReplica status = replica.getValue();
      boolean upToDate = status.attempt() == app.attempt();
      if (!isUnreachable(status) && !(upToDate && reached.test(status))) {
        String reason = status.reason().isEmpty() ? "" : " (" + status.reason() + ")";
        missing.add(replica.getKey() + " " + Types.jsonName(status.state()) + reason);
        failed |=
            upToDate
                && (status.state() == AppOnReplica.State.FAILED
                    || status.state() == AppOnReplica.State.SUSPENDED);
      }
    }
    // After a failed upgrade, the cluster is about to refuse it.
    if (failed && !(app.onTrial() && app.canRollBack())) {
      throw new CliException(ExitCode.FAILED, error + String.join(". ", missing));
    } else if (missing.isEmpty() && app.onTrial() && app.desiredState() == RunState.RUNNING) {
      missing.add("no copy has taken over yet");
    }
    return Optional.of(String.join(". ", missing)).filter(not(String::isEmpty));
  }
}
