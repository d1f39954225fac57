package io.vantage.testbed.lab;

import java.net.InetAddress;
import java.time.Duration;
import java.util.List;

/**
 * A data plane under control: real Open vSwitch in Mininet, or emulated switches. Methods block up
 * to a deadline of their own; not thread-safe.
 */
public interface LabNetwork extends AutoCloseable {
  /** Returns the size of the network that was built. */
  Size size();

  /** Pings between every ordered pair of hosts, with up to two attempts. */
  PingReport pingAll();

  /**
   * Sends one ARP request from each of the given hosts, all at once, and waits for the replies.
   *
   * @param askers the addresses of the hosts
   * @return the round-trip time of each request that was answered within the timeout
   */
  List<Duration> timeArpRequests(List<InetAddress> askers, InetAddress wanted, Duration timeout);

  /** Removes everything that was built. */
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
