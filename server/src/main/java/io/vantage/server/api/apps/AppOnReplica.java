package io.vantage.server.api.apps;

import io.vantage.runtime.apps.AppFailure;
import io.vantage.runtime.apps.AppStatistics;
import io.vantage.server.api.schema.Description;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * The status of an app on one replica. Replicas send this record to each other, and the REST API
 * returns it.
 */
@Description(
    "The status of an app on one replica. Counters are present only if the app runs there.")
public record AppOnReplica(
    @Description("State on this replica. It is 'unknown' if the replica does not answer.")
        State state,
    @Description("Number of the start or stop request that led to this state.") long attempt,
    @Description("Running version, or empty for a built-in app.") String version,
    @Description("SHA-256 of the running jar, or empty for a built-in app.") String sha256,
    @Description("Why the app is not running although it should be. Otherwise empty.")
        String reason,
    @Description("Packets passed to the app.") Optional<Long> packets,
    @Description("Packets that skipped the app because it was too slow.")
        Optional<Long> skippedPackets,
    @Description("Events passed to the app.") Optional<Long> events,
    @Description("Events of which the app got only the net effect, because its queue was full.")
        Optional<Long> missedEvents,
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
      @Description("Innermost stack frame in the app's package, or empty if unknown.") String frame,
      @Description("Log file on that replica with the stack trace, or empty for standard error.")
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
    STARTING,
    /** The app could not be started, or has crashed. It is started again after a back-off. */
    FAILED,
    /** The app misbehaved, so the replica no longer calls it. */
    SUSPENDED,
    /** The replica has not received the app yet. */
    PENDING,
    /** The replica does not answer. */
    UNKNOWN
  }

  /**
   * Returns the status of an app that this replica has received.
   *
   * @param version the version of the running jar, or empty for a built-in app
   * @param log the replica's log file, or empty if it logs to standard error
   */
  public static AppOnReplica of(
      State state,
      long attempt,
      String version,
      String sha256,
      String reason,
      Optional<AppStatistics> statistics,
      Optional<Path> log) {
    return new AppOnReplica(
        state,
        attempt,
        version,
        sha256,
        reason,
        statistics.map(AppStatistics::packets),
        statistics.map(AppStatistics::passedBy),
        statistics.map(AppStatistics::events),
        statistics.map(AppStatistics::missedEvents),
        statistics.map(AppStatistics::failures),
        statistics.flatMap(AppStatistics::lastFailure).map(last -> LastFailure.of(last, log)),
        statistics.map(AppStatistics::late),
        statistics.map(all -> all.busyNanos() / 1e6),
        statistics.map(all -> all.longestNanos() / 1e6),
        statistics.map(AppStatistics::allocatedBytes));
  }

  /** Returns the status of an app that the replica does not have, or has not reported. */
  public static AppOnReplica missing(State state, String reason) {
    return of(state, 0, "", "", reason, Optional.empty(), Optional.empty());
  }
}
