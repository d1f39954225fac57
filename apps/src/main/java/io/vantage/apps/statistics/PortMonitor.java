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
 * Runs the {@link Statistics} app on one replica. It compares the rates and flaps of ports with the
 * thresholds.
 */
final class PortMonitor {

  private static final Logger LOG = LoggerFactory.getLogger(Statistics.class);
  private static final long LONG_AGO = 0;
  private static final Duration CLEANING = Duration.ofSeconds(10);

  private final Flaps flaps = new Flaps();
  private volatile StatisticsSettings settings = StatisticsSettings.DEFAULT;
  private final AppContext context;
  private final AppMap<Alarm> alarms;

  PortMonitor(AppContext context) {
    this.context = context;
    alarms = context.map(Statistics.MAP, Alarm::text, Alarm::parse);
  }

  void start() {
    context.configure(StatisticsSettings.DEFAULT, now -> settings = now);
    context.onEvent((partition, index, event) -> follow(event));
    PortPoller.begin(context, () -> settings.pollSeconds(), this::look);
    context.every(CLEANING, this::forgetAlarmsOfNobody);
  }

  private void follow(NetworkEvent event) {
    if (event instanceof NetworkEvent.PortChanged changed) {
      if (changed.change() == Change.PUT) {
        flaps.see(changed.port(), context.isUpToDate() ? context.clock().millis() : LONG_AGO);
      } else {
        flaps.forget(changed.port().connectPoint());
      }
    }
  }

  private void look(DatapathId dpid, Map<Port, Optional<PortRates>> ports) {
    ports.forEach((port, rates) -> look(port.connectPoint(), port.speedKbps(), rates));
    for (String key : alarms.all().keySet()) {
      ConnectPoint port = Alarm.portOf(key);
      if (port.dpid().equals(dpid)
          && ports.keySet().stream().noneMatch(each -> each.connectPoint().equals(port))) {
        alarms.remove(key);
      }
    }
  }

  private void look(ConnectPoint place, long speedKbps, Optional<PortRates> rates) {
    StatisticsSettings limits = settings;
    rates.ifPresent(
        rate -> {
          double percent = rate.utilisationPercent(speedKbps);
          String load = "%.0f %% of %d Mbit/s".formatted(percent, speedKbps / 1000);
          judge(place, Kind.UTILISATION, percent, limits.utilisationPercent(), load);
          double errors = rate.errorsPerMinute();
          String lost = "%.0f errors and drops per minute".formatted(errors);
          judge(place, Kind.ERRORS, errors, limits.errorsPerMinute(), lost);
        });
    long window = limits.flapSeconds() * 1000L;
    int changes = flaps.since(place, context.clock().millis() - window);
    String changed = "%d changes within %d s".formatted(changes, limits.flapSeconds());
    judge(place, Kind.FLAPS, changes, limits.flaps(), changed);
  }

  /** Raises or clears an alarm; a limit of 0 switches it off. */
  private void judge(ConnectPoint port, Kind kind, double value, int limit, String what) {
    String key = Alarm.key(port, kind);
    boolean wrong = limit > 0 && value >= limit;
    boolean known = alarms.get(key).isPresent();
    if (wrong && !known) {
      LOG.warn("alarm {}: {}", key, what);
      alarms.putIf(key, new Alarm(context.clock().millis(), what), 0);
    } else if (known && !wrong) {
      LOG.info("alarm {} cleared: {}", key, what);
      alarms.remove(key);
    }
  }

  /** Clears the alarms of switches that have been removed. */
  private void forgetAlarmsOfNobody() {
    if (context.leadsCluster()) {
      Set<DatapathId> switches = context.network().topology().switches().keySet();
      alarms.all().keySet().stream()
          .filter(key -> !switches.contains(Alarm.portOf(key).dpid()))
          .forEach(alarms::remove);
    }
  }
}
