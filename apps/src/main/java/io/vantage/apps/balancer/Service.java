package io.vantage.apps.balancer;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.apps.policy.Endpoint;
import io.vantage.apps.policy.Findings;
import io.vantage.apps.policy.PortRange;
import io.vantage.apps.policy.RuleList;
import io.vantage.apps.policy.TrafficSelector;
import io.vantage.apps.support.AddressResponder;
import io.vantage.apps.support.SettingLine;
import io.vantage.model.IpPrefix;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.network.topology.Topology;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A virtual address and the backends behind it.
 *
 * @param name the name in messages, such as {@code 10.0.0.100/tcp/80}
 * @param traffic the traffic to the address, optionally restricted to a protocol and a port
 */
record Service(String name, TrafficSelector traffic, List<Backend> backends) {

  /** The first byte of the lowest multicast address. No address from there on is unicast. */
  private static final int FIRST_MULTICAST = 224;

  Service {
    backends = List.copyOf(backends);
  }

  /**
   * Parses a line such as {@code dst=10.0.0.100 proto=tcp dport=80 to=10.0.0.1,10.0.0.2*3}.
   *
   * @throws IllegalArgumentException if the text is invalid. The message says which part is wrong
   */
  static Service parse(String text) {
    SettingLine line =
        SettingLine.parse(text, Set.of("dst", "proto", "dport", "to")).requireOnlyKeyValuePairs();
    TrafficSelector traffic = TrafficSelector.of(line);
    if (traffic.dst().prefix().filter(dst -> dst.isV4() && dst.isHost()).isEmpty()) {
      throw new IllegalArgumentException("dst must be an IPv4 address");
    }
    checkArgument(
        !traffic.protocol().equals(Optional.of(MatchField.ICMPV6)),
        "proto=icmpv6 is for IPv6 only");
    int firstByte = traffic.dst().prefix().orElseThrow().address().getAddress()[0] & 0xff;
    checkArgument(firstByte > 0 && firstByte < FIRST_MULTICAST, "dst must be a unicast address");
    checkArgument(
        traffic.dstPort().map(PortRange::isSingle).orElse(true), "dport must be a single port");
    if (traffic.dstPort().map(PortRange::first).equals(Optional.of(HealthChecks.PORT))) {
      throw new IllegalArgumentException(
          "dport must not be " + HealthChecks.PORT + ", because health checks use that port");
    }
    String name =
        Stream.of("dst", "proto", "dport")
            .flatMap(key -> line.value(key).stream())
            .collect(Collectors.joining("/"));
    String to = line.value("to").orElseThrow(SettingLine.missing("to"));
    return new Service(name, traffic, backends(to));
  }

  private static List<Backend> backends(String to) {
    List<Backend> backends = Arrays.stream(to.split(",", -1)).map(Backend::parse).toList();
    if (backends.stream().map(Backend::address).distinct().count() < backends.size()) {
      throw new IllegalArgumentException("'to=' lists a host twice");
    }
    if (backends.stream().mapToInt(Backend::weight).sum() > BucketAssignment.BUCKETS) {
      throw new IllegalArgumentException(
          "'to=': the weights must add up to at most " + BucketAssignment.BUCKETS);
    }
    return backends;
  }

  /**
   * Rejects two services whose packets a switch could not distinguish. That is the case if they
   * share the virtual address or a backend, and their protocols and ports overlap.
   *
   * @throws IllegalArgumentException if two services conflict, or a backend has a virtual address
   */
  static void requireDistinct(List<Service> services) {
    Set<InetAddress> virtual = services.stream().map(Service::address).collect(Collectors.toSet());
    for (int i = 0; i < services.size(); i++) {
      Service one = services.get(i);
      if (one.backends.stream().map(Backend::address).anyMatch(virtual::contains)) {
        throw new IllegalArgumentException(one.name + ": 'to=' must not contain a virtual address");
      }
      for (Service other : services.subList(0, i)) {
        checkArgument(
            !one.conflictsWith(other),
            "%s and %s share the address or a host, and a port",
            one.name,
            other.name);
      }
    }
  }

  private boolean conflictsWith(Service other) {
    Set<InetAddress> hosts = new HashSet<>(other.backends.stream().map(Backend::address).toList());
    return (address().equals(other.address())
            || backends.stream().map(Backend::address).anyMatch(hosts::contains))
        && overlap(traffic.protocol(), other.traffic.protocol())
        && overlap(traffic.dstPort(), other.traffic.dstPort());
  }

  private static boolean overlap(Optional<?> one, Optional<?> other) {
    return one.isEmpty() || other.isEmpty() || one.equals(other);
  }

  AddressResponder responder() {
    return new AddressResponder(Balancer.MAC, address(), 0);
  }

  InetAddress address() {
    return traffic.dst().prefix().orElseThrow().address();
  }

  /** Returns the TCP port for health checks, or empty if the service has none. */
  Optional<Integer> tcpPort() {
    boolean isTcp = traffic.protocol().equals(Optional.of(MatchField.TCP));
    return traffic.dstPort().filter(port -> isTcp).map(PortRange::first);
  }

  /**
   * Returns the ID of the service's select group. It is derived from the name, so that it stays the
   * same when the list of services changes.
   */
  int group() {
    return TableLayout.SERVICE_GROUPS
        | ((int) RuleList.cookie(name) & (TableLayout.SERVICE_GROUPS - 1));
  }

  /** Returns the match for packets from clients. */
  Match requestMatch() {
    return traffic
        .matches(
            /* v4= */ true, List.of(MatchField.UNTAGGED, Field.IP_DST.is(IpPrefix.of(address()))))
        .get(0);
  }

  /** Returns the match for packets from a backend. */
  Match replyMatch(Backend backend) {
    MatchField from = Field.IP_SRC.is(IpPrefix.of(backend.address()));
    return new TrafficSelector(
            Endpoint.ANY,
            Endpoint.ANY,
            /* bothWays= */ false,
            traffic.protocol(),
            traffic.dstPort(),
            Optional.empty(),
            Optional.empty())
        .matches(/* v4= */ true, List.of(MatchField.UNTAGGED, from))
        .get(0);
  }

  /** Checks the service against the network. */
  void check(Findings findings) {
    findings.requireAddressUnclaimed(address(), 0, Balancer.NAME);
    Topology topology = findings.topology();
    topology.hostsWith(address()).stream()
        .filter(host -> host.vlan() == 0 && topology.isUp(host.location()))
        .findFirst()
        .ifPresent(host ->
            findings.error(
                "host "
                    + host.mac()
                    + " at "
                    + host.location()
                    + " has this address, and the service cuts it off"));
    if (topology.connected().stream()
        .flatMap(dpid -> findings.network().groups(dpid).stream())
        .anyMatch(entry -> entry.group().id() == group() && entry.group().buckets().isEmpty())) {
      findings.warn("no backend answers its checks");
    }
    for (Backend backend : backends) {
      if (backend.host(topology).isEmpty()) {
        String why =
            topology.hostsWith(backend.address()).isEmpty()
                ? " has not been found yet"
                : " is in a segment or VLAN";
        findings.warn(backend.address().getHostAddress() + why + ", so it gets no connections");
      }
    }
  }
}
