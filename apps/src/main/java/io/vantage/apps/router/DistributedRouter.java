package io.vantage.apps.router;

import com.google.common.collect.Lists;
import io.vantage.apps.support.ForwardingLayout;
import io.vantage.apps.support.RouterLayout;
import io.vantage.model.DatapathId;
import io.vantage.model.FlowRule;
import io.vantage.model.FlowState;
import io.vantage.model.Host;
import io.vantage.model.SwitchInfo;
import io.vantage.network.HostKey;
import io.vantage.network.NetworkEvent;
import io.vantage.network.Topology;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.AppMap;
import io.vantage.northbound.CoalescingTask;
import io.vantage.northbound.ExpiringSet;
import io.vantage.northbound.HostRules;
import io.vantage.northbound.PacketKind;
import io.vantage.northbound.RuleReconciler;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Runs the {@link RouterApp} on one replica, for the switches whose master it is. A switch gets the
 * rules for a neighbour while the app "forwarding" gives it a rule towards that host, or when a
 * packet needs them.
 */
final class DistributedRouter implements HostRules {
  private static final Duration REBUILD_DELAY = Duration.ofMillis(50);
  private static final int MAX_NEEDS = 16_384;

  private final AppContext context;
  private final RuleReconciler reconciler;
  private final Responder responder;
  private final AppMap<List<IpRoute>> dynamicRoutes;
  private final ExpiringSet<Need> needs;
  private volatile RouterApp.Settings settings = RouterApp.Settings.DEFAULT;
  private volatile RouterRules rules = new RouterRules(settings.table(List.of()));
  private volatile boolean hasAllRoutes;

  private record Need(DatapathId dpid, InetAddress nextHop) {}

  DistributedRouter(AppContext context) {
    this.context = context;
    needs = new ExpiringSet<>(MAX_NEEDS, Duration.ofSeconds(5), context::nanoTime);
    dynamicRoutes = context.map(RouterApp.ROUTES_MAP, DynamicRoutes::encode, DynamicRoutes::decode);
    responder = new Responder(context, this::need);
    reconciler = RuleReconciler.onMasters(context, this);
  }

  void start() {
    context.configure(
        RouterApp.Settings.DEFAULT,
        changed -> {
          settings = changed;
          rebuild();
        });
    CoalescingTask rebuildSoon = new CoalescingTask(context, REBUILD_DELAY, this::rebuild);
    dynamicRoutes.onChange((shard, routes) -> rebuildSoon.request());
    context.onEvent((partition, index, event) -> onEvent(event));
    context.onPacketIn(responder::handle);
    context.onPacketIn(PacketKind.EXPIRED_TTL, responder::handle);
  }

  private void rebuild() {
    hasAllRoutes = context.hasCaughtUp();
    RoutingTable table =
        settings.table(dynamicRoutes.all().values().stream().flatMap(List::stream).toList());
    responder.setTable(table);
    rules = new RouterRules(table);
    reconciler.setDesired((sw, topology) -> rules.common(sw));
  }

  /** A restarted replica must not remove the routes that it has applied but not read yet. */
  @Override
  public void prepare() {
    if (!hasAllRoutes && context.hasCaughtUp()) {
      rebuild();
    }
  }

  private void onEvent(NetworkEvent event) {
    if (settings.subnets().isEmpty()) {
      return;
    }
    if (event instanceof NetworkEvent.HostChanged changed) {
      reconciler.request(HostKey.of(changed.host()));
      changed.host().addresses().forEach(address -> ownersOf(address).forEach(reconciler::request));
    } else if (event instanceof NetworkEvent.FlowChanged changed) {
      FlowRule rule = changed.entry().rule();
      ForwardingLayout.destinationOf(rule).ifPresent(host -> reconciler.request(rule.dpid(), host));
    }
  }

  private List<HostKey> ownersOf(InetAddress address) {
    return Lists.transform(context.network().topology().hostsWith(address), HostKey::of);
  }

  private void need(DatapathId dpid, InetAddress nextHop) {
    needs.add(new Need(dpid, nextHop));
    ownersOf(nextHop).forEach(host -> reconciler.request(dpid, host));
  }

  @Override
  public Collection<HostKey> hostsOn(SwitchInfo sw) {
    return settings.subnets().isEmpty()
        ? List.of()
        : Lists.transform(context.network().topology().hosts(), HostKey::of);
  }

  @Override
  public List<FlowRule> rulesFor(SwitchInfo sw, HostKey key) {
    Topology topology = context.network().topology();
    Optional<Host> known = topology.host(key);
    if (known.isEmpty() || !sw.canResubmit()) {
      return List.of();
    }
    Host host = known.get();
    Optional<Subnet> outside = rules.outsideOf(host).filter(any -> sw.tracksConnections());
    List<FlowRule> all = new ArrayList<>();
    outside.ifPresent(subnet -> all.addAll(RouterRules.natRules(sw, host, subnet)));
    if (outside.isPresent() && !isTranslated(host)) {
      reconciler.retry(sw.id(), Optional.of(key));
    } else if (ForwardingLayout.storedRuleTo(context.network(), sw, key).isPresent()
        || host.addresses().stream()
            .anyMatch(address -> needs.contains(new Need(sw.id(), address)))) {
      all.addAll(rules.neighbourRules(sw, host, topology));
    }
    return all;
  }

  /** No packet may start for the outside before its last switch translates it. */
  private boolean isTranslated(Host host) {
    return context
        .network()
        .flow(RouterLayout.translation(host))
        .filter(entry -> entry.state() == FlowState.ADDED)
        .isPresent();
  }
}
