package io.vantage.server.api.network;

import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.server.api.PortNumber;
import io.vantage.server.api.schema.Bounds;
import io.vantage.server.api.schema.Default;
import io.vantage.server.api.schema.Description;
import io.vantage.server.api.schema.RawResponse;
import io.vantage.server.api.schema.Route;
import java.io.InputStream;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Reads the counters of ports and flow tables from the switches. */
@Description("Counters of ports, links and flow tables.")
public interface CounterApi {
  String RATES =
      "Also measures rates, over this many seconds. The response is delayed by that time.";

  @Description("Counters of a port since its switch started. Unsupported counters are missing.")
  record PortCountersResponse(
      DatapathId dpid,
      PortNumber port,
      @Description("Name given by the switch.") Optional<String> name,
      @Description("Current speed in kbit/s, or 0 if it is unknown.") long speedKbps,
      @Description("Other end of the link at this port. The link carries what the port sends.")
          Optional<ConnectPoint> peer,
      Optional<Long> receivedPackets,
      Optional<Long> receivedBytes,
      Optional<Long> receivedErrors,
      Optional<Long> receivedDropped,
      Optional<Long> sentPackets,
      Optional<Long> sentBytes,
      Optional<Long> sentErrors,
      Optional<Long> sentDropped,
      @Description("Received rate, if it was requested and the switch has not reset its counters.")
          Optional<Double> receivedBitsPerSecond,
      @Description("Sent rate, if it was requested and the switch has not reset its counters.")
          Optional<Double> sentBitsPerSecond) {}

  @Description("The counters of ports at one moment.")
  record CountersResponse(
      @Description("When the switches were asked, for example 2026-01-31T12:00:00Z.") Instant time,
      @Description("Ports, sorted by switch and number.") List<PortCountersResponse> counters,
      @Description("Switches that have not responded.") List<DatapathId> missing) {}

  @Description("Counters of a flow table since its switch started.")
  record TableResponse(
      DatapathId dpid,
      @Description("Table number.") int table,
      @Description("Rules in the table.") long rules,
      @Description("Packets that were looked up in the table.") long lookups,
      @Description("Those of them that matched a rule.") long matches,
      @Description("When the counters were read.") Instant readAt) {}

  /** Returns a counter unless it is negative, which is how switches mark unsupported ones. */
  static Optional<Long> ifSupported(long counter) {
    return Optional.of(counter).filter(value -> value >= 0);
  }

  @Route(
      value = "GET counters",
      ofSwitch = "switches/{dpid}/ports/counters",
      waits = true,
      notes = "Works on every replica, whichever one is a switch's master.")
  @Description("Reads the counters of all ports and links, or those of one switch")
  CountersResponse getCounters(
      Optional<DatapathId> dpid,
      @Description(RATES) @Bounds(min = 1, max = 60) Optional<Integer> seconds);

  @Route(
      value = "GET tables",
      ofSwitch = "switches/{dpid}/tables",
      waits = true,
      notes =
          "Leaves out tables without rules or lookups, and switches that do not respond within two seconds.")
  @Description("Reads the counters of the flow tables of all switches or one")
  List<TableResponse> listTables(Optional<DatapathId> dpid);

  @Route(value = "GET counters.csv", waits = true, produces = "text/csv")
  @Description("Reads the counters as CSV, one line per port")
  RawResponse exportCounters(
      Optional<DatapathId> dpid,
      @Description(RATES) @Bounds(min = 1, max = 60) Optional<Integer> seconds);

  @Route(
      value = "GET counters/stream",
      waits = true,
      produces = Route.EVENT_STREAM,
      notes =
          "An endless stream of server-sent events of the type `counters`, whose data is"
              + " the response of `GET counters`. The first event comes at once. Each later"
              + " event also has the rates since the previous event.")
  @Description("Streams the counters")
  InputStream followCounters(
      Optional<DatapathId> dpid,
      @Description("Seconds between two events.") @Bounds(min = 1, max = 60) @Default("1")
          int seconds);
}
