package io.vantage.server.rest;

import io.vantage.server.openapi.Bounds;
import io.vantage.server.openapi.Description;
import io.vantage.server.openapi.Route;
import io.vantage.server.openapi.Sent;
import java.util.List;
import java.util.Optional;

/**
 * The API of the emulated wide-area network between the replicas. The emulator serves it, and every
 * replica passes it on.
 */
public interface WideArea {
  /** A replica and its connection to the network. */
  record WideAreaReplicaAnswer(
      @Description("Name of the replica.") String id,
      @Description("Location of the replica.") String place,
      @Description("Delay added to all traffic to the replica, in milliseconds.") double extraMs) {}

  /** The connection between two ends. */
  record WideAreaPathAnswer(
      @Description("First end.") String a,
      @Description("Second end.") String b,
      @Description("One-way delay of the topology, in milliseconds.") double baseMs,
      @Description("Current delay from a to b, in milliseconds.") double toBMs,
      @Description("Current delay from b to a, in milliseconds.") double toAMs,
      @Description("Current round-trip time, in milliseconds.") double rttMs,
      @Description("Whether the connection is cut.") boolean cut,
      @Description("Bandwidth in each direction, in Mbit/s; 0 for no limit.") double mbps) {}

  /** A switch and its round-trip times to the replicas. */
  record WideAreaSwitchAnswer(
      @Description("Name of the switch, for example s7.") String id,
      @Description("Location of the switch.") String place,
      @Description("Degrees north, if the topology has coordinates.") Optional<Double> latitude,
      @Description("Degrees east, if the topology has coordinates.") Optional<Double> longitude,
      @Description("Round-trip times to the replicas in milliseconds, in the order of replicas.")
          List<Double> rttsMs) {}

  /** The state of the network. */
  @Description("The current state of the emulated network.")
  record WideAreaAnswer(
      @Description("Name of the topology.") String topology,
      @Description("The replicas.") List<WideAreaReplicaAnswer> replicas,
      @Description("Connections between replicas, and others that were changed.")
          List<WideAreaPathAnswer> paths,
      @Description("The switches.") List<WideAreaSwitchAnswer> switches) {}

  /** Changes to all connections of a replica or switch. */
  @Description("Changes to a replica or switch; omitted fields stay as they are.")
  @Sent(examples = "{\"extraMs\": 20}")
  record WideAreaEndSent(
      @Description("Delay to add, in milliseconds; 0 removes it.") @Bounds(max = 10_000)
          Optional<Double> extraMs,
      @Description("Whether to cut off all its traffic.") Optional<Boolean> cut) {}

  /** Changes to a connection. */
  @Description("Changes to a connection; omitted fields stay as they are.")
  @Sent(examples = "{\"extraMs\": 5, \"mbps\": 10}")
  record WideAreaPathSent(
      @Description("Delay to add, in milliseconds; 0 removes it.") @Bounds(max = 10_000)
          Optional<Double> extraMs,
      @Description("Whether to cut the connection.") Optional<Boolean> cut,
      @Description("Bandwidth in each direction, in Mbit/s; 0 removes the limit.")
          @Bounds(max = 1_000_000)
          Optional<Double> mbps) {}

  @Route(value = "GET wan", passedOn = true, replicated = false)
  @Description("Returns the state of the emulated wide-area network")
  WideAreaAnswer getWideArea();

  /**
   * @param end name of a replica or switch
   */
  @Route(value = "PUT wan/ends/{end}", passedOn = true, replicated = false)
  @Description("Delays or cuts off a replica or switch")
  WideAreaAnswer putWideAreaEnd(
      @Description("Name of a replica, or of a switch, for example s7.") String end,
      WideAreaEndSent body);

  @Route(value = "PUT wan/paths/{a}/{b}", passedOn = true, replicated = false)
  @Description("Changes the connection between two ends")
  WideAreaAnswer putWideAreaPath(
      @Description("Name of a replica, or of a switch, for example s7.") String a,
      @Description("Name of a replica, or of a switch, for example s7.") String b,
      WideAreaPathSent body);

  @Route(value = "DELETE wan/disturbances", passedOn = true, replicated = false)
  @Description("Removes all disturbances")
  WideAreaAnswer healWideArea();
}
