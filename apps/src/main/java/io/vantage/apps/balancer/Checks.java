package io.vantage.apps.balancer;

import io.vantage.apps.support.Neighbours;
import io.vantage.model.Action;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Host;
import io.vantage.model.PacketIn;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.Payload.Arp;
import io.vantage.model.packet.Payload.Ip;
import io.vantage.model.packet.TcpSegment;
import io.vantage.network.Topology;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.AppMap;
import io.vantage.northbound.ExpiringSet;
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
 * Checks which backends serve. The replica that leads a backend's switch probes it in the name of
 * the virtual address: with a TCP connection that it aborts at once, or else with ARP. The results
 * are committed, so every replica knows them and the next leader continues from there.
 */
final class Checks {
  /** Source port of the connections that checks open; no service may use it. */
  static final int PORT = 65_535;

  private static final Logger LOG = LoggerFactory.getLogger(Checks.class);
  private static final int MAX_SEARCHED = 6400; // all hosts of all services
  private static final Duration SEARCH = Duration.ofSeconds(5);

  private final AppContext context;

  /**
   * Has an entry for each healthy server, with a key such as {@code 10.0.0.1:80}. The values are
   * unused.
   */
  private final AppMap<String> serving;

  private final ConcurrentMap<String, Integer> unanswered = new ConcurrentHashMap<>();
  private final ExpiringSet<String> searched;

  /**
   * Creates the health checks.
   *
   * @param onChange is called when a backend becomes healthy or unhealthy
   */
  Checks(AppContext context, Runnable onChange) {
    this.context = context;
    this.serving = context.map("serving", Function.identity(), Function.identity());
    serving.onChange((server, value) -> onChange.run());
    this.searched = new ExpiringSet<>(MAX_SEARCHED, SEARCH, context::nanoTime);
  }

  boolean serves(Service service, Backend backend) {
    return serving.get(server(service, backend)).isPresent();
  }

  private static String server(Service service, Backend backend) {
    return server(backend.address(), service.tcpPort());
  }

  /** Returns the key of a checked port of a host, or of a checked host. */
  private static String server(InetAddress host, Optional<Integer> port) {
    return host.getHostAddress() + port.map(number -> ":" + number).orElse("");
  }

  /**
   * Checks all backends once. Must be called on the app's thread.
   *
   * @param misses number of consecutive unanswered checks after which a backend no longer serves
   */
  void ask(List<Service> services, int misses) {
    Set<String> servers = new HashSet<>();
    for (Service service : services) {
      for (Backend backend : service.backends()) {
        String server = server(service, backend);
        if (servers.add(server)) {
          ask(service, backend, server, misses);
        }
      }
    }
    unanswered.keySet().retainAll(servers);
  }

  /** Removes the servers that are no longer checked from the replicated state. */
  void forgetAllBut(List<Service> services) {
    Set<String> gone = new HashSet<>(serving.all().keySet());
    services.forEach(
        service -> service.backends().forEach(each -> gone.remove(server(service, each))));
    gone.forEach(serving::remove);
  }

  private void ask(Service service, Backend backend, String server, int misses) {
    Topology topology = context.network().topology();
    Optional<Host> host = backend.host(topology);
    Optional<Switch> near = host.flatMap(known -> context.switchOf(known.location().dpid()));
    boolean serves = serving.get(server).isPresent();
    if (near.isPresent()) {
      // A port that goes down may be that of a host that restarts: its program comes up later.
      boolean isThere = Neighbours.isReachable(host.get(), topology, context.paths());
      int missed = Math.max(unanswered.merge(server, 1, Integer::sum) - 1, isThere ? 0 : misses);
      if (serves && missed >= misses) {
        String why = isThere ? missed + " checks unanswered" : "its port is down";
        LOG.warn("{} of {} no longer serves: {}", server, service.name(), why);
        serving.remove(server);
      }
      int port = host.get().location().port();
      near.get().packetOut(question(service, backend, host.get()), to(port));
    } else if (serves && host.isEmpty() && context.leadsCluster()) {
      // Nobody can ask it. Once it no longer serves, checks search for it.
      if (unanswered.merge(server, 1, Integer::sum) > misses) {
        LOG.warn("{} of {} no longer serves: its host is gone", server, service.name());
        serving.remove(server);
      }
    } else {
      unanswered.remove(server);
    }
    if (!serves && context.leadsCluster() && searched.add(server)) {
      // The host may not have been seen yet, or may have moved silently.
      byte[] search = Frames.arpRequest(Balancer.MAC, service.address(), backend.address(), 0);
      context.broadcast(search, host.map(Host::location).orElse(ConnectPoint.NOWHERE));
    }
  }

  /** The sequence number of a SYN comes back with its answer, which identifies the backend. */
  private byte[] question(Service service, Backend backend, Host host) {
    if (service.tcpPort().isEmpty()) {
      return Frames.arpRequest(Balancer.MAC, service.address(), backend.address(), host.vlan());
    }
    int port = service.tcpPort().get();
    TcpSegment first = new TcpSegment(PORT, port, backend.number(), 0, TcpSegment.SYN);
    return Frames.tcp(
        host.mac(), Balancer.MAC, host.vlan(), service.address(), backend.address(), first);
  }

  /**
   * Checks whether a packet to a virtual address is an answer. Runs on the event loop of its
   * switch.
   */
  void hear(EthernetFrame frame, PacketIn packet, Switch from, List<Service> services) {
    if (frame.payload() instanceof Arp arp) {
      answered(server(arp.senderAddress(), Optional.empty()));
      return;
    }
    Optional<TcpSegment> answer =
        TcpSegment.parse(packet.data(), frame)
            .filter(got -> got.dstPort() == PORT && got.is(TcpSegment.SYN | TcpSegment.ACK));
    if (answer.isPresent() && frame.payload() instanceof Ip ip) {
      int port = answer.get().srcPort();
      TcpSegment end = new TcpSegment(PORT, port, answer.get().acknowledged(), 0, TcpSegment.RST);
      asked(answer.get(), ip.dst(), services)
          .ifPresent(
              backend -> {
                answered(server(backend, Optional.of(port)));
                from.packetOut(
                    Frames.tcp(frame.src(), Balancer.MAC, frame.vlan(), ip.dst(), backend, end),
                    to(packet.inPort()));
              });
    }
  }

  private static Optional<InetAddress> asked(
      TcpSegment answer, InetAddress asker, List<Service> services) {
    return services.stream()
        .filter(service -> service.address().equals(asker))
        .flatMap(service -> service.backends().stream())
        .filter(backend -> backend.number() == answer.acknowledged() - 1)
        .map(Backend::address)
        .findFirst();
  }

  private void answered(String server) {
    boolean asked = unanswered.computeIfPresent(server, (same, missed) -> 0) != null;
    if (asked && serving.get(server).isEmpty()) {
      LOG.info("{} serves", server);
      serving.put(server, "");
    }
  }

  private static List<Action> to(int port) {
    return List.of(new Action.Output(port));
  }
}
