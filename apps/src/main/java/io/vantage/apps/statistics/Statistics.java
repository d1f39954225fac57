package io.vantage.apps.statistics;

import com.google.auto.service.AutoService;
import io.vantage.northbound.App;
import io.vantage.northbound.AppContext;
import java.util.Optional;

/**
 * Polls the port counters of the switches whose master is this replica, and raises and clears
 * alarms. Alarms are replicated, so that every replica can show them and a new master can clear
 * them. The rates of a port are known only to the master of its switch.
 */
@AutoService(App.class)
public final class Statistics implements App {
  public static final String NAME = "statistics";

  /** Name of the map of current alarms. */
  public static final String MAP = "alarms";

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Optional<Record> defaultSettings() {
    return Optional.of(StatisticsSettings.DEFAULT);
  }

  @Override
  public void start(AppContext context) {
    new PortMonitor(context).start();
  }
}
