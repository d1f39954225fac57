package io.vantage.apps.balancer;

import io.vantage.apps.support.Neighbours;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Host;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.packet.Payload.Arp;
import io.vantage.model.packet.Payload.Ip;
import io.vantage.model.packet.TcpSegment;
import io.vantage.model.rule.Action;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.AppMap;
import io.vantage.northbound.ExpiringSet;
import io.vantage.northbound.InternalContext;
import io.vantage.northbound.Switch;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the health of the backends. The master of a backend's switch sends it probes, with the
 * virtual address as their source. For a TCP service, the probe opens a connection and resets it at
 * once. For other services, the probe is an ARP request. The results are committed, so that every
 * replica knows them and a new leader can continue.
 */
final class HealthChecks {
  /** The TCP source port of health checks. No service may use it. */
  static final int PORT = 65_535;

  private static final Logger LOG = LoggerFactory.getLogger(HealthChecks.class);
  private static final int MAX_SEARCHED = 6400; // all hosts of all services
  private static final Duration SEARCH_INTERVAL = Duration.ofSeconds(5);

  private final InternalContext context;

  /**
   * Has an entry for each healthy server. A server is a backend's address and, for a TCP service,
   * its TCP port, such as {@code 10.0.0.1:80}. The values are unused.
   */
  final AppMap<String> healthy;

  private final ConcurrentMap<String, Integer> unansweredProbes = new ConcurrentHashMap<>();
  private final ExpiringSet<String> recentlySearched;

  HealthChecks(InternalContext context) {
    this.context = context;
    this.healthy = context.map("serving", Function.identity(), Function.identity());

    this.recentlySearched = new ExpiringSet<>(MAX_SEARCHED, SEARCH_INTERVAL, context::nanoTime);
  }

  boolean isHealthy(Service service, Backend backend) {
    return healthy.get(serverKey(service, backend)).isPresent();
  }

  List<Backend> unhealthyBackends(Service service) {
    return service.backends().stream().filter(each -> !isHealthy(service, each)).toList();
  }

  private static String serverKey(Service service, Backend backend) {
    return serverKey(backend.address(), service.tcpPort());
  }

  /**
   * Returns the key of a server: the address of the host, followed by the TCP port if there is one.
   */
  private static String serverKey(InetAddress host, Optional<Integer> port) {
    return host.getHostAddress() + port.map(number -> ":" + number).orElse("");
  }

  /**
   * Checks all backends once. Must be called on the app's thread.
   *
   * @param misses the number of consecutive unanswered checks after which a backend is unhealthy
   */
  void check(List<Service> services, int misses) {
    Set<String> servers = new HashSet<>();
    for (Service service : services) {
      for (Backend backend : service.backends()) {
        String server = serverKey(service, backend);
        if (servers.add(server)) {
          check(service, backend, server, misses);
        }
      }
    }
    unansweredProbes.keySet().retainAll(servers);
  }

  /**
   * Checks the unhealthy backends of one service between two rounds. Must be called on the app's
   * thread.
   */
  void checkUnhealthy(Service service, int misses) {
    unhealthyBackends(service)
        .forEach(each -> check(service, each, serverKey(service, each), misses));
  }

  /** Removes the servers that are no longer checked from the replicated state. */
  void retainOnly(List<Service> services) {
    Set<String> gone = new HashSet<>(healthy.all().keySet());
    services.forEach(
        service -> service.backends().forEach(each -> gone.remove(serverKey(service, each))));
    gone.forEach(healthy.asLeader()::remove);
  }

  private void check(Service service, Backend backend, String server, int misses) {
    Topology topology = context.network().topology();
    Optional<Host> host = backend.host(topology);
    Optional<Switch> sw = host.flatMap(known -> context.switchOf(known.location().dpid()));
    boolean isHealthy = healthy.get(server).isPresent();
    if (sw.isPresent()) {
      // A backend whose switch port is down is unhealthy at once. The host may be restarting, and
      // its port comes up before its server process does. So the backend must answer a probe before
      // it gets connections again.
      boolean isReachable = Neighbours.isReachable(host.get(), topology, context.paths());
      int missed =
          Math.max(unansweredProbes.merge(server, 1, Integer::sum) - 1, isReachable ? 0 : misses);
      if (isHealthy && missed >= misses) {
        String why = isReachable ? missed + " checks unanswered" : "its port is down";
        LOG.warn("{} of {} is unhealthy: {}", server, service.name(), why);
        healthy.remove(server);
      }
      int port = host.get().location().port();
      sw.get().packetOut(probeFrame(service, backend, host.get()), outputTo(port));
    } else if (isHealthy && host.isEmpty() && context.leadsCluster()) {
      // The host is unknown, so it cannot be probed. Once the backend is unhealthy, the code below
      // searches for the host with ARP.
      if (unansweredProbes.merge(server, 1, Integer::sum) > misses) {
        LOG.warn("{} of {} is unhealthy: its host is gone", server, service.name());
        healthy.asLeader().remove(server);
      }
    } else {
      unansweredProbes.remove(server);
    }
    if (!isHealthy && context.leadsCluster() && recentlySearched.add(server)) {
      // The host may not have been seen yet, or may have moved to another port without sending
      // anything.
      byte[] search = Frames.arpRequest(Balancer.MAC, service.address(), backend.address(), 0);
      context.broadcast(search, host.map(Host::location).orElse(ConnectPoint.NOWHERE));
    }
  }

  /**
   * Builds the frame of a health check. The sequence number of a SYN identifies the backend,
   * because the reply acknowledges it.
   */
  private byte[] probeFrame(Service service, Backend backend, Host host) {
    if (service.tcpPort().isEmpty()) {
      return Frames.arpRequest(Balancer.MAC, service.address(), backend.address(), host.vlan());
    }
    int port = service.tcpPort().get();
    TcpSegment syn = new TcpSegment(PORT, port, backend.number(), 0, TcpSegment.SYN);
    return Frames.tcp(
        host.mac(), Balancer.MAC, host.vlan(), service.address(), backend.address(), syn);
  }

  /**
   * Handles a packet to a virtual address, which may be the reply to a health check. Runs on the
   * event loop of the switch that sent the packet-in.
   */
  void onPacket(EthernetFrame frame, PacketIn packet, Switch from, List<Service> services) {
    if (frame.payload() instanceof Arp arp) {
      markHealthy(serverKey(arp.senderAddress(), Optional.empty()));
      return;
    }
    Optional<TcpSegment> answer =
        TcpSegment.parse(packet.data(), frame)
            .filter(segment ->
                segment.dstPort() == PORT && segment.hasFlags(TcpSegment.SYN | TcpSegment.ACK));
    if (answer.isPresent() && frame.payload() instanceof Ip ip) {
      int port = answer.get().srcPort();
      TcpSegment reset = new TcpSegment(PORT, port, answer.get().acknowledged(), 0, TcpSegment.RST);
      probedBackend(answer.get(), ip.dst(), services)
          .ifPresent(backend -> {
            markHealthy(serverKey(backend, Optional.of(port)));
            from.packetOut(
                Frames.tcp(frame.src(), Balancer.MAC, frame.vlan(), ip.dst(), backend, reset),
                outputTo(packet.inPort()));
          });
    }
  }

  private static Optional<InetAddress> probedBackend(
      TcpSegment answer, InetAddress virtualAddress, List<Service> services) {
    return services.stream()
        .filter(service -> service.address().equals(virtualAddress))
        .flatMap(service -> service.backends().stream())
        .filter(backend -> backend.number() == answer.acknowledged() - 1)
        .map(Backend::address)
        .findFirst();
  }

  private void markHealthy(String server) {
    boolean wasProbed = unansweredProbes.computeIfPresent(server, (same, missed) -> 0) != null;
    if (wasProbed && healthy.get(server).isEmpty()) {
      LOG.info("{} is healthy", server);
      healthy.put(server, "");
    }
  }

  private static List<Action> outputTo(int port) {
    return List.of(new Action.Output(port));
  }
}
