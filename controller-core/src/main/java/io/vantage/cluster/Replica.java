package io.vantage.cluster;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.net.HostAndPort;

/**
 * The ID and address of one Vantage process in the cluster.
 *
 * @param host address at which other replicas reach it
 * @param port TCP port of the replica-to-replica channel
 */
public record Replica(ReplicaId id, String host, int port) {
  public Replica {
    checkArgument(host != null && !host.isBlank(), "replica %s needs a host", id);
    checkArgument(port >= 1 && port <= 65535, "replica %s: port %s not in 1..65535", id, port);
  }

  /** Returns {@code host:port}, with brackets around an IPv6 address. */
  public String address() {
    return HostAndPort.fromParts(host, port).toString();
  }
}
