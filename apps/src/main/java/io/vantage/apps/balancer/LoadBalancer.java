package io.vantage.apps.balancer;

import io.vantage.apps.facts.ServiceAddress;
import io.vantage.apps.policy.Policy;
import io.vantage.apps.policy.SecondPass;
import io.vantage.apps.support.Neighbours;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Host;
import io.vantage.model.IpPrefix;
import io.vantage.model.MacAddress;
import io.vantage.model.Port;
import io.vantage.model.PortNumbers;
import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.Stage;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.packet.Payload.Arp;
import io.vantage.model.packet.Payload.Ip;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FieldSlice;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.model.rule.Purpose;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.DesiredRules;
import io.vantage.northbound.FactPublisher;
import io.vantage.northbound.Input;
import io.vantage.northbound.InternalContext;
import io.vantage.northbound.PacketKind;
import io.vantage.northbound.RuleReconciler;
import io.vantage.northbound.Switch;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Runs the {@link Balancer} app on one replica. It computes the rules and groups of the services,
 * answers ARP for their addresses, and runs the health checks.
 */
final class LoadBalancer {

  /**
   * How long a change of the settings waits for new backends to answer their first health check.
   */
  private static final Duration FIRST_CHECK_TIMEOUT = Duration.ofSeconds(1);

  private static final int BUCKET_WEIGHT = 1000;
  private static final Duration TICK = Duration.ofMillis(100);

  private volatile Balancer.Settings settings = Balancer.Settings.DEFAULT;
  private volatile List<Service> services = List.of();
  private final InternalContext context;
  private final HealthChecks checks;
  private final RuleReconciler reconciler;
  private final FactPublisher facts;
  private final Neighbours neighbours;
  private volatile long nextCheckNanos;
  private volatile long settingsChangedNanos;

  LoadBalancer(InternalContext context) {
    this.context = context;
    neighbours = new Neighbours(context);
    checks = new HealthChecks(context);
    facts = new FactPublisher(context);
    reconciler =
        RuleReconciler.onLeader(context).dependsOn(Input.TOPOLOGY, Input.map(checks.healthy));
  }

  void start() {
    context.configure(Balancer.Settings.DEFAULT, this::applySettings);
    context.onPacketIn(PacketKind.ORDINARY, this::handle);
    context.every(TICK, this::check);
    context.reportPendingWork(
        () -> newServices().stream().anyMatch(each -> !checks.unhealthyBackends(each).isEmpty()));
  }

  private void applySettings(Balancer.Settings changed) {
    settings = changed;
    nextCheckNanos = context.nanoTime();
    services = Balancer.Settings.parse(changed.services());
    settingsChangedNanos = context.nanoTime();
    facts.setDesired(() ->
        services.stream()
            .flatMap(
                each -> Stream.of(new ServiceAddress(each.address()), each.responder().fact())));
    reconciler.setDesired(this::desiredRules);
    context.schedule(FIRST_CHECK_TIMEOUT, reconciler::request);
    if (context.leadsCluster()) {
      // If a real host uses a virtual address, the host answers this ARP request. The host then
      // becomes known, and the check of the settings reports the conflict.
      for (Service service : services) {
        context.broadcast(
            Frames.whoHas(MacAddress.BROADCAST, service.address(), 0), ConnectPoint.NOWHERE);
      }
    }
  }

  private void check() {
    long now = context.nanoTime();
    if (now - nextCheckNanos < 0) {
      // The first round only finds a silent host, so do not wait a whole interval to probe it.
      newServices().forEach(service -> checks.checkUnhealthy(service, settings.misses()));
      return;
    }
    nextCheckNanos = now + TimeUnit.MILLISECONDS.toNanos(settings.checkMillis());
    checks.check(services, settings.misses());
    if (context.leadsCluster()) {
      // Queue the work, so that it runs after any pending notification of new settings.
      context.schedule(Duration.ZERO, () -> checks.retainOnly(services));
    }
  }

  private DesiredRules desiredRules(SwitchInfo sw, Topology topology) {
    if (!sw.hasOvsExtensions()) {
      return DesiredRules.NOTHING;
    }
    // Keep the current rules. No path from a disconnected switch is known, so new rules cannot be
    // computed, but the current ones may still work.
    if (!sw.connected() || awaitsFirstCheck()) {
      return context.rules().on(sw.id());
    }
    boolean isEdgeSwitch = Policy.isAtEdge(context, sw, topology, Port::up);
    List<FlowRule> rules = new ArrayList<>();
    List<Group> groups = new ArrayList<>();
    if (isEdgeSwitch && !services.isEmpty()) {
      rules.addAll(SecondPass.rules(sw));
    }
    for (Service service : services) {
      Map<Backend, Group.Bucket> bucketByBackend = new HashMap<>();
      for (Backend backend : service.backends()) {
        Optional<Host> host =
            backend
                .host(topology)
                .filter(found -> Neighbours.isReachable(found, topology, context.paths()))
                .filter(
                    found -> topology.switches().get(found.location().dpid()).hasOvsExtensions());
        if (host.filter(found -> found.location().dpid().equals(sw.id())).isPresent()) {
          rules.add(replyRule(service, backend, sw));
        }
        host.filter(known -> checks.isHealthy(service, backend))
            .filter(known ->
                context.paths().toHost(new ConnectPoint(sw.id(), 0), known.location()).isPresent())
            .ifPresent(known -> bucketByBackend.put(backend, bucketFor(backend, known)));
      }
      if (isEdgeSwitch) {
        rules.addAll(requestRules(service, sw, !bucketByBackend.isEmpty()));
        rules.addAll(service.responder().rules(sw));
        List<Group.Bucket> buckets =
            BucketAssignment.of(service.backends(), bucketByBackend::containsKey).stream()
                .map(bucketByBackend::get)
                .toList();
        groups.add(
            new Group(
                sw.id(),
                service.group(),
                Group.Type.SELECT,
                withStableHash(buckets),
                Balancer.NAME));
      }
    }
    return new DesiredRules(rules, List.of(), groups);
  }

  /**
   * Returns whether to keep the current rules until new backends have answered their first check.
   * Otherwise a service whose backends are all new would briefly drop all connections.
   */
  private boolean awaitsFirstCheck() {
    return newServices().stream()
        .anyMatch(service -> checks.unhealthyBackends(service).equals(service.backends()));
  }

  /** Returns the services while their backends still have time for the first answer, or none. */
  private List<Service> newServices() {
    return context.nanoTime() - settingsChangedNanos < FIRST_CHECK_TIMEOUT.toNanos()
        ? services
        : List.of();
  }

  /** Returns a bucket that sets the backend's addresses as the destination of a packet. */
  private static Group.Bucket bucketFor(Backend backend, Host host) {
    List<Action> actions = new ArrayList<>();
    actions.add(new Action.SetField(Field.ETH_DST.is(host.mac())));
    actions.add(new Action.SetField(Field.IP_DST.is(IpPrefix.of(backend.address()))));
    actions.addAll(SecondPass.START_ACTIONS);
    return new Group.Bucket(1, PortNumbers.ANY, actions);
  }

  /**
   * Makes Open vSwitch choose a bucket from the packet's headers. Normally, it takes the datapath's
   * hash, which Linux draws anew when a TCP connection retransmits. It uses the headers if the
   * weights need more than 256 hash values (ovs-ofctl(8), selection_method). So we add a bucket
   * whose share is negligible.
   */
  private static List<Group.Bucket> withStableHash(List<Group.Bucket> buckets) {
    return Stream.concat(
            buckets.stream()
                .map(each -> new Group.Bucket(BUCKET_WEIGHT, each.watchPort(), each.actions())),
            buckets.stream().limit(1))
        .toList();
  }

  /**
   * The hash of Open vSwitch covers MAC addresses, but no UDP ports. So we copy the client's port
   * into the destination's MAC address, which the bucket overwrites anyway.
   */
  private List<FlowRule> requestRules(Service service, SwitchInfo sw, boolean hasBackend) {
    Purpose purpose =
        hasBackend
            ? Purpose.internal("service " + service.name())
            : Purpose.rejection("no backend of the service answers its checks");
    Match requests = service.requestMatch();
    Action balance = new Action.ToGroup(service.group());
    FlowRule plain = rule(sw, requests, purpose).actions(balance).build();
    if (!requests.overlaps(Match.of(MatchField.IPV4, MatchField.UDP))) {
      return List.of(plain);
    }
    FlowRule.Builder udp =
        plain.toBuilder()
            .actions(
                new Action.Move(
                    FieldSlice.of(Field.UDP_SRC),
                    new FieldSlice(Field.ETH_DST, 0, Field.UDP_SRC.width())),
                balance);
    return requests.get(Field.IP_PROTO).isPresent()
        ? List.of(udp.build())
        : List.of(
            plain, udp.match(requests.and(MatchField.UDP)).priority(plain.priority() + 1).build());
  }

  private FlowRule replyRule(Service service, Backend backend, SwitchInfo sw) {
    return rule(
            sw,
            service.replyMatch(backend),
            Purpose.internal("replies of the service " + service.name()))
        .actions(new Action.SetField(Field.IP_SRC.is(IpPrefix.of(service.address()))))
        .gotoTable(sw.tableAfter(Stage.SERVICES))
        .build();
  }

  private FlowRule.Builder rule(SwitchInfo sw, Match match, Purpose purpose) {
    return DesiredRules.rule(sw, Stage.SERVICES, TableLayout.SERVICE_PRIORITY, match, purpose);
  }

  /**
   * Handles the packets to a virtual address that reach the controller: ARP requests, replies to
   * health checks, and packets for a service without a healthy backend.
   */
  private boolean handle(PacketIn packet, Switch from) {
    Optional<EthernetFrame> parsed = EthernetFrame.parse(packet.data());
    if (parsed.isPresent() && parsed.get().src().equals(Balancer.MAC)) {
      // This is our own ARP request, which came back over a link that is not known yet.
      return true;
    }
    if (parsed.isEmpty() || !isForService(parsed.get())) {
      return false;
    }
    EthernetFrame frame = parsed.get();
    if (frame.payload() instanceof Arp arp) {
      if (context.isEdge(packet.receivedAt())) {
        neighbours.learnSender(frame, packet.receivedAt());
      }
      if (arp.operation() == Arp.REQUEST) {
        List<Action> back = List.of(new Action.Output(packet.inPort()));
        return from.packetOut(Neighbours.answer(frame, Balancer.MAC), back);
      }
    }
    checks.onPacket(frame, packet, from, services);
    return true;
  }

  private boolean isForService(EthernetFrame frame) {
    if (frame.vlan() != 0) {
      return false;
    }
    if (frame.payload() instanceof Arp arp) {
      return !arp.senderAddress().equals(arp.targetAddress()) && isVirtual(arp.targetAddress());
    }
    return frame.payload() instanceof Ip ip && isVirtual(ip.dst());
  }

  private boolean isVirtual(InetAddress address) {
    return services.stream().anyMatch(service -> service.address().equals(address));
  }
}
