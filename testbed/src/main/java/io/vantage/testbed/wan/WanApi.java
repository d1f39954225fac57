package io.vantage.testbed.wan;

import io.vantage.server.api.schema.Body;
import io.vantage.server.api.schema.Bounds;
import io.vantage.server.api.schema.Description;
import io.vantage.server.api.schema.RequestBody;
import io.vantage.server.api.schema.RequiresRole;
import io.vantage.server.api.schema.Role;
import io.vantage.server.api.schema.Route;
import java.util.List;
import java.util.Optional;

/** The REST API of the WAN emulator. It listens only on the local machine, and needs no token. */
public interface WanApi {
  String ENDPOINT = "Name of a replica, or of a switch, for example s7.";

  /**
   * A replica and its site.
   *
   * @param extraMs the delay that is added to all traffic to the replica
   */
  record WanReplica(String id, String site, double extraMs) {}

  /**
   * The connection between two endpoints. All delays are in milliseconds.
   *
   * @param baseMs the one-way delay of the topology
   * @param mbps the bandwidth in each direction, or 0 for no limit
   */
  record WanPath(
      String a,
      String b,
      double baseMs,
      double toBMs,
      double toAMs,
      double rttMs,
      boolean cut,
      double mbps) {}

  /** A switch, its site, and its round-trip times to the replicas in their order. */
  record WanSwitch(
      String id,
      String site,
      Optional<Double> latitude,
      Optional<Double> longitude,
      List<Double> rttsMs) {}

  /** The state of the network. It lists the paths between replicas, and all changed paths. */
  record WanStatus(
      String topology, List<WanReplica> replicas, List<WanPath> paths, List<WanSwitch> switches) {}

  /** A change to an endpoint or a path. Omitted fields stay as they are, and 0 removes a value. */
  @RequestBody
  record WanChange(
      @Bounds(max = 10_000) Optional<Double> extraMs,
      Optional<Boolean> cut,
      @Bounds(max = 1_000_000) Optional<Double> mbps) {

    public static WanChange delay(double millis) {
      return new WanChange(Optional.of(millis), Optional.empty(), Optional.empty());
    }

    public static WanChange cutting(boolean cut) {
      return new WanChange(Optional.empty(), Optional.of(cut), Optional.empty());
    }

    public static WanChange bandwidth(double mbps) {
      return new WanChange(Optional.empty(), Optional.empty(), Optional.of(mbps));
    }
  }

  @RequiresRole(Role.ANYONE)
  @Route("GET wan")
  WanStatus status();

  /** Delays or cuts all traffic of a replica or a switch. */
  @RequiresRole(Role.ANYONE)
  @Route("PUT wan/endpoints/{endpoint}")
  WanStatus changeEndpoint(@Description(ENDPOINT) String endpoint, @Body WanChange change);

  @RequiresRole(Role.ANYONE)
  @Route("PUT wan/paths/{a}/{b}")
  WanStatus changePath(
      @Description(ENDPOINT) String a, @Description(ENDPOINT) String b, @Body WanChange change);

  /** Removes all added delays, cuts and limits. */
  @RequiresRole(Role.ANYONE)
  @Route("DELETE wan/disturbances")
  WanStatus heal();
}
