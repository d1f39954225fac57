package io.vantage.server.cli.network;

import static java.util.stream.Collectors.joining;

import io.vantage.model.text.ActionText;
import io.vantage.server.api.rules.EntryFilter;
import io.vantage.server.api.rules.GroupApi;
import io.vantage.server.api.rules.GroupApi.GroupBucket;
import io.vantage.server.api.rules.GroupApi.GroupResponse;
import io.vantage.server.cli.base.Columns;
import io.vantage.server.cli.base.ReadOptions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The commands for OpenFlow groups. */
@Command(name = "group", description = "Lists OpenFlow groups.")
public final class GroupCommands {
  @Command(
      description = "Lists the groups of all switches or one, with their counters.",
      footer = "  vantage group list 1")
  static void list(@Mixin ReadOptions api, @Mixin SwitchArgument switchFilter) {
    api.list(
        "groups",
        () -> api.of(GroupApi.class).listGroups(switchFilter.dpid(api), EntryFilter.ALL),
        new Columns<GroupResponse>()
            .add("SWITCH", GroupResponse::dpid)
            .add("GROUP", GroupResponse::id)
            .add("TYPE", each -> each.group().type())
            .add("BUCKETS", each -> buckets(each.group().buckets()))
            .add("STATE", GroupResponse::status)
            .add("PACKETS", GroupResponse::packets)
            .add("BYTES", GroupResponse::bytes)
            .add("BY BUCKET", GroupResponse::bucketPackets)
            .add("OWNER", each -> each.group().owner())
            .add("PURPOSE", GroupResponse::purpose));
  }

  /** Formats buckets. Equal ones appear once with their count, as in {@code 21*[output:1]}. */
  private static String buckets(List<GroupBucket> buckets) {
    Map<String, Integer> counts = new LinkedHashMap<>();
    for (GroupBucket bucket : buckets) {
      counts.merge("[" + ActionText.text(bucket.actions()) + "]", 1, Integer::sum);
    }
    return counts.entrySet().stream()
        .map(same -> same.getValue() == 1 ? same.getKey() : same.getValue() + "*" + same.getKey())
        .collect(joining(" "));
  }
}
