package io.vantage.runtime;

import java.util.Optional;

/**
 * What an app has done on this replica since it started here.
 *
 * @param packets handed to it
 * @param passedBy packets not offered to it because it was late or its queue was full
 * @param events network events delivered to it
 * @param missedEvents events dropped because its queue was full; it was told to read the view again
 * @param failures exceptions thrown by its code
 * @param lastFailure the newest of them
 * @param late calls that exceeded the time budget
 * @param busyNanos time spent in its code, over all threads
 * @param longestNanos duration of its longest call
 * @param currentNanos how long the current call on its own thread has been running; 0 if none
 * @param allocatedBytes by its own thread; 0 if it has none or the JVM does not report it
 * @param suspended why it is no longer called, if it is suspended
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
