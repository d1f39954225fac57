package io.vantage.apps.balancer;

import com.google.auto.service.AutoService;
import io.vantage.apps.policy.Findings;
import io.vantage.apps.policy.SecondPass;
import io.vantage.apps.support.CoalescingTask;
import io.vantage.apps.support.DesiredRules;
import io.vantage.apps.support.Neighbours;
import io.vantage.apps.support.RuleReconciler;
import io.vantage.apps.support.SettingLine;
import io.vantage.model.Action;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Field;
import io.vantage.model.FlowRule;
import io.vantage.model.Group;
import io.vantage.model.Host;
import io.vantage.model.IpPrefix;
import io.vantage.model.MacAddress;
import io.vantage.model.Match;
import io.vantage.model.PacketIn;
import io.vantage.model.Port;
import io.vantage.model.PortNumbers;
import io.vantage.model.Stage;
import io.vantage.model.SwitchInfo;
import io.vantage.model.TableLayout;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.Payload.Arp;
import io.vantage.model.packet.Payload.Ip;
import io.vantage.network.NetworkView;
import io.vantage.network.Topology;
import io.vantage.northbound.App;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.AppMap;
import io.vantage.northbound.CheckedSettings;
import io.vantage.northbound.Switch;
import io.vantage.path.Path;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Distributes connections to virtual addresses over the hosts that serve them. The client's switch
 * selects a host through a group of type {@code SELECT}, rewrites the packets to the host's address
 * and sends them on their way; from the next switch on, they are forwarded like any others. The
 * host's switch restores the virtual address in the answers.
 *
 * <p>Where the switch can, rewritten packets take a {@link SecondPass} through its tables instead.
 */
@AutoService(App.class)
public final class Balancer implements App {
  /** MAC address of all virtual addresses, given to hosts that ask for one. */
  static final MacAddress MAC = MacAddress.parse("02:56:4e:54:47:42");

  private static final String NAME = "balancer";

  /** How long a change of the settings waits for new hosts to answer their first check. */
  private static final Duration FIRST_CHECK = Duration.ofSeconds(1);

  private static final int MAX_SERVICES = 100;
  private static final Duration TICK = Duration.ofMillis(100);

  private volatile Settings settings = Settings.DEFAULT;
  private volatile List<Service> services = List.of();
  private volatile AppContext context;
  private volatile Checks checks;
  private volatile Neighbours neighbours;
  private volatile long nextCheckNanos;
  private volatile long changedNanos;

  /**
   * The settings.
   *
   * @param services such as {@code dst=10.0.0.100 proto=tcp dport=80 to=10.0.0.1,10.0.0.2*3}
   * @param checkMillis interval between checks of a host
   * @param misses number of consecutive unanswered checks after which a host gets no more
   *     connections
   */
  public record Settings(List<String> services, int checkMillis, int misses)
      implements CheckedSettings {
    public static final Settings DEFAULT = new Settings(List.of(), 1000, 3);

    public Settings {
      Service.requireDistinct(SettingLine.each("services", services, MAX_SERVICES, Service::parse));
      SettingLine.requireWithin("checkMillis", checkMillis, 100, 3_600_000);
      SettingLine.requireWithin("misses", misses, 1, 100);
      services = List.copyOf(services);
    }

    @Override
    public List<Finding> check(NetworkView network) {
      if (services.isEmpty()) {
        return List.of();
      }
      Findings findings = new Findings(network, "services");
      findings.eachLine(services, Service::parse, service -> service.check(findings));
      findings.checkSwitches(
          sw -> !sw.hasStages(), "hosts there can neither use services nor provide them");
      return findings.andRefusalsOf(NAME);
    }
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Optional<Record> defaultSettings() {
    return Optional.of(Settings.DEFAULT);
  }

  @Override
  public void start(AppContext given) {
    context = given;
    neighbours = new Neighbours(given);
    AppMap<String> serving = given.map("serving", Function.identity(), Function.identity());
    checks = new Checks(given, MAC, serving);
    RuleReconciler reconciler = new RuleReconciler(given, name(), CoalescingTask::isTopologyChange);
    given.configure(
        Settings.DEFAULT,
        changed -> {
          settings = changed;
          nextCheckNanos = given.nanoTime();
          services = SettingLine.each("services", changed.services, MAX_SERVICES, Service::parse);
          changedNanos = given.nanoTime();
          reconciler.want(this::desired);
          given.schedule(FIRST_CHECK, reconciler::request);
          if (given
              .leadsCluster()) { // a host that has a virtual address becomes known, and causes a
            // warning
            services.forEach(
                each ->
                    given.broadcast(
                        Frames.whoHas(MacAddress.BROADCAST, each.address(), 0),
                        ConnectPoint.NOWHERE));
          }
        });
    serving.onChange((server, state) -> reconciler.request());
    given.onPacketIn(this::handle);
    given.every(TICK, this::check);
  }

  private void check() {
    long now = context.nanoTime();
    if (now - nextCheckNanos < 0) {
      return;
    }
    nextCheckNanos = now + TimeUnit.MILLISECONDS.toNanos(settings.checkMillis);
    checks.ask(services, settings.misses);
    if (context.leadsCluster()) {
      // The leader has applied all settings, but this app may not have been notified yet: that
      // comes first.
      context.schedule(Duration.ZERO, () -> checks.forgetAllBut(services));
    }
  }

  private DesiredRules desired(SwitchInfo sw, Topology topology) {
    if (!sw.hasStages()) {
      return DesiredRules.NOTHING;
    }
    // No path from a disconnected switch is known, but its present rules may still work.
    if (!sw.connected() || awaitsFirstCheck()) {
      return DesiredRules.present(context.network(), sw.id(), name());
    }
    boolean edge = RuleReconciler.isAtEdge(context, sw, topology, Port::up);
    List<FlowRule> rules = new ArrayList<>();
    List<Group> groups = new ArrayList<>();
    if (edge && sw.canResubmit() && !services.isEmpty()) {
      rules.addAll(SecondPass.rules(sw, NAME));
    }
    for (Service service : services) {
      Map<Backend, Group.Bucket> ways = new HashMap<>();
      for (Backend backend : service.backends()) {
        Optional<Host> host =
            backend
                .host(topology)
                .filter(found -> Neighbours.isReachable(found, topology, context.paths()))
                .filter(found -> topology.table(found.location().dpid(), Stage.SERVICES) > 0);
        if (host.filter(near -> near.location().dpid().equals(sw.id())).isPresent()) {
          rules.add(answers(service, backend, sw));
        }
        host.filter(known -> checks.serves(service, backend))
            .flatMap(known -> way(sw, backend, known))
            .ifPresent(bucket -> ways.put(backend, bucket));
      }
      if (edge) {
        rules.add(requests(service, sw));
        List<Group.Bucket> buckets =
            BucketAssignment.of(service.backends(), ways::containsKey).stream()
                .map(ways::get)
                .toList();
        groups.add(new Group(sw.id(), service.group(), Group.Type.SELECT, buckets, name()));
      }
    }
    return new DesiredRules(rules, List.of(), groups);
  }

  /** A service whose hosts are all new would drop what both the old and the new settings serve. */
  private boolean awaitsFirstCheck() {
    return context.nanoTime() - changedNanos < FIRST_CHECK.toNanos()
        && services.stream()
            .anyMatch(
                service ->
                    service.backends().stream().noneMatch(each -> checks.serves(service, each)));
  }

  /** Returns a bucket that sends packets from a switch towards a backend, with its address. */
  private Optional<Group.Bucket> way(SwitchInfo from, Backend backend, Host host) {
    return context
        .paths()
        .toHost(new ConnectPoint(from.id(), 0), host.location())
        .map(Path::firstOutput)
        .map(
            out -> {
              List<Action> actions = new ArrayList<>();
              actions.add(new Action.SetField(Field.ETH_DST.is(host.mac())));
              actions.add(new Action.SetField(Field.IP_DST.is(IpPrefix.of(backend.address()))));
              actions.addAll(
                  from.canResubmit() ? SecondPass.BEGIN : List.of(new Action.Output(out.port())));
              return new Group.Bucket(1, PortNumbers.ANY, actions);
            });
  }

  private FlowRule requests(Service service, SwitchInfo sw) {
    return rule(sw, service.requests()).actions(new Action.ToGroup(service.group())).build();
  }

  private FlowRule answers(Service service, Backend backend, SwitchInfo sw) {
    return rule(sw, service.answers(backend))
        .actions(new Action.SetField(Field.IP_SRC.is(IpPrefix.of(service.address()))))
        .gotoTable(sw.tableAfter(Stage.SERVICES))
        .build();
  }

  private FlowRule.Builder rule(SwitchInfo sw, Match match) {
    return DesiredRules.rule(sw, Stage.SERVICES, TableLayout.SERVICE_PRIORITY, match, name());
  }

  /**
   * Handles packets to a virtual address that no group has handled: requests for its MAC address,
   * answers to checks, and packets for which no host serves.
   */
  private boolean handle(PacketIn packet, Switch from) {
    Optional<EthernetFrame> parsed = EthernetFrame.parse(packet.data());
    if (parsed.isPresent() && parsed.get().src().equals(MAC)) {
      return true; // Our own search for a backend, back over a link that is not known yet.
    }
    if (parsed.isEmpty() || !isForService(parsed.get())) {
      return false;
    }
    EthernetFrame frame = parsed.get();
    if (frame.payload() instanceof Arp arp) {
      if (context.isEdge(packet.receivedAt())) {
        neighbours.meet(frame, packet.receivedAt());
      }
      if (arp.operation() == Arp.REQUEST) {
        List<Action> back = List.of(new Action.Output(packet.inPort()));
        return from.packetOut(Neighbours.answer(frame, MAC), back);
      }
    }
    checks.hear(frame, packet, from, services);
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
