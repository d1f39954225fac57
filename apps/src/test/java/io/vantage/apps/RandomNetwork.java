package io.vantage.apps;

import com.google.common.collect.Lists;
import com.google.common.net.InetAddresses;
import io.vantage.apps.acl.Acl;
import io.vantage.apps.balancer.Balancer;
import io.vantage.apps.forwarding.Forwarding;
import io.vantage.apps.fragments.Fragments;
import io.vantage.apps.intent.Intent;
import io.vantage.apps.intent.IntentCodec;
import io.vantage.apps.intent.IntentId;
import io.vantage.apps.intent.Intents;
import io.vantage.apps.limits.Limits;
import io.vantage.apps.mirror.Mirror;
import io.vantage.apps.portsecurity.PortSecurity;
import io.vantage.apps.reactive.Reactive;
import io.vantage.apps.router.RouterApp;
import io.vantage.apps.segments.Segments;
import io.vantage.kit.Fabric;
import io.vantage.kit.FakeHost;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Link;
import io.vantage.model.MacAddress;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.MatchField;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkView;
import io.vantage.network.StateKey;
import io.vantage.network.topology.HostKey;
import io.vantage.northbound.App;
import io.vantage.northbound.DesiredRules;
import io.vantage.path.Constraints;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A small random network under the built-in apps, with random settings. The seed decides
 * everything.
 */
final class RandomNetwork implements AutoCloseable {
  private static final int PORTS = 24;

  final Fabric fabric;
  private final Random random;
  private final Acl acl = new Acl();
  private final PortSecurity portSecurity = new PortSecurity();
  private final Limits limits = new Limits();
  private final Mirror mirror = new Mirror();
  private final Segments segments = new Segments();
  private final Balancer balancer = new Balancer();
  private final RouterApp router = new RouterApp();
  private final Forwarding forwarding = new Forwarding();
  private final boolean isReactive;
  private final boolean hasPortSecurity;
  private final int[] usedPorts;
  private final List<FakeHost> hosts = new ArrayList<>();
  private final List<Link> links = new ArrayList<>();
  private final Set<Link> cutLinks = new HashSet<>();
  private final FakeHost analyser;
  private int sourcePort = 5000;

  RandomNetwork(long seed) {
    random = new Random(new SplittableRandom(seed).nextLong());
    isReactive = random.nextInt(6) == 0;
    // It stops hosts that move or change their address, so most networks do without it.
    hasPortSecurity = seed % 3 == 0;
    List<App> apps =
        Lists.newArrayList(
            new Fragments(), acl, limits, mirror, segments, balancer, router, new Intents());
    if (hasPortSecurity) {
      apps.add(portSecurity);
    }
    apps.add(isReactive ? new Reactive() : forwarding);
    fabric = new Fabric(apps.toArray(App[]::new));
    usedPorts = new int[2 + random.nextInt(4)];
    for (int i = 0; i < usedPorts.length; i++) {
      fabric.addSwitch(i + 1, PORTS);
      for (int j = i == 0 ? 0 : 1 + random.nextInt(2); j > 0; j--) {
        Link link = new Link(freePort(i), freePort(random.nextInt(i)));
        links.add(link);
        fabric.connect(link.from(), link.to());
      }
    }
    if (random.nextInt(5) == 0) {
      fabric.join(99, 2, freePort(0), freePort(usedPorts.length - 1));
    }
    analyser = fabric.addHost(99, freePort(0));
    fabric.advance(Duration.ofSeconds(3));
    for (int i = 0; i < 4; i++) {
      addHost();
    }
    fabric.advance(Duration.ofSeconds(2));
    for (int i = 0; i < 5; i++) {
      changeSettings();
    }
    fabric.advance(Duration.ofSeconds(5));
  }

  private ConnectPoint freePort(int sw) {
    return Fabric.at(sw + 1, ++usedPorts[sw]);
  }

  private <T> T oneOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private String oneOf(String... choices) {
    return oneOf(List.of(choices));
  }

  private String address() {
    return oneOf(hosts).address().getHostAddress();
  }

  private static InetAddress ip(String text) {
    return InetAddresses.forString(text);
  }

  private void addHost() {
    int number = hosts.size() + 1;
    FakeHost host = fabric.addHost(number, freePort(random.nextInt(usedPorts.length)));
    host.take(ip("10.0." + (1 + number % 2) + "." + number));
    hosts.add(host);
    announce(host);
  }

  private static void announce(FakeHost host) {
    host.send(Frames.announcement(host.mac(), host.address(), 0));
  }

  /** Makes one change, and describes it. No time passes. */
  String change() {
    FakeHost host = oneOf(hosts);
    Link link = oneOf(links);
    switch (random.nextInt(9)) {
      case 0, 1 -> {
        if (cutLinks.remove(link)) {
          fabric.mend(link.from(), link.to());
        } else {
          cutLinks.add(link);
          fabric.cut(link.from(), link.to());
        }
        return "the state of " + link;
      }
      case 2 -> {
        fabric.unplug(host.location());
        fabric.move(host, freePort(random.nextInt(usedPorts.length)));
        announce(host);
        return host.mac() + " moves";
      }
      case 3 -> {
        addHost();
        return "a new host";
      }
      case 4 -> {
        host.take(ip(oneOf(address(), "10.0.1.77")));
        announce(host);
        return host.mac() + " takes " + host.address();
      }
      case 5 -> {
        return addIntent(hosts.get(0), oneOf(hosts.subList(1, hosts.size())));
      }
      default -> {
        return changeSettings();
      }
    }
  }

  private String addIntent(FakeHost a, FakeHost b) {
    StateKey key = new StateKey(Intent.OWNER, StateKey.ofMap(Intents.MAP), "pair");
    String intent =
        IntentCodec.encode(
            new Intent.HostToHost(
                new IntentId(1),
                new HostKey(a.mac(), 0),
                new HostKey(b.mac(), 0),
                Constraints.NONE,
                random.nextBoolean()));
    fabric
        .network()
        .apply(
            new NetworkCommand.PutState(
                fabric.network().view().partitionOf(key),
                key,
                intent,
                NetworkCommand.PutState.ANY_VERSION));
    return intent;
  }

  private String selector() {
    return oneOf("src=", "dst=", "host=")
        + oneOf(address(), oneOf(hosts).mac().toString())
        + oneOf("", " proto=udp dport=7");
  }

  private List<String> lines(int max, Supplier<String> line) {
    return Stream.generate(line)
        .limit(random.nextInt(5) == 0 ? 0 : 1 + random.nextInt(max))
        .toList();
  }

  private String changeSettings() {
    if (hasPortSecurity && random.nextInt(5) == 0) {
      FakeHost host = oneOf(hosts);
      String ports = "ports=" + host.location();
      return configure(
          portSecurity,
          new PortSecurity.Settings(
              lines(1, () -> oneOf("trusted " + ports, ports + " mac=" + host.mac()))));
    }
    return switch (random.nextInt(isReactive ? 6 : 10)) {
      case 0, 1 ->
          configure(
              acl,
              new Acl.Settings(
                  lines(
                      3,
                      () ->
                          oneOf(
                              "allow reply",
                              "deny dst=10.0.1.0/24",
                              "allow " + selector(),
                              "deny " + selector())),
                  oneOf("edge", "all")));
      case 2 -> configure(limits, new Limits.Settings(lines(2, () -> selector() + " kbps=100000")));
      case 3 ->
          configure(
              mirror,
              new Mirror.Settings(
                  lines(2, () -> selector() + " switch=1 to=" + analyser.location().port())));
      case 4 ->
          configure(
              segments,
              new Segments.Settings(
                  lines(
                      1,
                      () ->
                          "a vlan=10 ports="
                              + oneOf(hosts).location()
                              + " hosts="
                              + oneOf(hosts).mac())));
      case 5 ->
          configure(
              balancer,
              new Balancer.Settings(lines(1, () -> "dst=10.0.1.100 to=" + address()), 500, 2));
      case 6 ->
          configure(
              forwarding,
              new Forwarding.Settings(random.nextBoolean(), "hops", oneOf(List.of(0, 1000)), true));
      default ->
          configure(
              router,
              new RouterApp.Settings(
                  List.of("10.0.1.254/24", "10.0.2.254/24" + oneOf("", " nat", " vlan=10")),
                  List.of(),
                  List.of()));
    };
  }

  private String configure(App app, Record settings) {
    fabric.configure(app, settings);
    return settings.toString();
  }

  /**
   * Sends switched, routed, balanced and broadcast datagrams for five seconds, and returns which
   * host has got which.
   */
  List<String> exchange() {
    List<FakeHost> receivers = Stream.concat(hosts.stream(), Stream.of(analyser)).toList();
    receivers.forEach(host -> host.received().clear());
    for (FakeHost from : hosts) {
      for (FakeHost to : hosts) {
        if (from != to) {
          send(from, to.mac(), to.address());
          send(from, MacAddress.parse("02:56:4e:52:54:52"), to.address());
        }
      }
      send(from, MacAddress.BROADCAST, ip("255.255.255.255"));
      send(from, MacAddress.parse("02:56:4e:54:47:42"), ip("10.0.1.100"));
    }
    fabric.advance(Duration.ofSeconds(5));
    return receivers.stream()
        .flatMap(host ->
            host.received().stream()
                .filter(frame -> new PacketFields(0, 0, frame).meets(MatchField.UDP))
                .map(frame -> host.mac() + " gets " + HexFormat.of().formatHex(frame)))
        .sorted()
        .toList();
  }

  private void send(FakeHost from, MacAddress mac, InetAddress to) {
    from.send(
        Frames.udp(
            mac,
            from.mac(),
            0,
            new Frames.Endpoint(from.address(), ++sourcePort),
            new Frames.Endpoint(to, 7 + random.nextInt(2)),
            new byte[8]));
  }

  /** Returns the stored rules that do not expire. */
  Set<FlowRule> rules() {
    NetworkView view = fabric.network().view();
    return view.topology().switches().keySet().stream()
        .flatMap(dpid -> DesiredRules.rulesOn(view, dpid, rule -> !rule.hasTimeout()))
        .collect(Collectors.toSet());
  }

  @Override
  public void close() {
    fabric.close();
  }
}
