package io.vantage.server.rest;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.vantage.model.Action;
import io.vantage.model.DatapathId;
import io.vantage.model.EntryCounters;
import io.vantage.model.EntryCounters.Count;
import io.vantage.model.Group;
import io.vantage.model.GroupEntry;
import io.vantage.model.PortNumbers;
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
import java.util.function.Function;

@Description("Groups of switches.")
public record GroupsResource(ApiContext backend) {
  private static final String ONE = "switches/{dpid}/groups/{group}";
  public static final long MAX_ID = 0xffff_ff00L;

  @Description("A group and its state on the switch.")
  record GroupAnswer(
      DatapathId dpid,
      @Description("Group ID.") long id,
      @JsonUnwrapped GroupSent group,
      @JsonUnwrapped Json.ProgressAnswer progress,
      @Description("Packets that have entered the group; only in lists, and if the switch tells.")
          Optional<Long> packets,
      @Description("The same in bytes.") Optional<Long> bytes,
      @Description("Packets that each bucket has taken.") Optional<List<Long>> bucketPackets,
      @Description("The same in bytes.") Optional<List<Long>> bucketBytes) {
    static GroupAnswer of(GroupEntry entry) {
      return of(entry, EntryCounters.unsupported(entry.group().id()));
    }

    static GroupAnswer of(GroupEntry entry, EntryCounters counted) {
      Group group = entry.group();
      return new GroupAnswer(
          group.dpid(),
          Integer.toUnsignedLong(group.id()),
          GroupSent.of(group),
          Json.ProgressAnswer.of(entry),
          Counted.known(counted.total().packets()),
          Counted.known(counted.total().bytes()),
          byBucket(counted, Count::packets),
          byBucket(counted, Count::bytes));
    }

    private static Optional<List<Long>> byBucket(
        EntryCounters counted, Function<Count, Long> what) {
      return Optional.of(counted.parts().stream().map(what).toList())
          .filter(all -> all.stream().allMatch(count -> count >= 0));
    }
  }

  @Description("A group to install on the switch.")
  @Sent(
      answer = GroupAnswer.class,
      examples =
          """
          {"type": "select", "buckets": [{"weight": 1, "actions": ["output:1"]},
                                         {"weight": 1, "actions": ["output:2"]}]}
          """)
  public record GroupSent(
      @Description("Group type, which determines the buckets that packets go to.") Group.Type type,
      @Description("The buckets.") @Bounds(max = 256) @Default("[]") List<BucketSent> buckets,
      @Description(Json.OWNER) @Bounds(max = Json.MAX_OWNER) @Default("\"rest\"") String owner) {
    public static GroupSent of(Group group) {
      List<BucketSent> buckets = group.buckets().stream().map(BucketSent::of).toList();
      return new GroupSent(group.type(), buckets, group.owner());
    }

    public Group on(DatapathId dpid, int id) {
      List<Group.Bucket> all = buckets.stream().map(bucket -> bucket.in(type)).toList();
      return new Group(dpid, id, type, all, owner);
    }
  }

  @Description("A bucket: a set of actions.")
  record BucketSent(
      @Description("Relative share of packets in a group of type select, where it defaults to 1.")
          @Bounds(max = 0xffff)
          Optional<Integer> weight,
      @Description(
              "Port whose state determines whether the bucket is live in a group of type"
                  + " fast-failover or select.")
          Optional<Json.PortNumber> watchPort,
      @Description("Actions in order; none drops the packet.") List<Action> actions) {
    static BucketSent of(Group.Bucket bucket) {
      Optional<Integer> watched =
          Optional.of(bucket.watchPort()).filter(port -> port != PortNumbers.ANY);
      return new BucketSent(
          Optional.of(bucket.weight()), watched.map(Json.PortNumber::new), bucket.actions());
    }

    Group.Bucket in(Group.Type type) {
      return new Group.Bucket(
          weight.orElse(type == Group.Type.SELECT ? 1 : 0),
          watchPort.map(Json.PortNumber::number).orElse(PortNumbers.ANY),
          actions);
    }
  }

  @Route({"GET groups", "GET switches/{dpid}/groups"})
  @Description("Lists the groups of all switches or one, with their counters")
  List<GroupAnswer> listGroups(Optional<DatapathId> dpid, Json.Filter filter) {
    List<GroupEntry> entries =
        backend.switches(dpid).stream()
            .flatMap(each -> backend.view().groups(each).stream())
            .filter(entry -> filter.takes(entry.state(), entry.group().owner()))
            .toList();
    Counted counted =
        new Counted(
            entries.stream().map(entry -> entry.group().dpid()), backend.switches()::groupCounters);
    return entries.stream()
        .map(entry -> GroupAnswer.of(entry, counted.of(entry.group().dpid(), entry.group().id())))
        .toList();
  }

  @Route("GET " + ONE)
  @Description("Returns a group")
  Tagged<GroupEntry> getGroup(
      DatapathId dpid, @Description("Group ID.") @Bounds(max = MAX_ID) int group) {
    GroupEntry entry =
        Problem.find(
            "switch " + dpid + " has no group",
            Integer.toUnsignedString(group),
            backend.view().groups(dpid),
            each -> Integer.toUnsignedString(each.group().id()));
    return new Tagged<>(ETag.of(entry.revision()).text(), entry);
  }

  @Route("PUT " + ONE)
  @Description("Adds or replaces a group")
  Json.CheckedReceiptAnswer putGroup(
      DatapathId dpid,
      @Description("Group ID.") @Bounds(max = MAX_ID) int group,
      @Header("If-Match") Optional<ETag> version,
      GroupSent body) {
    Group wanted = body.on(dpid, group);
    Receipt commit = backend.commit(version, new NetworkCommand.PutGroup(wanted));
    return Json.CheckedReceiptAnswer.of(
        commit, backend.warnings(List.of(commit), missing -> missing.warnings(wanted)));
  }

  @Route("DELETE " + ONE)
  @Description("Deletes a group")
  Receipt removeGroup(
      DatapathId dpid,
      @Description("Group ID.") @Bounds(max = MAX_ID) int group,
      @Header("If-Match") Optional<ETag> version) {
    if (backend.view().groups(dpid).stream().noneMatch(each -> each.group().id() == group)) {
      backend.catchUp(dpid);
    }
    getGroup(dpid, group);
    return backend.commit(version, new NetworkCommand.RemoveGroup(dpid, group));
  }
}
