package io.vantage.runtime.apps;

import java.util.Optional;

/**
 * Counts what an app has done on this replica since it started here.
 *
 * @param packets packets that were offered to the app
 * @param passedBy packets that skipped the app because it was too slow or its queue was full
 * @param events network events that were delivered to the app
 * @param missedEvents events that were dropped because the app's queue was full
 * @param failures exceptions that the app's code has thrown
 * @param lastFailure the latest of those exceptions
 * @param late calls that took longer than 100 ms
 * @param busyNanos time spent in the app's code, on all threads
 * @param longestNanos duration of the longest call
 * @param currentNanos how long the current call on the app's thread has been running, or 0
 * @param allocatedBytes memory allocated by the app's thread, or 0 if that is unknown
 * @param suspended why the app is no longer called, if it is suspended
 */
public record AppStatistics(
    long packets,
    long passedBy,
    long events,
    long missedEvents,
    long failures,
    Optional<AppFailure> lastFailure,
    long late,
    long busyNanos,
    long longestNanos,
    long currentNanos,
    long allocatedBytes,
    Optional<String> suspended) {}
