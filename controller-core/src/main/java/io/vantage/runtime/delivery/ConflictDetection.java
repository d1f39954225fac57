package io.vantage.runtime.delivery;

import io.vantage.model.ConnectPoint;
import io.vantage.model.MacAddress;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.EthernetHeader;
import io.vantage.northbound.ExpiringSet;
import io.vantage.northbound.PortRateLimiter;
import java.net.InetAddress;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Remembers which hosts are checking whether an IPv4 address is free (address conflict detection,
 * RFC 5227). The controller must not send ARP requests for that address meanwhile, because the host
 * would mistake them for a conflict. Thread-safe.
 */
public final class ConflictDetection {
  private static final int MAX_CHECKS = 4096;

  /**
   * How long a check is remembered. A host needs 4 to 6 s for its check (RFC 5227, section 2.1).
   */
  private static final Duration LIFETIME = Duration.ofSeconds(10);

  private final ExpiringSet<Check> checks;
  private final PortRateLimiter rateLimiter;

  private record Check(MacAddress mac, int vlan, InetAddress address) {}

  public ConflictDetection(LongSupplier nanoTime) {
    this.checks = new ExpiringSet<>(MAX_CHECKS, LIFETIME, nanoTime);
    this.rateLimiter =
        new PortRateLimiter("ARP probes", MAX_CHECKS / 8, LIFETIME.dividedBy(500), nanoTime);
  }

  /**
   * Returns whether a host is checking an address.
   *
   * @param mac the host, or the broadcast address for any host
   */
  public boolean isChecking(MacAddress mac, int vlan, InetAddress address) {
    return checks.contains(new Check(mac, vlan, address));
  }

  /** Inspects a frame, which may show that a host checks an address or has begun to use it. */
  public void inspect(byte[] frame, ConnectPoint from) {
    if (EthernetHeader.isMulticast(EthernetHeader.dst(frame))) {
      EthernetFrame.parse(frame)
          .filter(parsed -> parsed.ethType() == EthernetFrame.ARP)
          .ifPresent(arp -> inspect(arp, from));
    }
  }

  private void inspect(EthernetFrame arp, ConnectPoint from) {
    arp.probedAddress()
        .filter(
            address -> !isChecking(arp.src(), arp.vlan(), address) && rateLimiter.tryAcquire(from))
        .ifPresent(address -> {
          checks.add(new Check(arp.src(), arp.vlan(), address));
          checks.add(new Check(MacAddress.BROADCAST, arp.vlan(), address));
        });
    arp.claimedAddress()
        .ifPresent(address -> checks.remove(new Check(arp.src(), arp.vlan(), address)));
  }
}
