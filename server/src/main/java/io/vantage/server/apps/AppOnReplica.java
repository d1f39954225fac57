package io.vantage.server.apps;

import io.vantage.runtime.AppFailure;
import io.vantage.runtime.AppStatistics;
import io.vantage.server.openapi.Description;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/** The status of an app on a replica, as replicas tell each other and the REST API shows it. */
@Description("An app on one replica. Has no counters unless it runs there.")
public record AppOnReplica(
    @Description("State on this replica; unknown if the replica does not answer.") State state,
    @Description("Number of the start or stop request that led to this state.") long attempt,
    @Description("Running version; empty for a built-in app.") String version,
    @Description("SHA-256 of the running jar; empty for a built-in app.") String sha256,
    @Description("Why it does not run although it should, else empty.") String reason,
    @Description("Packets passed to the app.") Optional<Long> packets,
    @Description("Packets that skipped the app because it was too slow.") Optional<Long> passedBy,
    @Description("Events passed to the app.") Optional<Long> events,
    @Description("Events dropped because the app's queue was full.") Optional<Long> missedEvents,
    @Description("Exceptions thrown by the app.") Optional<Long> failures,
    Optional<LastFailure> lastFailure,
    @Description("Calls that took longer than 100 ms.") Optional<Long> late,
    @Description("Time spent in the app's code, in milliseconds.") Optional<Double> busyMs,
    @Description("Longest call, in milliseconds.") Optional<Double> longestMs,
    @Description("Bytes allocated by the app's thread.") Optional<Long> allocatedBytes) {
  /** The last exception that an app threw. */
  @Description("The last exception that the app threw.")
  public record LastFailure(
      @Description("When it was thrown, for example 2026-01-31T12:00:00Z.") String when,
      @Description("What the app was handling, for example \"a packet-in\".") String during,
      @Description("Class and message of the exception.") String error,
      @Description("Innermost stack frame in the app's package; empty if unknown.") String place,
      @Description("Log file on that replica with the stack trace; empty for standard error.")
          String log) {
    static LastFailure of(AppFailure failure, Optional<Path> log) {
      return new LastFailure(
          failure.when().truncatedTo(ChronoUnit.SECONDS).toString(),
          failure.during(),
          failure.error(),
          failure.place(),
          log.map(Path::toString).orElse(""));
    }
  }

  /** The state of an app on a replica. */
  public enum State {
    RUNNING,
    STOPPED,
    /** The replica is fetching the jar. */
    FETCHING,
    /** It could not be started. */
    FAILED,
    /** It did harm and is no longer called. */
    SUSPENDED,
    /** The replica has not received the app yet. */
    PENDING,
    /** The replica does not answer. */
    UNKNOWN
  }

  /**
   * @param running jar of the running release, if it comes from one
   * @param log the replica's log file; empty for standard error
   */
  static AppOnReplica of(
      State state,
      long attempt,
      Optional<AppJar> running,
      String reason,
      Optional<AppStatistics> counted,
      Optional<Path> log) {
    return new AppOnReplica(
        state,
        attempt,
        running.map(AppJar::version).orElse(""),
        running.map(AppJar::sha256).orElse(""),
        reason,
        counted.map(AppStatistics::packets),
        counted.map(AppStatistics::passedBy),
        counted.map(AppStatistics::events),
        counted.map(AppStatistics::missedEvents),
        counted.map(AppStatistics::failures),
        counted.flatMap(AppStatistics::lastFailure).map(last -> LastFailure.of(last, log)),
        counted.map(AppStatistics::late),
        counted.map(all -> all.busyNanos() / 1e6),
        counted.map(all -> all.longestNanos() / 1e6),
        counted.map(AppStatistics::allocatedBytes));
  }

  /** Returns the status of an app that is not there. */
  static AppOnReplica missing(State state, String reason) {
    return of(state, 0, Optional.empty(), reason, Optional.empty(), Optional.empty());
  }
}
