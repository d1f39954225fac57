package io.vantage.server.remote;

import io.vantage.model.DatapathId;
import io.vantage.model.packet.PacketFields;
import io.vantage.runtime.apps.PacketFilter;
import java.util.List;

/**
 * Describes the packet-ins that a remote app subscribes to.
 *
 * @param filters the app gets the packets that match any of these
 * @param watched the app gets copies of the packets that match any of these
 * @param late whether the app comes after the built-in apps that handle only some packets, instead
 *     of before all built-in apps
 * @param removals whether the app gets the rules that switches remove
 * @param deadlineMillis the time without an answer after which a packet goes to the next app
 * @param closedDeadlineMillis the time without an answer after which a packet is dropped, if one of
 *     its filters fails closed
 * @param started when the app's process started, in milliseconds since 1970
 * @param attempt how often that process has tried to subscribe before
 * @param standby whether the app waits until no other copy runs, instead of replacing that copy
 * @param defaults the default settings, as a JSON object
 * @param publicSettings the names of the settings that are no secrets
 */
public record Subscription(
    String app,
    List<PacketFilter> filters,
    List<PacketFilter> watched,
    boolean late,
    boolean removals,
    int deadlineMillis,
    int closedDeadlineMillis,
    long started,
    long attempt,
    boolean standby,
    String description,
    String defaults,
    List<String> publicSettings) {
  Subscription startedAt(long millis) {
    return new Subscription(
        app,
        filters,
        watched,
        late,
        removals,
        deadlineMillis,
        closedDeadlineMillis,
        millis,
        attempt,
        standby,
        description,
        defaults,
        publicSettings);
  }

  boolean takes(DatapathId dpid, PacketFields packet) {
    return anyTakes(filters, dpid, packet);
  }

  boolean watches(DatapathId dpid, PacketFields packet) {
    return anyTakes(watched, dpid, packet);
  }

  private static boolean anyTakes(
      List<PacketFilter> filters, DatapathId dpid, PacketFields packet) {
    for (PacketFilter filter : filters) {
      if (filter.takes(dpid, packet)) {
        return true;
      }
    }
    return false;
  }
}
