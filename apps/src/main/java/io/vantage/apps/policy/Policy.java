package io.vantage.apps.policy;

import io.vantage.apps.facts.ServiceAddress;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Port;
import io.vantage.model.PortNumbers;
import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.Stage;
import io.vantage.model.rule.Purpose;
import io.vantage.network.ClosedSwitch;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.DesiredRules;
import io.vantage.northbound.Facts;
import io.vantage.northbound.Input;
import io.vantage.northbound.InternalContext;
import io.vantage.northbound.RuleReconciler;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** What an app needs whose settings are an ordered list of lines that select traffic. */
public final class Policy {
  static final String REQUIREMENT = "needs Open vSwitch with OpenFlow 1.3 or later";

  public final NamedHosts hosts;
  public final RuleReconciler reconciler;
  final InternalContext context;
  final Facts<ServiceAddress> services;
  private final String title;
  private volatile Map<Long, Purpose> purposes = Map.of();

  /**
   * Creates the parts for one instance of an app.
   *
   * @param title names the list in the purposes of its rules, as in "line 3 of the firewall"
   */
  public Policy(InternalContext context, String title) {
    this.context = context;
    this.title = title;
    hosts = new NamedHosts(context);
    services = new Facts<>(context, ServiceAddress.class);
    reconciler = RuleReconciler.onLeader(context).dependsOn(Input.WIRING, hosts, services);
  }

  /**
   * Sets the texts of the lines, their cookies in the same order, and the traffic that they select.
   */
  public void setLines(List<String> texts, List<Long> cookies, Stream<TrafficSelector> traffic) {
    Map<Long, Purpose> byCookie = new HashMap<>();
    for (int i = 0; i < texts.size(); i++) {
      byCookie.putIfAbsent(
          cookies.get(i),
          Purpose.requested("line " + (i + 1) + " of " + title + ", '" + texts.get(i) + "'"));
    }
    purposes = byCookie;
    hosts.track(traffic);
  }

  public Purpose purposeOf(long cookie) {
    return purposes.get(cookie);
  }

  /** Returns the rule that stops a switch which cannot enforce the denials of a stage. */
  public static DesiredRules block(SwitchInfo sw, Stage stage, String app) {
    return DesiredRules.of(List.of(ClosedSwitch.rule(sw.id(), stage.number(), app, REQUIREMENT)));
  }

  /**
   * Returns whether hosts may be attached to a switch: it has a port without a link, or a link
   * through an unmanaged switch with hosts.
   *
   * @param filter selects the ports to consider, such as {@code Port::up}
   */
  public static boolean isAtEdge(
      InternalContext context, SwitchInfo sw, Topology topology, Predicate<Port> filter) {
    return topology.portsOf(sw.id()).stream()
        .filter(port -> filter.test(port) && PortNumbers.mayHaveHost(port.number()))
        .map(port -> new ConnectPoint(sw.id(), port.number()))
        .anyMatch(port ->
            context.paths().isEdge(port)
                || !topology.hostsAt(context.paths().designatedPort(port)).isEmpty());
  }
}
