package io.vantage.testbed.demo;

import static com.google.common.base.Preconditions.checkState;

import com.google.common.math.Quantiles;
import com.google.common.net.InetAddresses;
import io.vantage.testbed.lab.LabNetwork;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Measures the controller's response time as hosts see it. The hosts send ARP requests for the
 * address of the built-in DHCP server, because the controller answers these itself. So the time is
 * that of one packet-in to the switch's master and one packet-out back. Not thread-safe.
 */
final class ResponseTimer {
  private static final InetAddress SERVER = InetAddresses.forString("10.255.255.254");

  /** The settings that make the app "dhcp" answer the requests. */
  static final Map<String, String> DHCP_SETTINGS =
      Map.of(
          "subnet", "10.0.0.0/8",
          "first", "10.255.255.1",
          "last", "10.255.255.100",
          "server", SERVER.getHostAddress());

  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration PAUSE = Duration.ofMillis(50);

  private final LabNetwork network;
  private final List<InetAddress> hosts;
  private int requests;

  /** Creates a timer whose requests come from the hosts with these addresses. */
  ResponseTimer(LabNetwork network, List<InetAddress> hosts) {
    this.network = network;
    this.hosts = List.copyOf(hosts);
  }

  /**
   * Sends one request from every host after a short pause, and returns the times of the replies.
   */
  List<Duration> send() throws InterruptedException {
    TimeUnit.NANOSECONDS.sleep(PAUSE.toNanos());
    requests += hosts.size();
    return network.timeArpRequests(hosts, SERVER, TIMEOUT);
  }

  /**
   * Sends one request from every host, and returns the mean response time in milliseconds.
   *
   * @throws IllegalStateException if a request is not answered
   */
  double sample() throws InterruptedException {
    List<Duration> times = send();
    checkState(
        times.size() == hosts.size(),
        "%s of %s packet-ins were not answered within %s s",
        hosts.size() - times.size(),
        hosts.size(),
        TIMEOUT.toSeconds());
    return times.stream().mapToLong(Duration::toNanos).average().orElseThrow() / 1e6;
  }

  /** Takes samples for the given time, and returns their median in milliseconds. */
  double measure(Duration time) throws InterruptedException {
    List<Double> samples = new ArrayList<>();
    long end = System.nanoTime() + time.toNanos();
    do {
      samples.add(sample());
    } while (System.nanoTime() < end);
    return Quantiles.median().compute(samples);
  }

  /** Returns the number of requests that have been sent. */
  int requests() {
    return requests;
  }
}
