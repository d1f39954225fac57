package io.vantage.testbed.lab;

import io.vantage.model.Link;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;

/**
 * A network of switches and hosts for a cluster to control, either Open vSwitch in Mininet or
 * emulated. Each method blocks until it is done or times out. Not thread-safe.
 */
public interface LabNetwork extends AutoCloseable {
  /** A ping counts as lost after this time, as it does for Mininet's {@code pingall}. */
  Duration PING_TIMEOUT = Duration.ofSeconds(10);

  /** Returns the size of the network that was built. */
  Size size();

  /** Sends one ping between every ordered pair of hosts. A lost ping is not repeated. */
  PingReport pingAll();

  /**
   * Starts to ping in the background. Each host of the first half pings one of the second half, so
   * with six hosts, h1 pings h4, h2 pings h5, and h3 pings h6.
   *
   * @param interval the time between two pings of one host
   */
  RunningPings startPings(Duration interval);

  /**
   * Sends one ARP request from each of the given hosts, all at once, and waits for the replies.
   *
   * @param senders the addresses of the hosts
   * @return the round-trip time of each request that was answered within the timeout
   */
  List<Duration> timeArpRequests(List<InetAddress> senders, InetAddress target, Duration timeout);

  /** Brings both ports of a link between switches up or down. */
  void setLinkState(Link link, boolean up);

  /** Removes the network. */
  @Override
  void close();

  /**
   * The size of a network.
   *
   * @param links undirected links between switches
   */
  record Size(int switches, int links, int hosts) {}

  /** Pings that run in the background. */
  interface RunningPings {
    /** Stops sending, and waits until each ping is answered or has timed out. */
    PingReport stop();
  }

  /**
   * The result of some pings.
   *
   * @param unanswered some of the pairs that have lost a ping, such as {@code h1 -> h2}
   */
  record PingReport(long sent, long received, List<String> unanswered) {
    public double lossPercent() {
      return sent == 0 ? 0 : 100.0 * (sent - received) / sent;
    }
  }
}
