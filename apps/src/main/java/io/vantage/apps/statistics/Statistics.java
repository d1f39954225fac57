package io.vantage.apps.statistics;

import com.google.auto.service.AutoService;
import io.vantage.northbound.App;
import io.vantage.northbound.AppContext;
import java.util.Optional;

/**
 * Polls the port counters of the switches that this replica leads, and raises and clears alarms.
 * Alarms are replicated, so that every replica can show them and a new leader can clear them. Rates
 * are known only to the leader.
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
