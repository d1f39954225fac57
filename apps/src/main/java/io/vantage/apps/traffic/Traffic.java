package io.vantage.apps.traffic;

import com.google.auto.service.AutoService;
import io.vantage.northbound.App;
import io.vantage.northbound.AppContext;
import java.util.Optional;

/**
 * Relieves congested links, by moving the traffic between two hosts to a path with spare capacity.
 * Every replica measures the switches whose master it is, and commits significant loads. The leader
 * of the system partition then decides on one move at a time.
 *
 * <p>Moving traffic only installs flow rules. These rules take precedence over those of the app
 * "forwarding". Like them, they are repaired when a link fails, and expire when the two hosts stop
 * sending.
 */
@AutoService(App.class)
public final class Traffic implements App {

  static final String NAME = "traffic";

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Optional<Record> defaultSettings() {
    return Optional.of(TrafficSettings.DEFAULT);
  }

  @Override
  public void start(AppContext context) {
    new CongestionRelief(context).start();
  }
}
