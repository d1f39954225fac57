package io.vantage.testbed.lab;

import java.net.InetAddress;
import java.time.Duration;
import java.util.List;

/**
 * A network of switches and hosts for a cluster to control, either Open vSwitch in Mininet or
 * emulated. Each method blocks until it is done or times out. Not thread-safe.
 */
public interface LabNetwork extends AutoCloseable {
  /** Returns the size of the network that was built. */
  Size size();

  /** Pings between every ordered pair of hosts, with up to two attempts. */
  PingReport pingAll();

  /**
   * Sends one ARP request from each of the given hosts, all at once, and waits for the replies.
   *
   * @param senders the addresses of the hosts
   * @return the round-trip time of each request that was answered within the timeout
   */
  List<Duration> timeArpRequests(List<InetAddress> senders, InetAddress target, Duration timeout);

  /** Removes the network. */
  @Override
  void close();

  /**
   * The size of a network.
   *
   * @param links undirected links between switches
   */
  record Size(int switches, int links, int hosts) {}

  /**
   * The result of {@link #pingAll}.
   *
   * @param firstTry number of pairs that were answered at the first attempt
   * @param unanswered some of the pairs that were never answered, such as {@code h1 -> h2}
   */
  record PingReport(long sent, long received, long firstTry, List<String> unanswered) {
    public double lossPercent() {
      return sent == 0 ? 0 : 100.0 * (sent - received) / sent;
    }
  }
}
