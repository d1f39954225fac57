package io.vantage.apps.traffic;

import com.google.auto.service.AutoService;
import io.vantage.northbound.App;
import io.vantage.northbound.AppContext;
import java.util.Optional;

/**
 * Moves pairs of hosts from congested links to paths that have room. Every replica measures the
 * switches that it leads and commits significant loads; the leader of the cluster decides, one move
 * at a time. A move leaves only rules behind: they take precedence over those of forwarding, follow
 * the network in the same way, and expire when the pair is silent.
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
