package io.vantage.runtime;

import java.time.Instant;

/**
 * An exception thrown by an app's code.
 *
 * @param during what the app was called for, such as "a packet-in"
 * @param error class and message
 * @param place innermost stack frame in the app's own package; empty if unknown
 */
public record AppFailure(Instant when, String during, String error, String place) {}
