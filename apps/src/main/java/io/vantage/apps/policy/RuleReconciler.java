package io.vantage.apps.policy;

import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Device;
import io.vantage.model.Port;
import io.vantage.model.PortNumbers;
import io.vantage.network.NetworkEvent;
import io.vantage.network.Topology;
import io.vantage.northbound.AppContext;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/**
 * Keeps an app's rules, meters and groups on the switches consistent with its settings and the
 * network. One replica manages all switches: the leader of the system partition, which is sure to
 * know the latest settings. Shortly after each change of settings, switches, ports, links or hosts,
 * it checks whether the desired rules have changed. Periodically it also checks whether they are
 * present, which retries anything that failed. They are desired state, so they outlive the replica
 * that requested them. Runs on the app's thread.
 */
public final class RuleReconciler {
  private static final Duration SOON = Duration.ofMillis(100);
  private static final Duration OFTEN = Duration.ofSeconds(1);
  private static final Duration NOW_AND_THEN = Duration.ofSeconds(5);

  private final AppContext context;
  private final String owner;
  private final Wakeup soon;
  private final Set<DatapathId> underWay = ConcurrentHashMap.newKeySet();
  private final Map<DatapathId, DesiredRules> asked = new HashMap<>();
  private volatile BiFunction<Device, Topology, DesiredRules> desiredRules;
  private boolean led;

  /** Begins to keep the rules of an app that depend on its settings and the topology. */
  public RuleReconciler(AppContext context, String owner) {
    this(context, owner, Wakeup::isOfTopology);
  }

  /**
   * Begins to keep the rules of an app. Until it says what it wants, they stay as they are.
   *
   * @param owner name of the app; all rules, meters and groups of this owner are the app's
   * @param concerns whether the desired rules depend on an event
   */
  public RuleReconciler(AppContext context, String owner, Predicate<NetworkEvent> concerns) {
    this.context = context;
    this.owner = owner;
    this.soon = new Wakeup(context, SOON, () -> look(false));
    this.desiredRules =
        (device, topology) -> DesiredRules.present(context.network(), device.id(), owner);
    soon.follow(concerns);
    context.every(NOW_AND_THEN, () -> look(true));
    context.every(OFTEN, this::followLeader);
  }

  /**
   * Sets what the app wants from now on.
   *
   * @param rules returns what is wanted on a switch; called on the app's thread
   */
  public void want(BiFunction<Device, Topology, DesiredRules> rules) {
    desiredRules = rules;
    request();
  }

  /** Checks as soon as this replica leads: its predecessor may have missed the latest changes. */
  private void followLeader() {
    boolean leads = context.leadsCluster();
    if (leads && !led) {
      look(true);
    }
    led = leads;
  }

  /** Requests a check soon; one check serves many requests. Thread-safe. */
  public void request() {
    soon.request();
  }

  private void look(boolean thorough) {
    if (context.leadsCluster()) {
      // The leader has applied all settings, but the app may not have been notified yet: that comes
      // first.
      context.schedule(Duration.ZERO, () -> keep(thorough));
    }
  }

  private void keep(boolean thorough) {
    Topology topology = context.network().topology();
    asked.keySet().retainAll(topology.devices().keySet());
    for (Device device : topology.devices().values()) {
      DesiredRules desired = desiredRules.apply(device, topology);
      if (thorough || !desired.equals(asked.get(device.id()))) {
        keep(device.id(), desired);
      }
    }
  }

  private void keep(DatapathId device, DesiredRules desired) {
    if (underWay.contains(device)) {
      return;
    }
    DesiredRules present = DesiredRules.present(context.network(), device, owner);
    Changes changes = Changes.between(present, desired);
    asked.put(device, desired);
    if (!changes.isEmpty()) {
      underWay.add(device);
      changes
          .make(context)
          .whenComplete(
              (done, error) -> {
                underWay.remove(device);
                request(); // Changes wanted in the meantime had to wait.
              });
    }
  }

  /**
   * Returns whether a switch has a port without a link, where a host may be attached, or with a
   * link through an unmanaged switch with hosts.
   *
   * @param which ports that count, such as {@code Port::up}
   */
  public static boolean isAtEdge(
      AppContext context, Device device, Topology topology, Predicate<Port> which) {
    return topology.portsOf(device.id()).stream()
        .filter(port -> which.test(port) && PortNumbers.isOrdinary(port.number()))
        .map(port -> new ConnectPoint(device.id(), port.number()))
        .anyMatch(
            port ->
                context.paths().isEdge(port)
                    || !topology.hostsAt(context.paths().gate(port)).isEmpty());
  }
}
