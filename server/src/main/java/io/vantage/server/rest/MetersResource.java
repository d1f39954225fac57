package io.vantage.server.rest;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.vantage.model.DatapathId;
import io.vantage.model.EntryCounters;
import io.vantage.model.EntryCounters.Count;
import io.vantage.model.Meter;
import io.vantage.model.MeterEntry;
import io.vantage.network.NetworkCommand;
import io.vantage.network.Receipt;
import io.vantage.server.openapi.Bounds;
import io.vantage.server.openapi.Default;
import io.vantage.server.openapi.Description;
import io.vantage.server.openapi.Header;
import io.vantage.server.openapi.Route;
import io.vantage.server.openapi.Sent;
import io.vantage.server.openapi.Tagged;
import java.util.List;
import java.util.Optional;

@Description("Meters of switches.")
public record MetersResource(ApiContext backend) {
  private static final String ONE = "switches/{dpid}/meters/{meter}";
  private static final long MAX_RATE = 0xffff_ffffL;

  @Description("A meter and its state on the switch.")
  record MeterAnswer(
      DatapathId dpid,
      @Description("Meter ID.") int id,
      @JsonUnwrapped MeterSent definition,
      @JsonUnwrapped Json.ProgressAnswer progress,
      @Description("Packets that have entered the meter; only in lists, and if the switch tells.")
          Optional<Long> packets,
      @Description("The same in bytes.") Optional<Long> bytes,
      @Description("Packets that it has dropped.") Optional<Long> droppedPackets,
      @Description("The same in bytes.") Optional<Long> droppedBytes) {
    static MeterAnswer of(MeterEntry entry) {
      return of(entry, EntryCounters.unsupported(entry.meter().id()));
    }

    static MeterAnswer of(MeterEntry entry, EntryCounters counted) {
      Optional<Count> dropped = counted.parts().stream().findFirst();
      Meter meter = entry.meter();
      return new MeterAnswer(
          meter.dpid(),
          meter.id(),
          MeterSent.of(meter),
          Json.ProgressAnswer.of(entry),
          Counted.known(counted.total().packets()),
          Counted.known(counted.total().bytes()),
          dropped.map(Count::packets).flatMap(Counted::known),
          dropped.map(Count::bytes).flatMap(Counted::known));
    }
  }

  @Description("A meter to install on the switch.")
  @Sent(
      answer = MeterAnswer.class,
      examples = "{\"unit\": \"kbps\", \"rate\": 1000, \"burst\": 100}")
  public record MeterSent(
      @Description("Unit of the rate.") Meter.Unit unit,
      @Description("Rate limit in the unit; packets above it are dropped.")
          @Bounds(min = 1, max = MAX_RATE)
          long rate,
      @Description("Burst size in kilobits or packets; 0 for none.")
          @Bounds(max = MAX_RATE)
          @Default("0")
          long burst,
      @Description(Json.OWNER) @Bounds(max = Json.MAX_OWNER) @Default("\"rest\"") String owner) {
    public static MeterSent of(Meter meter) {
      return new MeterSent(meter.unit(), meter.rate(), meter.burst(), meter.owner());
    }

    public Meter on(DatapathId dpid, int id) {
      return new Meter(dpid, id, unit, rate, burst, owner);
    }
  }

  @Route({"GET meters", "GET switches/{dpid}/meters"})
  @Description("Lists the meters of all switches or one, with their counters")
  List<MeterAnswer> listMeters(Optional<DatapathId> dpid, Json.Filter filter) {
    List<MeterEntry> entries =
        backend.switches(dpid).stream()
            .flatMap(each -> backend.view().meters(each).stream())
            .filter(entry -> filter.takes(entry.state(), entry.meter().owner()))
            .toList();
    Counted counted =
        new Counted(
            entries.stream().map(entry -> entry.meter().dpid()), backend.switches()::meterCounters);
    return entries.stream()
        .map(entry -> MeterAnswer.of(entry, counted.of(entry.meter().dpid(), entry.meter().id())))
        .toList();
  }

  @Route("GET " + ONE)
  @Description("Returns a meter")
  Tagged<MeterEntry> getMeter(
      DatapathId dpid,
      @Description("Meter ID.") @Bounds(min = 1, max = Integer.MAX_VALUE) int meter) {
    MeterEntry entry =
        Problem.find(
            "switch " + dpid + " has no meter",
            Integer.toString(meter),
            backend.view().meters(dpid),
            each -> Integer.toString(each.meter().id()));
    return new Tagged<>(ETag.of(entry.revision()).text(), entry);
  }

  @Route("PUT " + ONE)
  @Description("Adds or replaces a meter")
  Json.CheckedReceiptAnswer putMeter(
      DatapathId dpid,
      @Description("Meter ID.") @Bounds(min = 1, max = Integer.MAX_VALUE) int meter,
      @Header("If-Match") Optional<ETag> version,
      MeterSent body) {
    Meter wanted = body.on(dpid, meter);
    Receipt commit = backend.commit(version, new NetworkCommand.PutMeter(wanted));
    return Json.CheckedReceiptAnswer.of(commit, List.of());
  }

  @Route("DELETE " + ONE)
  @Description("Deletes a meter")
  Receipt removeMeter(
      DatapathId dpid,
      @Description("Meter ID.") @Bounds(min = 1, max = Integer.MAX_VALUE) int meter,
      @Header("If-Match") Optional<ETag> version) {
    if (backend.view().meters(dpid).stream().noneMatch(each -> each.meter().id() == meter)) {
      backend.catchUp(dpid);
    }
    getMeter(dpid, meter);
    return backend.commit(version, new NetworkCommand.RemoveMeter(dpid, meter));
  }
}
