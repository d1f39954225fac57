package io.vantage.path;

/**
 * Thrown if a requested path, tree or pair of paths does not exist. The message names the first
 * requirement that fails, in this order: usable ports, connectivity, avoided switches and links,
 * bandwidth, and latency.
 */
public final class NoPathException extends RuntimeException {
  /**
   * Creates the exception without a stack trace. A stack trace is expensive, and this exception may
   * be thrown for many paths after every change of the topology.
   */
  NoPathException(String reason) {
    super(reason, null, false, false);
  }
}
