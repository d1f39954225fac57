package io.vantage.apps.forwarding;

import static io.vantage.northbound.InvalidSettingException.checkSetting;

import com.google.auto.service.AutoService;
import io.vantage.apps.facts.RuleLimit;
import io.vantage.apps.support.SettingLine;
import io.vantage.northbound.App;
import io.vantage.northbound.InternalApp;
import io.vantage.northbound.InternalContext;
import io.vantage.path.Metric;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Connects hosts over shortest paths, with one rule for each destination on each switch.
 *
 * <p>Known hosts reach each other without the controller, even if a link fails. The switches also
 * flood broadcasts and multicasts by themselves, along a spanning tree. See ADR 57 and ADR 64.
 */
@AutoService(App.class)
public final class Forwarding implements InternalApp {
  public static final String NAME = "forwarding";

  /**
   * The settings of the app.
   *
   * @param multipath whether connections are spread over all shortest paths (ECMP)
   * @param metric what makes a path short: {@code hops}, {@code latency} or {@code weight}
   * @param maxRules if hosts times switches exceeds this number, a switch gets rules only for the
   *     hosts that it needs
   * @param protection whether the switches bypass a failed link by themselves
   */
  public record Settings(boolean multipath, String metric, int maxRules, boolean protection) {
    public static final Settings DEFAULT =
        new Settings(true, "hops", RuleLimit.DEFAULT.maxRules(), true);

    public Settings {
      checkSetting(
          List.of("hops", "latency", "weight").contains(metric),
          "metric",
          "must be hops, latency or weight, not '%s'",
          metric);
      SettingLine.requireWithin("maxRules", maxRules, 0, 1_000_000);
    }

    Metric pathMetric() {
      return Metric.valueOf(metric.toUpperCase(Locale.ROOT));
    }
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public String description() {
    return "Connects all hosts along shortest paths.";
  }

  @Override
  public boolean isFallbackPacketHandler() {
    return true;
  }

  @Override
  public Optional<Record> defaultSettings() {
    return Optional.of(Settings.DEFAULT);
  }

  @Override
  public void start(InternalContext context) {
    new Forwarder(context).start();
  }
}
