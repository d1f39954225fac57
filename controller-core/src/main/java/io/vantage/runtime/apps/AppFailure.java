package io.vantage.runtime.apps;

import java.time.Instant;

/**
 * Describes an exception that an app's code has thrown.
 *
 * @param during the purpose of the failed call, such as "a packet-in"
 * @param type the name of the exception's class
 * @param error the class and message of the exception
 * @param place the innermost stack frame in the app's own package, or empty if that is unknown
 */
public record AppFailure(Instant when, String during, String type, String error, String place) {}
