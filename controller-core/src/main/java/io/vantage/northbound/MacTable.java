package io.vantage.northbound;

import io.netty.util.collection.LongObjectHashMap;

/**
 * Maps MAC addresses to ports, as a learning switch does. A key is a MAC address with the VLAN ID
 * above its 48 bits.
 *
 * <p>The table has two generations. When the current generation is full, the previous generation is
 * discarded and a new one begins. So an address stays in the table as long as it is put regularly.
 * Only new entries allocate memory. Not thread-safe.
 */
public final class MacTable {
  /** The result for an unknown address. No real port has this number. */
  public static final int UNKNOWN = -1;

  private final int generationSize;
  private LongObjectHashMap<Integer> ports = new LongObjectHashMap<>();
  private LongObjectHashMap<Integer> previousPorts = new LongObjectHashMap<>();

  /**
   * Creates an empty table.
   *
   * @param capacity maximum number of addresses in both generations together, at least 2
   */
  public MacTable(int capacity) {
    generationSize = capacity / 2;
  }

  /** Returns the port of an address, or {@link #UNKNOWN}. */
  public int get(long mac) {
    long key = mix(mac);
    Integer port = ports.get(key);
    Integer known = port == null ? previousPorts.get(key) : port;
    return known == null ? UNKNOWN : known;
  }

  public boolean has(long mac) {
    return get(mac) != UNKNOWN;
  }

  public void put(long mac, int port) {
    long key = mix(mac);
    Integer before = ports.get(key);
    if (before == null && ports.size() == generationSize) {
      startGeneration();
    }
    if (before == null || before != port) {
      ports.put(key, Integer.valueOf(port));
    }
  }

  /**
   * Starts a new generation, which forgets the addresses that have not been put since the previous
   * one started.
   */
  public void startGeneration() {
    previousPorts = ports;
    ports = new LongObjectHashMap<>();
  }

  /**
   * Mixes the bits of an address, because the map hashes by the lowest bits, which many addresses
   * have in common.
   */
  private static long mix(long mac) {
    return Long.reverseBytes(mac * 0x9e37_79b9_7f4a_7c15L);
  }
}
