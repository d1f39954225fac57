package io.vantage.server.api.rules;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.vantage.apps.balancer.Balancer;
import io.vantage.apps.forwarding.Forwarding;
import io.vantage.apps.intent.Intent;
import io.vantage.apps.segments.Segments;
import io.vantage.model.DatapathId;
import io.vantage.model.PortNumbers;
import io.vantage.model.counters.EntryCounters;
import io.vantage.model.counters.EntryCounters.Count;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.GroupEntry;
import io.vantage.model.rule.ReservedMetadata;
import io.vantage.network.Egress;
import io.vantage.network.ProtectedPorts;
import io.vantage.server.api.Commit;
import io.vantage.server.api.CommitResponse;
import io.vantage.server.api.ETag;
import io.vantage.server.api.Json;
import io.vantage.server.api.PortNumber;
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
import java.util.function.Function;

/** Lists, adds and removes OpenFlow groups. */
@Description("Groups of switches.")
public interface GroupApi {
  /** The highest group ID (OFPG_MAX). */
  long MAX_ID = 0xffff_ff00L;

  @Description("A group to install on the switch.")
  @RequestBody(
      response = GroupResponse.class,
      examples =
          """
          {"type": "select",
           "buckets": [{"weight": 1, "actions": ["output:1"]}, {"weight": 1, "actions": ["output:2"]}]}
          """)
  record GroupRequest(
      @Description("Group type, which determines the buckets that packets go to.") Group.Type type,
      @Description("The buckets.") @Bounds(max = 256) @Default("[]") List<GroupBucket> buckets,
      @Description(Json.OWNER) @Bounds(max = Json.MAX_OWNER) @Default("\"rest\"") String owner) {

    public static GroupRequest of(Group group) {
      return new GroupRequest(
          group.type(), group.buckets().stream().map(GroupBucket::of).toList(), group.owner());
    }

    public Group toGroup(DatapathId dpid, int id) {
      return new Group(
          dpid, id, type, buckets.stream().map(each -> each.toBucket(type)).toList(), owner);
    }
  }

  @Description("A bucket: a set of actions.")
  record GroupBucket(
      @Description("Relative share of packets in a group of type 'select', where it defaults to 1.")
          @Bounds(max = 0xffff)
          Optional<Integer> weight,
      @Description(
              "Port that must be up for the bucket to be used, in groups of type"
                  + " 'fast-failover' or 'select'.")
          Optional<PortNumber> watchPort,
      @Description("Actions in order. Without any, the packet is dropped.") List<Action> actions) {

    static GroupBucket of(Group.Bucket bucket) {
      return new GroupBucket(
          Optional.of(bucket.weight()),
          Optional.of(bucket.watchPort())
              .filter(port -> port != PortNumbers.ANY)
              .map(PortNumber::new),
          bucket.actions());
    }

    Group.Bucket toBucket(Group.Type type) {
      ReservedMetadata.checkUntouched(actions);
      return new Group.Bucket(
          weight.orElse(type == Group.Type.SELECT ? 1 : 0),
          watchPort.map(PortNumber::number).orElse(PortNumbers.ANY),
          actions);
    }
  }

  @Description(
      "A group and its state. Only lists have counters, and only if the switch supports them.")
  record GroupResponse(
      DatapathId dpid,
      @Description("Group ID.") long id,
      @JsonUnwrapped GroupRequest group,
      @JsonUnwrapped EntryStatus status,
      @Description("What the group is for, if a built-in app has added it.")
          Optional<String> purpose,
      @Description("Packets that have entered the group.") Optional<Long> packets,
      @Description("Bytes that have entered the group.") Optional<Long> bytes,
      @Description("Packets that each bucket has taken.") Optional<List<Long>> bucketPackets,
      @Description("Bytes that each bucket has taken.") Optional<List<Long>> bucketBytes,
      @Description("When the counters were read.") Optional<Instant> readAt) {

    /** Returns the response without counters. */
    public static GroupResponse of(GroupEntry entry) {
      return of(entry, EntryCounters.unsupported(entry.group().id()), Optional.empty());
    }

    public static GroupResponse of(
        GroupEntry entry, EntryCounters counters, Optional<Instant> readAt) {
      return new GroupResponse(
          entry.group().dpid(),
          Integer.toUnsignedLong(entry.group().id()),
          GroupRequest.of(entry.group()),
          EntryStatus.of(entry),
          purposeOf(entry.group()),
          CounterApi.ifSupported(counters.total().packets()),
          CounterApi.ifSupported(counters.total().bytes()),
          perBucket(counters, Count::packets),
          perBucket(counters, Count::bytes),
          readAt);
    }

    /** The built-in apps number their groups by what they are for. */
    private static Optional<String> purposeOf(Group group) {
      return switch (group.owner()) {
        case Forwarding.NAME ->
            ProtectedPorts.portOf(group.id())
                .map(port -> "port " + port + ", or its detour if the link is down")
                .or(() -> Optional.of("reads a frame again at the end of a detour"));
        case Segments.NAME ->
            Egress.portOf(new Action.ToGroup(group.id()))
                .map(port ->
                    "port " + PortNumbers.text(port) + ", if the frame's segment may leave there");
        case Intent.OWNER -> Optional.of("the path of an intent, or its backup");
        case Balancer.NAME -> Optional.of("chooses a server of a service");
        default -> Optional.empty();
      };
    }

    private static Optional<List<Long>> perBucket(
        EntryCounters counters, Function<Count, Long> value) {
      return Optional.of(counters.parts().stream().map(value).toList())
          .filter(all -> all.stream().allMatch(count -> count >= 0));
    }
  }

  @Route(value = "GET groups", ofSwitch = "switches/{dpid}/groups")
  @Description("Lists the groups of all switches or one, with their counters")
  List<GroupResponse> listGroups(Optional<DatapathId> dpid, @QueryParameters EntryFilter filter);

  @Route("GET switches/{dpid}/groups/{group}")
  @Description("Returns a group")
  Tagged<GroupResponse> getGroup(
      DatapathId dpid, @Description("Group ID.") @Bounds(max = MAX_ID) long group);

  @Route("PUT switches/{dpid}/groups/{group}")
  @Description("Adds or replaces a group")
  CommitResponse putGroup(
      DatapathId dpid,
      @Description("Group ID.") @Bounds(max = MAX_ID) long group,
      @Header("If-Match") Optional<ETag> version,
      @Body GroupRequest definition);

  @Route("DELETE switches/{dpid}/groups/{group}")
  @Description("Deletes a group")
  Commit removeGroup(
      DatapathId dpid,
      @Description("Group ID.") @Bounds(max = MAX_ID) long group,
      @Header("If-Match") Optional<ETag> version,
      @Description("Deletes the group only if it has this owner.") Optional<String> owner);
}
