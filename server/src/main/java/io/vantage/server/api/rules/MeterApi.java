package io.vantage.server.api.rules;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.vantage.model.DatapathId;
import io.vantage.model.counters.EntryCounters;
import io.vantage.model.counters.EntryCounters.Count;
import io.vantage.model.rule.Meter;
import io.vantage.model.rule.MeterEntry;
import io.vantage.server.api.Commit;
import io.vantage.server.api.CommitResponse;
import io.vantage.server.api.ETag;
import io.vantage.server.api.Json;
import io.vantage.server.api.network.CounterApi;
import io.vantage.server.api.schema.Body;
import io.vantage.server.api.schema.Bounds;
import io.vantage.server.api.schema.Default;
import io.vantage.server.api.schema.Description;
import io.vantage.server.api.schema.Header;
import io.vantage.server.api.schema.QueryParameters;
import io.vantage.server.api.schema.RequestBody;
import io.vantage.server.api.schema.Route;
import io.vantage.server.api.schema.Tagged;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Lists, adds and removes OpenFlow meters. */
@Description("Meters of switches.")
public interface MeterApi {
  long MAX_RATE = 0xffff_ffffL;

  @Description("A meter to install on the switch.")
  @RequestBody(
      response = MeterResponse.class,
      examples = "{\"unit\": \"kbps\", \"rate\": 1000, \"burst\": 100}")
  record MeterRequest(
      @Description("Unit of the rate.") Meter.Unit unit,
      @Description("Rate above which packets are dropped.") @Bounds(min = 1, max = MAX_RATE)
          long rate,
      @Description("Burst size in kilobits or packets, or 0 for none.")
          @Bounds(max = MAX_RATE)
          @Default("0")
          long burst,
      @Description(Json.OWNER) @Bounds(max = Json.MAX_OWNER) @Default("\"rest\"") String owner) {

    public static MeterRequest of(Meter meter) {
      return new MeterRequest(meter.unit(), meter.rate(), meter.burst(), meter.owner());
    }

    public Meter toMeter(DatapathId dpid, int id) {
      return new Meter(dpid, id, unit, rate, burst, owner);
    }
  }

  @Description(
      "A meter and its state. Only lists have counters, and only if the switch supports them.")
  record MeterResponse(
      DatapathId dpid,
      @Description("Meter ID.") int id,
      @JsonUnwrapped MeterRequest meter,
      @JsonUnwrapped EntryStatus status,
      @Description("Packets that have entered the meter.") Optional<Long> packets,
      @Description("Bytes that have entered the meter.") Optional<Long> bytes,
      @Description("Packets that the meter has dropped.") Optional<Long> droppedPackets,
      @Description("Bytes that the meter has dropped.") Optional<Long> droppedBytes,
      @Description("When the counters were read.") Optional<Instant> readAt) {

    /** Returns the response without counters. */
    public static MeterResponse of(MeterEntry entry) {
      return of(entry, EntryCounters.unsupported(entry.meter().id()), Optional.empty());
    }

    public static MeterResponse of(
        MeterEntry entry, EntryCounters counters, Optional<Instant> readAt) {
      Optional<Count> dropped = counters.parts().stream().findFirst();
      return new MeterResponse(
          entry.meter().dpid(),
          entry.meter().id(),
          MeterRequest.of(entry.meter()),
          EntryStatus.of(entry),
          CounterApi.ifSupported(counters.total().packets()),
          CounterApi.ifSupported(counters.total().bytes()),
          dropped.map(Count::packets).flatMap(CounterApi::ifSupported),
          dropped.map(Count::bytes).flatMap(CounterApi::ifSupported),
          readAt);
    }
  }

  @Route(value = "GET meters", ofSwitch = "switches/{dpid}/meters")
  @Description("Lists the meters of all switches or one, with their counters")
  List<MeterResponse> listMeters(Optional<DatapathId> dpid, @QueryParameters EntryFilter filter);

  @Route("GET switches/{dpid}/meters/{meter}")
  @Description("Returns a meter")
  Tagged<MeterResponse> getMeter(
      DatapathId dpid,
      @Description("Meter ID.") @Bounds(min = 1, max = Integer.MAX_VALUE) int meter);

  @Route("PUT switches/{dpid}/meters/{meter}")
  @Description("Adds or replaces a meter")
  CommitResponse putMeter(
      DatapathId dpid,
      @Description("Meter ID.") @Bounds(min = 1, max = Integer.MAX_VALUE) int meter,
      @Header("If-Match") Optional<ETag> version,
      @Body MeterRequest definition);

  @Route("DELETE switches/{dpid}/meters/{meter}")
  @Description("Deletes a meter")
  Commit removeMeter(
      DatapathId dpid,
      @Description("Meter ID.") @Bounds(min = 1, max = Integer.MAX_VALUE) int meter,
      @Header("If-Match") Optional<ETag> version,
      @Description("Deletes the meter only if it has this owner.") Optional<String> owner);
}
