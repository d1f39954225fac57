package io.vantage.apps.forwarding.protection;

import io.vantage.apps.facts.Detour;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.model.PortNumbers;
import io.vantage.model.layout.Stage;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.GroupEntry;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.model.rule.Purpose;
import io.vantage.network.NetworkView;
import io.vantage.network.ProtectedPorts;
import io.vantage.northbound.DesiredRules;
import io.vantage.northbound.OwnRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Builds the rules and groups of detours. A frame for a dead port takes this way:
 *
 * <pre>{@code
 * first switch   the port's fast-failover group adds the tag, and entry() sends the frame off
 * on the way     hop() forwards it by its tag and its ingress port, before any policy
 * last switch    hop() removes the tag, and the frame starts anew, as if the link had brought it
 * }</pre>
 *
 * <p>A tag of ours has a VLAN ID from 2048 and the priority (PCP) 2. Hosts can still use every
 * VLAN, because such a tag of theirs only loses its priority.
 */
public final class DetourRules {
  static final int FIRST_TAG = 2048;

  /** VLAN 4095 belongs to the mirrors. */
  static final int TAGS = 2047;

  private static final int VLAN_ETHERTYPE = 0x8100;
  private static final MatchField PCP = Field.VLAN_PCP.is(2);
  private static final Match ANY_TAG =
      Match.of(Field.VLAN_VID.is(Field.TAGGED | FIRST_TAG, Field.TAGGED | FIRST_TAG), PCP);

  /**
   * By default, Open vSwitch reads only the outer tag of a frame, even after it has removed that
   * tag. A select group makes it read the frame again, because it needs a hash.
   */
  private static final int REPARSE_GROUP = TableLayout.PROTECTION_GROUPS;

  // The priorities, from lowest to highest.
  private static final int FOREIGN_TAG = TableLayout.DETOUR_PRIORITY;
  private static final int STRAY = FOREIGN_TAG + 1;
  private static final int HOP = STRAY + 1;
  private static final int NO_RETURN = HOP + 1;

  private static final Purpose FOREIGN = Purpose.plumbing("tags that look like those of detours");
  private static final Purpose GONE = Purpose.rejection("its detour does not exist any more");

  private DetourRules() {}

  /**
   * Returns what a switch needs before it takes part in any detour.
   *
   * @param cables the links that may bring tagged frames, each from a port of this switch
   */
  public static DesiredRules common(DatapathId dpid, List<Link> cables, String owner) {
    List<FlowRule> rules = new ArrayList<>();
    // A segment may give a priority tag one of our VLAN IDs, and the router may do so with any tag.
    rules.add(clearPriority(dpid, Stage.ACCESS, Match.of(MatchField.PRIORITY_TAGGED, PCP)));
    rules.add(clearPriority(dpid, Stage.DESTINATIONS, ANY_TAG));
    rules.add(guard(dpid));
    for (int inner : List.of(VLAN_ETHERTYPE, 0x88a8)) {
      rules.add(
          rule(
                  dpid,
                  Stage.ACCESS,
                  STRAY,
                  Match.of(MatchField.PRIORITY_TAGGED, Field.ETH_TYPE.is(inner)),
                  Purpose.rejection("its priority tag hides another VLAN tag"))
              .build());
    }
    rules.add(rule(dpid, Stage.FLOOD, STRAY, ANY_TAG, GONE).build());
    cables.forEach(cable ->
        rules.add(rule(dpid, Stage.ACCESS, STRAY, ANY_TAG.and(from(cable.from())), GONE).build()));
    Group reparse =
        new Group(
            dpid,
            REPARSE_GROUP,
            Group.Type.SELECT,
            List.of(new Group.Bucket(1, PortNumbers.ANY, List.of())),
            owner);
    return new DesiredRules(rules, List.of(), List.of(reparse));
  }

  /**
   * Returns the rule that keeps hosts out of the detours. It is installed last, so it implies all
   * {@link #common} rules.
   */
  public static FlowRule guard(DatapathId dpid) {
    return clearPriority(dpid, Stage.ACCESS, ANY_TAG);
  }

  private static FlowRule clearPriority(DatapathId dpid, Stage stage, Match match) {
    return rule(dpid, stage, FOREIGN_TAG, match, FOREIGN)
        .actions(new Action.SetField(Field.VLAN_PCP.is(0)), new Action.Resubmit(stage.ordinal()))
        .build();
  }

  /** Returns the rules of one direction of a detour, on all of its switches. */
  public static Stream<FlowRule> of(Detour detour) {
    Purpose purpose = Purpose.internal("detour around the link at " + detour.link().from());
    return Stream.concat(
        entry(detour, purpose),
        IntStream.range(0, detour.path().size()).mapToObj(i -> hop(detour, i, purpose)));
  }

  /**
   * A detour may begin at the port where the frame has come in. But like the link itself, it never
   * returns a frame.
   */
  private static Stream<FlowRule> entry(Detour detour, Purpose purpose) {
    ConnectPoint dead = detour.link().from();
    return Stream.of(
        rule(
                dead.dpid(),
                Stage.FLOOD,
                NO_RETURN,
                tagOf(detour).and(from(dead)),
                Purpose.rejection("it would return over the detour that it came by"))
            .build(),
        rule(dead.dpid(), Stage.FLOOD, HOP, tagOf(detour), purpose)
            .actions(
                new Action.SetField(Field.IN_PORT.is(PortNumbers.CONTROLLER)),
                new Action.Output(detour.path().get(0).from().port()))
            .build());
  }

  private static FlowRule hop(Detour detour, int index, Purpose purpose) {
    ConnectPoint arrival = detour.path().get(index).to();
    FlowRule.Builder rule =
        rule(arrival.dpid(), Stage.ACCESS, HOP, tagOf(detour).and(from(arrival)), purpose);
    return index + 1 < detour.path().size()
        ? rule.output(detour.path().get(index + 1).from().port()).build()
        : rule.actions(
                new Action.PopVlan(),
                new Action.SetField(from(detour.link().to())),
                new Action.ToGroup(REPARSE_GROUP),
                new Action.Resubmit(Stage.ACCESS.ordinal()))
            .build();
  }

  /** Returns the group that replaces the output to a port. */
  public static Group group(Failover failover, String owner) {
    int port = failover.port().port();
    List<Group.Bucket> buckets = new ArrayList<>();
    if (failover.usesLink()) {
      buckets.add(new Group.Bucket(0, port, List.of(new Action.Output(port))));
    }
    failover.detour().ifPresent(spare -> buckets.add(spareBucket(spare)));
    return new Group(
        failover.port().dpid(),
        ProtectedPorts.groupId(port),
        Group.Type.FAST_FAILOVER,
        buckets,
        owner);
  }

  private static Group.Bucket spareBucket(Detour detour) {
    return new Group.Bucket(
        0,
        detour.path().get(0).from().port(),
        List.of(
            new Action.PushVlan(VLAN_ETHERTYPE),
            new Action.SetField(Field.VLAN_VID.is(detour.tag())),
            new Action.SetField(PCP),
            new Action.Resubmit(Stage.FLOOD.ordinal())));
  }

  /** Returns the stored group of a port, in any state. */
  public static Optional<GroupEntry> groupAt(ConnectPoint port, NetworkView view) {
    return view.groups(port.dpid()).stream()
        .filter(entry -> entry.group().id() == ProtectedPorts.groupId(port.port()))
        .findFirst();
  }

  /** Returns the stored group that leads into one direction of a detour. */
  public static Optional<GroupEntry> groupInto(Detour detour, NetworkView view) {
    return groupAt(detour.link().from(), view)
        .filter(entry -> entry.group().buckets().contains(spareBucket(detour)));
  }

  /** Returns whether a rule of the app is one of those that this class builds. */
  public static boolean includes(FlowRule rule) {
    return rule.priority() >= FOREIGN_TAG;
  }

  /** Returns those rules of a switch, in any state. */
  public static List<FlowEntry> entriesOn(DatapathId dpid, OwnRules rules) {
    return rules.entries(dpid, FOREIGN_TAG, NO_RETURN);
  }

  /** Returns whether a rule of the app is one of those that {@link #of} builds. */
  public static boolean isOfDetour(FlowRule rule) {
    return rule.priority() >= HOP;
  }

  private static Match tagOf(Detour detour) {
    return Match.of(Field.VLAN_VID.is(detour.tag()), PCP);
  }

  private static MatchField from(ConnectPoint port) {
    return Field.IN_PORT.is(port.port());
  }

  private static FlowRule.Builder rule(
      DatapathId dpid, Stage stage, int priority, Match match, Purpose purpose) {
    return FlowRule.on(dpid)
        .table(stage.ordinal())
        .priority(priority)
        .match(match)
        .purpose(purpose);
  }
}
