package io.vantage.apps.router;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.vantage.apps.facts.Gateway;
import io.vantage.apps.facts.GuardInPlace;
import io.vantage.apps.facts.GuardedHost;
import io.vantage.apps.facts.RuleLimit;
import io.vantage.apps.support.RuleDemand;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.SwitchInfo;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.NetworkView;
import io.vantage.network.topology.HostKey;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.AppMap;
import io.vantage.northbound.CoalescingTask;
import io.vantage.northbound.DesiredRules;
import io.vantage.northbound.ExpiringSet;
import io.vantage.northbound.FactPublisher;
import io.vantage.northbound.Facts;
import io.vantage.northbound.Input;
import io.vantage.northbound.InternalContext;
import io.vantage.northbound.PacketKind;
import io.vantage.northbound.RuleReconciler;
import io.vantage.northbound.RuleSteps;
import io.vantage.northbound.Step;
import io.vantage.northbound.Switch;
import io.vantage.northbound.Wait;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Runs the {@link RouterApp} on one replica, for the switches whose master it is. */
final class DistributedRouter {
  private static final Duration REBUILD_DELAY = Duration.ofMillis(50);
  private static final int MAX_NEEDS = 16_384;

  private final InternalContext context;
  private final RuleReconciler reconciler;
  private final FactPublisher publisher;
  private final Facts<RuleLimit> ruleLimit;
  private final Facts<GuardedHost> guarded;
  private final RuleDemand demand;
  private final Responder responder;
  private final NeighbourCache neighbours;
  private final NextHopMonitor nextHops;
  private final RouterAdvertisements advertisements;
  private final CoalescingTask failoverTask;
  private final AppMap<List<IpRoute>> dynamicRoutes;
  private final ExpiringSet<Need> needs;
  private volatile RouterApp.Settings settings = RouterApp.Settings.DEFAULT;
  private volatile RouterRules rules =
      new RouterRules(settings.table(List.of()), Set.of(), List.of());
  private volatile boolean hasAllRoutes;

  private record Need(DatapathId dpid, InetAddress nextHop) {}

  DistributedRouter(InternalContext context) {
    this.context = context;
    needs = new ExpiringSet<>(MAX_NEEDS, Duration.ofSeconds(5), context::nanoTime);
    dynamicRoutes = context.map(RouterApp.ROUTES_MAP, DynamicRoutes::encode, DynamicRoutes::decode);
    ruleLimit = new Facts<>(context, RuleLimit.class);
    guarded = new Facts<>(context, GuardedHost.class);
    demand =
        new RuleDemand(
            context, () -> Iterables.getFirst(ruleLimit.all(), RuleLimit.DEFAULT).maxRules());
    publisher =
        new FactPublisher(
            context,
            Input.HOSTS,
            Input.events(event -> context.rules().changedBy(event).isPresent()));
    reconciler = RuleReconciler.onMasters(context);
    failoverTask = new CoalescingTask(context, Duration.ZERO, this::followNextHops);
    neighbours = new NeighbourCache(context, () -> rules.table);
    nextHops = new NextHopMonitor(context, neighbours, failoverTask::request);
    advertisements = new RouterAdvertisements(context);
    responder = new Responder(context, () -> rules, this::need, nextHops::heard);
  }

  void start() {
    reconciler.dependsOn(
        Input.HOSTS,
        Input.PORTS_OF_HOSTS,
        Input.map(neighbours.winners),
        ruleLimit,
        demand,
        guarded.affecting((fact, outdated) -> outdated.request(fact.host())));
    context.configure(
        RouterApp.Settings.DEFAULT,
        changed -> {
          settings = changed;
          rebuild();
          advertisements.configure(rules.table.subnets());
        });
    CoalescingTask rebuildSoon = new CoalescingTask(context, REBUILD_DELAY, this::rebuild);
    dynamicRoutes.onChange((shard, routes) -> rebuildSoon.request());
    failoverTask.runOn(CoalescingTask::isTopologyChange);
    context.every(NextHopMonitor.INTERVAL, () -> nextHops.check(rules.table));
    context.reportPendingWork(() -> rebuildSoon.isRequested() || failoverTask.isRequested());
    context.onPacketIn(PacketKind.COPY, this::onCopy);
    context.onPacketIn(PacketKind.ORDINARY, advertisements::handle);
    context.onPacketIn(PacketKind.ORDINARY, responder::handle);
    context.onPacketIn(PacketKind.EXPIRED_TTL, responder::handle);
  }

  private synchronized void rebuild() {
    hasAllRoutes = context.hasCaughtUp();
    RoutingTable table =
        settings.table(dynamicRoutes.all().values().stream().flatMap(List::stream).toList());
    rules =
        new RouterRules(
            table,
            NextHopMonitor.answering(table, context.network()),
            settings.forwards().stream().map(PortForward::parse).toList());
    reconciler.setPlanner(this::plan);
    publisher.setDesired(() -> table.subnets().stream().flatMap(this::factsAbout));
  }

  private Stream<Record> factsAbout(Subnet subnet) {
    List<Record> facts = new ArrayList<>();
    facts.add(new Gateway(subnet.prefix(), subnet.gateway(), RouterApp.MAC, subnet.vlan()));
    subnet.responders().forEach(each -> facts.add(each.fact()));
    Topology topology = context.network().topology();
    for (Host host : subnet.isOutside() ? topology.hosts() : List.<Host>of()) {
      if (subnet.contains(host)
          && topology.switches().get(host.location().dpid()).hasOvsExtensions()) {
        facts.add(guardOf(host));
        if (context.rules().isInstalled(NatRules.translation(host))) {
          facts.add(new GuardInPlace(HostKey.of(host), host.location().dpid()));
        }
      }
    }
    return facts.stream();
  }

  /**
   * Without this fact, packets would reach an outside host with their inside addresses when it
   * moves.
   */
  private static GuardedHost guardOf(Host host) {
    return new GuardedHost(HostKey.of(host), NatRules.translation(host).match());
  }

  private void followNextHops() {
    if (!NextHopMonitor.answering(rules.table, context.network()).equals(rules.answering)) {
      rebuild();
    }
  }

  private boolean onCopy(PacketIn packet, Switch from) {
    EthernetFrame.parse(packet.data())
        .ifPresent(frame ->
            frame
                .claimedAddress()
                .filter(address ->
                    rules
                        .table
                        .subnetOfNeighbour(address)
                        .filter(subnet -> subnet.vlan() == frame.vlan())
                        .isPresent())
                .ifPresent(
                    address -> neighbours.claimed(address, frame.src(), packet.receivedAt())));
    return false;
  }

  private RuleSteps plan(NetworkView image, Consumer<DatapathId> outdated) {
    // A restarted replica must not remove the routes that it has applied but not read yet.
    if (!hasAllRoutes && context.hasCaughtUp()) {
      rebuild();
    }
    if (demand.update(image.topology())) {
      image.topology().switches().keySet().forEach(outdated);
    }
    return new Steps(image);
  }

  private List<HostKey> ownersOf(InetAddress address) {
    return Lists.transform(context.network().topology().hostsWith(address), HostKey::of);
  }

  private void need(DatapathId dpid, InetAddress nextHop) {
    needs.add(new Need(dpid, nextHop));
    ownersOf(nextHop).forEach(host -> reconciler.request(dpid, host));
  }

  /** The rules for one image of the network. */
  private final class Steps implements RuleSteps {
    private final NetworkView image;

    Steps(NetworkView image) {
      this.image = image;
    }

    @Override
    public Step<DesiredRules> forSwitch(SwitchInfo sw) {
      return Step.done(rules.common(sw));
    }

    @Override
    public Collection<HostKey> hostsOn(SwitchInfo sw) {
      return settings.subnets().isEmpty()
          ? List.of()
          : Lists.transform(image.topology().hosts(), HostKey::of);
    }

    @Override
    public Step<List<FlowRule>> forHost(SwitchInfo sw, HostKey key) {
      Topology topology = image.topology();
      Optional<Host> known = topology.hostSeenFrom(sw.id(), key);
      if (known.isEmpty() || !sw.hasOvsExtensions()) {
        return Step.done(List.of());
      }
      Host host = known.get();
      Optional<Subnet> outside = rules.nat.outsideOf(host);
      List<FlowRule> all = new ArrayList<>();
      if (host.location().dpid().equals(sw.id())) {
        all.addAll(rules.reversePaths.forSender(host));
      }
      outside.ifPresent(subnet -> all.addAll(rules.nat.forNeighbour(sw.id(), host, subnet)));
      if (outside.isPresent() && !isTranslated(host)) {
        return Step.waiting(all, new Wait.Confirmation(host.location().dpid()));
      }
      host.addresses().stream()
          .filter(address -> neighbours.ownerOf(address).map(HostKey::of).equals(Optional.of(key)))
          .sorted(Comparator.comparing(InetAddress::getHostAddress))
          .flatMap(address -> neighbourRules(sw.id(), address, host))
          .forEach(all::add);
      return Step.done(all);
    }

    private Stream<FlowRule> neighbourRules(DatapathId dpid, InetAddress address, Host host) {
      return rules.neighbourRules(dpid, address, host).stream()
          .filter(rule ->
              demand.wants(
                  rule.key(),
                  host,
                  needs.contains(new Need(dpid, address)),
                  context.rulesIn(image)))
          .map(rule ->
              rule.toBuilder().idleTimeoutSeconds(demand.timeoutSeconds(dpid, host)).build());
    }

    /** No packet may start for the outside before its last switch translates it. */
    private boolean isTranslated(Host host) {
      return context.rulesIn(image).isInstalled(NatRules.translation(host))
          && guarded.all().contains(guardOf(host));
    }
  }
}
