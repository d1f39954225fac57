package io.vantage.openflow.connection;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/**
 * Keeps enough file descriptors from the switches, because a replica stops if it cannot open its
 * log.
 */
final class FileLimit {
  /** This covers the logs, and all connections that the API and the other replicas may have. */
  private static final long RESERVED = 2048;

  private FileLimit() {}

  /** Returns how many file descriptors the connections of switches may use. */
  static long forConnections() {
    long all =
        ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
            ? unix.getMaxFileDescriptorCount()
            : Long.MAX_VALUE;
    return all - Math.min(all / 2, RESERVED);
  }
}
