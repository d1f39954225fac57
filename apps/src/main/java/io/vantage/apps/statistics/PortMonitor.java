package io.vantage.apps.statistics;

import io.vantage.apps.statistics.Alarm.Kind;
import io.vantage.apps.support.PortPoller;
import io.vantage.apps.support.PortRates;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Port;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkEvent.Change;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.AppMap;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link Statistics} app on one replica. It raises an alarm if a port exceeds a threshold
 * for utilisation, errors or flaps (changes between up and down).
 */
final class PortMonitor {

  private static final Logger LOG = LoggerFactory.getLogger(Statistics.class);

  /**
   * The time given to port events that are replayed from the log at start-up, so that they do not
   * count as recent flaps.
   */
  private static final long BEFORE_ANY_WINDOW = 0;

  private static final Duration CLEANUP_INTERVAL = Duration.ofSeconds(10);

  private final FlapCounter flaps = new FlapCounter();
  private volatile StatisticsSettings settings = StatisticsSettings.DEFAULT;
  private final AppContext context;
  private final AppMap<Alarm> alarms;

  PortMonitor(AppContext context) {
    this.context = context;
    alarms = context.map(Statistics.MAP, Alarm::text, Alarm::parse);
  }

  void start() {
    context.configure(StatisticsSettings.DEFAULT, changed -> settings = changed);
    context.onEvent((partition, index, event) -> onEvent(event));
    // Record the current states, or the first change of each port would not be counted.
    context
        .network()
        .topology()
        .ports()
        .values()
        .forEach(port -> flaps.observe(port, BEFORE_ANY_WINDOW));
    PortPoller.start(context, () -> settings.pollSeconds(), this::check);
    context.every(CLEANUP_INTERVAL, this::clearAlarmsOfRemovedSwitches);
  }

  private void onEvent(NetworkEvent event) {
    if (event instanceof NetworkEvent.PortChanged changed) {
      if (changed.change() == Change.PUT) {
        flaps.observe(
            changed.port(), context.hasCaughtUp() ? context.clock().millis() : BEFORE_ANY_WINDOW);
      } else {
        flaps.forget(changed.port().connectPoint());
      }
    }
  }

  private void check(DatapathId dpid, Map<Port, Optional<PortRates>> ports) {
    ports.forEach((port, rates) -> check(port.connectPoint(), port.speedKbps(), rates));
    for (String key : alarms.all().keySet()) {
      ConnectPoint port = Alarm.portOf(key);
      if (port.dpid().equals(dpid)
          && ports.keySet().stream().noneMatch(each -> each.connectPoint().equals(port))) {
        alarms.remove(key);
      }
    }
  }

  private void check(ConnectPoint point, long speedKbps, Optional<PortRates> rates) {
    StatisticsSettings thresholds = settings;
    rates.ifPresent(
        rate -> {
          double percent = rate.utilisationPercent(speedKbps);
          String load = "%.0f %% of %d Mbit/s".formatted(percent, speedKbps / 1000);
          updateAlarm(point, Kind.UTILISATION, percent, thresholds.utilisationPercent(), load);
          double errors = rate.errorsPerMinute();
          String errorText = "%.0f errors and drops per minute".formatted(errors);
          updateAlarm(point, Kind.ERRORS, errors, thresholds.errorsPerMinute(), errorText);
        });
    long window = thresholds.flapSeconds() * 1000L;
    int changes = flaps.since(point, context.clock().millis() - window);
    String changed = "%d changes within %d s".formatted(changes, thresholds.flapSeconds());
    updateAlarm(point, Kind.FLAPS, changes, thresholds.flaps(), changed);
  }

  /** Raises or clears an alarm. A threshold of 0 disables it. */
  private void updateAlarm(
      ConnectPoint port, Kind kind, double value, int threshold, String description) {
    String key = Alarm.key(port, kind);
    boolean isExceeded = threshold > 0 && value >= threshold;
    boolean isRaised = alarms.get(key).isPresent();
    if (isExceeded && !isRaised) {
      LOG.warn("alarm {}: {}", key, description);
      alarms.putIf(key, new Alarm(context.clock().millis(), description), /* version= */ 0);
    } else if (isRaised && !isExceeded) {
      LOG.info("alarm {} cleared: {}", key, description);
      alarms.remove(key);
    }
  }

  /** Clears the alarms of switches that have been removed. */
  private void clearAlarmsOfRemovedSwitches() {
    if (context.leadsCluster()) {
      Set<DatapathId> switches = context.network().topology().switches().keySet();
      alarms.all().keySet().stream()
          .filter(key -> !switches.contains(Alarm.portOf(key).dpid()))
          .forEach(alarms::remove);
    }
  }
}
