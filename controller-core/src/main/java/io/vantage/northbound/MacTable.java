package io.vantage.northbound;

import io.netty.util.collection.LongObjectHashMap;

/**
 * Ports by MAC address, with the VLAN above its 48 bits. When full, it starts over and keeps the
 * previous generation for lookups, so that addresses that are put regularly stay. Allocates only
 * for what is new. Not thread-safe.
 */
public final class MacTable {
  /** No port has this number, which is the wildcard. */
  public static final int UNKNOWN = -1;

  private final int generationSize;
  private LongObjectHashMap<Integer> ports = new LongObjectHashMap<>();
  private LongObjectHashMap<Integer> formerPorts = new LongObjectHashMap<>();

  /**
   * @param capacity maximum number of addresses, in two generations; at least 2
   */
  public MacTable(int capacity) {
    generationSize = capacity / 2;
  }

  /** Returns the port of an address, or {@link #UNKNOWN}. */
  public int get(long mac) {
    long key = spread(mac);
    Integer port = ports.get(key);
    Integer known = port == null ? formerPorts.get(key) : port;
    return known == null ? UNKNOWN : known;
  }

  public boolean has(long mac) {
    return get(mac) != UNKNOWN;
  }

  public void put(long mac, int port) {
    long key = spread(mac);
    Integer before = ports.get(key);
    if (before == null && ports.size() == generationSize) {
      startOver();
    }
    if (before == null || before != port) {
      ports.put(key, Integer.valueOf(port));
    }
  }

  /** Forgets the addresses that have not been put since the last time. */
  public void startOver() {
    formerPorts = ports;
    ports = new LongObjectHashMap<>();
  }

  /** Returns a key for each address: the map goes by the lowest bits, which many have in common. */
  private static long spread(long mac) {
    return Long.reverseBytes(mac * 0x9e37_79b9_7f4a_7c15L);
  }
}
