package io.vantage.testbed.simulated;

import ch.qos.logback.classic.pattern.DateConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import io.vantage.simulator.Simulation;
import java.util.Locale;

/**
 * Formats the prefix of a log line: the simulated time and the machine, or the time of day outside
 * a simulation.
 */
public final class LogPrefix extends DateConverter {
  @Override
  public String convert(ILoggingEvent event) {
    return Simulation.current()
        .map(here -> String.format(Locale.ROOT, "%9.3f s  %s", here.now() / 1e9, here.here()))
        .orElseGet(() -> super.convert(event));
  }
}
