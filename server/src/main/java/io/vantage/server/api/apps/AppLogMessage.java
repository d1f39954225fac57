package io.vantage.server.api.apps;

import io.vantage.server.api.schema.Description;

/** A message that an app has logged. */
@Description("A message in the log of an app.")
public record AppLogMessage(
    @Description(
            "The sequence number. It grows with every message on the replica that logged it, even"
                + " across restarts.")
        long number,
    @Description("When it was logged, for example 2026-01-31T12:00:00.123Z.") String when,
    @Description("ERROR, WARN, INFO, DEBUG or TRACE.") String level,
    @Description("The text, followed by the stack trace if there is one.") String message) {}
