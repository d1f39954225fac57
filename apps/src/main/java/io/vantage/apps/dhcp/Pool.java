package io.vantage.apps.dhcp;

import java.util.List;
import java.util.Optional;

/**
 * The addresses to assign and the options that go with them.
 *
 * @param prefixLength prefix length of the subnet
 */
record Pool(
    long first,
    long last,
    int prefixLength,
    long server,
    Optional<Long> router,
    List<Long> dns,
    int leaseSeconds) {
  boolean contains(long address) {
    return address >= first && address <= last;
  }

  boolean overlaps(Pool other) {
    return contains(other.first) || other.contains(first);
  }

  /** If the server has the gateway's address, the gateway answers ARP, and needs no controller. */
  boolean answersArp() {
    return !router.equals(Optional.of(server));
  }

  int size() {
    return (int) (last - first + 1);
  }

  /**
   * Returns the n-th address to try for a client, where n is {@code distance}. The first address
   * differs for every client, so that two replicas serving two new clients rarely choose the same
   * address.
   */
  long candidate(String client, int distance) {
    return first + Math.floorMod(mix(client.hashCode()) + (long) distance, (long) size());
  }

  /** Scrambles a hash code, so that similar client IDs start at distant addresses. */
  private static int mix(int hash) {
    int mixed = hash * 0x9e37_79b9;
    return mixed ^ mixed >>> 16;
  }

  /** Returns the subnet mask, such as 255.255.255.0 for a prefix length of 24. */
  long mask() {
    return 0xffff_ffffL << (32 - prefixLength) & 0xffff_ffffL;
  }
}
