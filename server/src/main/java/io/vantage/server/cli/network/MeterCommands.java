package io.vantage.server.cli.network;

import io.vantage.server.api.rules.EntryFilter;
import io.vantage.server.api.rules.MeterApi;
import io.vantage.server.api.rules.MeterApi.MeterResponse;
import io.vantage.server.cli.base.Columns;
import io.vantage.server.cli.base.ReadOptions;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The commands for OpenFlow meters. */
@Command(name = "meter", description = "Lists OpenFlow meters.")
public final class MeterCommands {
  @Command(
      description = "Lists the meters of all switches or one, with their counters.",
      footer = "  vantage meter list 1")
  static void list(@Mixin ReadOptions api, @Mixin SwitchArgument switchFilter) {
    api.list(
        "meters",
        () -> api.of(MeterApi.class).listMeters(switchFilter.dpid(api), EntryFilter.ALL),
        new Columns<MeterResponse>()
            .add("SWITCH", MeterResponse::dpid)
            .add("METER", MeterResponse::id)
            .add("RATE", each -> each.meter().rate())
            .add("UNIT", each -> each.meter().unit())
            .add("BURST", each -> each.meter().burst())
            .add("STATE", MeterResponse::status)
            .add("PACKETS", MeterResponse::packets)
            .add("BYTES", MeterResponse::bytes)
            .add("DROPPED", MeterResponse::droppedPackets)
            .add("OWNER", each -> each.meter().owner()));
  }
}
