package io.vantage.apps.traffic;

import io.vantage.annotation.PublicApi;
import io.vantage.model.DatapathId;
import io.vantage.network.NetworkEvent;
import io.vantage.northbound.App;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.AppMap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds large flows, and moves them to paths with room, as Hedera does (Al-Fares and others, NSDI
 * 2010). All other traffic stays with the app "forwarding".
 *
 * <p>To try a {@link FlowPlacement} of your own, install a subclass that passes it to the
 * constructor. The guide "Route around congestion" has an example.
 */
@PublicApi
public class TrafficEngineering implements App {
  private static final Duration PERIOD = Duration.ofSeconds(1);

  private final String name;
  private final FlowPlacement placement;

  /**
   * The settings of the app.
   *
   * @param largePercent a flow is large if it sends this share of the slowest link's capacity
   * @param paths how many of its shortest paths a flow can choose from
   */
  public record Settings(double largePercent, int paths) {
    public static final Settings DEFAULT = new Settings(5, 16);

    public Settings {
      if (!(largePercent > 0 && largePercent <= 100)) {
        throw new IllegalArgumentException("largePercent must be above 0, and at most 100");
      } else if (paths < 1 || paths > 64) {
        throw new IllegalArgumentException("paths must be from 1 to 64");
      }
    }
  }

  /** A line of the list of large flows. */
  private record Listed(
      String protocol, String from, String to, double mbps, List<String> path, String reason) {}

  public TrafficEngineering(String name, FlowPlacement placement) {
    this.name = name;
    this.placement = placement;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public String description() {
    return "Moves large TCP and UDP flows to paths with free capacity.";
  }

  /** This is why a moved flow obeys intents and firewalls, even those that come later. */
  @Override
  public boolean yieldsToOthers() {
    return true;
  }

  @Override
  public void start(AppContext context) {
    AppMap<List<LargeFlow>> bySwitch = context.map("flows", LargeFlow::write, LargeFlow::read);
    Detector detector = new Detector(context, bySwitch);
    Estimator estimator = new Estimator(context);
    Planner planner = new Planner(context, bySwitch, estimator, placement);
    context.configure(
        Settings.DEFAULT,
        settings -> {
          detector.largeShare = settings.largePercent / 100;
          estimator.setPathCount(settings.paths);
        });
    context.onPacketIn(detector::onSample);
    context.every(PERIOD, detector::poll);
    context.every(PERIOD, planner::update);
    bySwitch.onChange((_, _) -> planner.updateSoon());
    context.onEvent((_, _, event) -> {
      if (event instanceof NetworkEvent.LinkChanged
          || event instanceof NetworkEvent.FlowChanged
          || event instanceof NetworkEvent.SwitchChanged) {
        planner.updateSoon();
      }
    });
    context.serve(
        "GET", "large-flows", _ -> list(planner.flows(), Steering.read(context), estimator));
  }

  private static List<Listed> list(List<LargeFlow> flows, Steering rules, Estimator estimator) {
    var obstacleOf = estimator.obstacleFinder();
    List<Listed> list = new ArrayList<>();
    for (LargeFlow flow : flows) {
      Optional<Steering.Route> route = rules.routeOf(flow);
      list.add(
          new Listed(
              flow.isTcp() ? "tcp" : "udp",
              flow.sender(),
              flow.receiver(),
              flow.kbps() / 1e3,
              route.map(Steering.Route::switches).orElse(List.of()),
              route
                  .map(Steering.Route::reason)
                  .orElseGet(() -> whyUnmoved(flow, rules, obstacleOf.apply(flow)))));
    }
    return list;
  }

  private static String whyUnmoved(LargeFlow flow, Steering rules, Optional<DatapathId> obstacle) {
    if (flow.egress(rules.topology()).isEmpty()) {
      return "it is routed, or its receiver is unknown";
    }
    return "it keeps its usual path"
        + obstacle.map(dpid -> ", because a rule on switch " + dpid + " matches it").orElse("");
  }
}
