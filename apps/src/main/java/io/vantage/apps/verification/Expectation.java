package io.vantage.apps.verification;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.apps.policy.Endpoint;
import io.vantage.apps.policy.PolicyLine;
import io.vantage.apps.policy.TrafficSelector;
import io.vantage.model.Host;
import io.vantage.model.IpPrefix;
import io.vantage.model.MacAddress;
import io.vantage.model.MatchField;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.Frames;
import io.vantage.network.Topology;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a user expects of some traffic, such as {@code h1 to h5 tcp/80: denied}.
 *
 * @param from an endpoint that is a host stands for all its addresses
 * @param protocol IP protocol; ICMP stands for that of either family
 * @param port destination port of TCP or UDP, else 0
 */
public record Expectation(Endpoint from, Endpoint to, int protocol, int port, boolean allowed) {
  private static final Pattern LINE =
      Pattern.compile("(\\S+)\\s+to\\s+(\\S+)(?:\\s+(\\S+))?\\s*:\\s*([^\\s:]+)");
  private static final List<String> OUTCOMES = List.of("allowed", "denied");
  private static final int SOURCE_PORT = 49_152;
  private static final int PAYLOAD = 20;
  private static final int ECHO = 8;
  private static final int ECHO_V6 = 128;

  /** What becomes of traffic. */
  public enum Outcome {
    ALLOWED,
    DENIED,
    /** A host is not known, so there is no telling. */
    UNKNOWN
  }

  /**
   * The result of a test.
   *
   * @param reason where the packet arrives, or what drops it
   */
  public record Result(Outcome outcome, String reason) {}

  /**
   * Parses {@code FROM to TO [PROTOCOL[/PORT]]: allowed|denied}. A host is an IP address, a MAC
   * address, or Mininet's name for it: h5 is the host with the address 10.0.0.5.
   *
   * @throws IllegalArgumentException naming the invalid part
   */
  public static Expectation parse(String text) {
    Matcher line = LINE.matcher(text.strip());
    checkArgument(line.matches(), "must be like 'h1 to h5 tcp/80: denied'");
    String outcome = line.group(4);
    checkArgument(
        OUTCOMES.contains(outcome),
        "must end in allowed or denied, not '%s'%s",
        outcome,
        PolicyLine.hint(outcome, OUTCOMES));
    String[] traffic = Objects.requireNonNullElse(line.group(3), "ping").split("/", 2);
    checkArgument(
        !traffic[0].matches("\\d+"),
        "write tcp/%s or udp/%1$s for a port, or ip/%1$s for an IP protocol".formatted(traffic[0]));
    String name = traffic[0].equals("ip") ? traffic[traffic.length - 1] : traffic[0];
    MatchField protocol = name.equals("ping") ? MatchField.ICMP : TrafficSelector.protocol(name);
    boolean hasPorts = protocol.equals(MatchField.TCP) || protocol.equals(MatchField.UDP);
    checkArgument(
        hasPorts == (traffic.length == 2 && name.equals(traffic[0])),
        "tcp and udp need a port, such as tcp/80; other protocols have none");
    int port =
        hasPorts
            ? PolicyLine.number(
                traffic[1], 1, 0xffff, "the port must be from 1 to 65535, not " + traffic[1])
            : 0;
    Endpoint from = host(line.group(1));
    Endpoint to = host(line.group(2));
    checkArgument(!from.equals(to), "the hosts must differ");
    return new Expectation(from, to, protocol.number(), port, outcome.equals("allowed"));
  }

  private static Endpoint host(String text) {
    String rule = "'" + text + "' is not a host; write h1, or an IP or MAC address";
    Endpoint host = PolicyLine.parse(text, Endpoint::parse, Endpoint::isHost, rule);
    return text.startsWith("h") ? host : host.prefix().map(Endpoint::of).orElse(host);
  }

  /** Returns whether a result is the expected one. */
  public boolean isMetBy(Result result) {
    return result.outcome == (allowed ? Outcome.ALLOWED : Outcome.DENIED);
  }

  /**
   * Follows a packet for each pair of addresses, and each backend; returns the first unexpected
   * result, if any.
   */
  public Result test(DesiredNetwork network) {
    List<Host> senders = hosts(from, network.topology);
    List<Host> receivers = hosts(to, network.topology);
    Optional<Result> unknown =
        unknown(from, senders)
            .or(
                () ->
                    to.prefix().isPresent() && receivers.isEmpty()
                        ? Optional.empty()
                        : unknown(to, receivers));
    if (unknown.isPresent()) {
      return unknown.get();
    }

    MacAddress mac = receivers.isEmpty() ? MacAddress.ZERO : receivers.get(0).mac();
    List<Result> results = new ArrayList<>();
    for (List<InetAddress> ends : pairs(addresses(from, senders), addresses(to, receivers))) {
      String prefix = IpPrefix.of(ends.get(0)) + " to " + IpPrefix.of(ends.get(1)) + ": ";
      network
          .send(senders, frame(senders.get(0).mac(), mac, ends.get(0), ends.get(1)))
          .forEach(result -> results.add(new Result(result.outcome, prefix + result.reason)));
    }
    return results.stream()
        .filter(result -> !isMetBy(result))
        .findFirst()
        .or(() -> results.stream().findFirst())
        .orElse(
            new Result(
                Outcome.UNKNOWN, "no addresses of the same family are known for these hosts"));
  }

  private static List<Host> hosts(Endpoint end, Topology topology) {
    return end.prefix()
        .map(one -> topology.hostsWith(one.address()))
        .orElseGet(() -> end.hosts(topology));
  }

  private static Optional<Result> unknown(Endpoint end, List<Host> hosts) {
    long macs = hosts.stream().map(Host::mac).distinct().count();
    String reason =
        macs == 0
            ? "host " + end + " is not known; a host is known once it has sent something"
            : macs + " hosts have the address " + end + "; name one by its MAC address";
    return macs == 1 ? Optional.empty() : Optional.of(new Result(Outcome.UNKNOWN, reason));
  }

  /** A host has a link-local address, whether that has been seen or not. */
  private static List<InetAddress> addresses(Endpoint end, List<Host> hosts) {
    Set<InetAddress> all = new LinkedHashSet<>();
    end.prefix().ifPresent(own -> all.add(own.address()));
    if (end.isHost() && !hosts.isEmpty()) {
      hosts.stream()
          .flatMap(host -> host.addresses().stream())
          .sorted(Comparator.comparing(InetAddress::getHostAddress))
          .forEach(all::add);
      if (all.stream().noneMatch(InetAddress::isLinkLocalAddress)) {
        all.add(Frames.linkLocal(hosts.get(0).mac()));
      }
    }
    return List.copyOf(all);
  }

  /** A denial must hold for link-local addresses, too; nobody needs them while there are others. */
  private List<List<InetAddress>> pairs(List<InetAddress> sources, List<InetAddress> targets) {
    List<List<InetAddress>> pairs = new ArrayList<>();
    for (InetAddress target : targets) {
      boolean v4 = target instanceof Inet4Address;
      sources.stream()
          .filter(
              source ->
                  v4 == source instanceof Inet4Address
                      && !(v4 && protocol == MatchField.ICMPV6.number()))
          .forEach(source -> pairs.add(List.of(source, target)));
    }
    List<List<InetAddress>> usual =
        pairs.stream()
            .filter(ends -> ends.stream().noneMatch(InetAddress::isLinkLocalAddress))
            .toList();
    return allowed && !usual.isEmpty() ? usual : pairs;
  }

  private byte[] frame(
      MacAddress sender, MacAddress receiver, InetAddress source, InetAddress target) {
    boolean v4 = target instanceof Inet4Address;
    boolean isPing = protocol == MatchField.ICMP.number() || protocol == MatchField.ICMPV6.number();
    ByteBuffer packet =
        Frames.ip(isPing && !v4 ? MatchField.ICMPV6.number() : protocol, source, target, PAYLOAD);
    if (isPing) {
      packet.put((byte) (v4 ? ECHO : ECHO_V6));
    } else {
      packet.putShort((short) SOURCE_PORT).putShort((short) port);
    }
    return Frames.ethernet(
        receiver, sender, 0, v4 ? EthernetFrame.IPV4 : EthernetFrame.IPV6, packet.array());
  }
}
