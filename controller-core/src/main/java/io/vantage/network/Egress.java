package io.vantage.network;

import com.google.common.collect.ImmutableSortedSet;
import io.vantage.model.DatapathId;
import io.vantage.model.PortNumbers;
import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.Stage;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.GroupEntry;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Sends all output of a switch through its last table, the egress table. That table alone decides
 * whether a frame may leave a port, and with which VLAN tag. So a change of policy touches only
 * that table. Immutable.
 *
 * <p>Apps use plain output actions. Before a rule, group or packet-out is sent to the switch, each
 * output is replaced by the port's egress group:
 *
 * <pre>{@code
 * output:3  -->  group: set metadata to port 3, resubmit  -->  segments  -->  egress table
 * }</pre>
 *
 * <p>Outputs to a port are replaced only while the port's {@link #group} is installed and the
 * {@link #entry} rule exists. The app "segments", which isolates groups of hosts, adds both once it
 * is configured. Mirror rules are exempt, because a copy is meant to leave its segment.
 *
 * @param table the egress table
 * @param ports the ports whose frames pass through it
 * @param composition the other reason for which a rule is changed on its way to the switch
 */
public record Egress(int table, SortedSet<Integer> ports, Composition composition) {
  public static final Egress NONE = new Egress(0, ImmutableSortedSet.of(), Composition.NONE);

  /** Matches frames on their way to the egress table. */
  public static final MatchField LEAVING =
      Field.METADATA.is(TableLayout.EGRESS_BIT, TableLayout.EGRESS_BIT);

  /** Returns the egress table and ports that a switch should use now. */
  public static Egress of(NetworkView view, DatapathId id) {
    boolean hasEntryRule =
        view.flow(entry(id)).filter(rule -> rule.state() != FlowState.PENDING_REMOVE).isPresent();
    SwitchInfo sw = hasEntryRule ? view.topology().switches().get(id) : null;
    if (sw == null) {
      return new Egress(0, NONE.ports, Composition.of(view, id));
    }
    SortedSet<Integer> ports = new TreeSet<>();
    for (GroupEntry entry : view.groups(id)) {
      if (entry.state() == FlowState.ADDED && isEgressGroup(entry.group())) {
        ports.add(portOfGroup(entry.group().id()));
      }
    }
    return new Egress(tableOf(sw), ImmutableSortedSet.copyOf(ports), Composition.of(view, id));
  }

  /**
   * Returns the switch whose egress an event may have changed. The caller must handle {@link
   * NetworkEvent.PartitionRestored} separately.
   */
  public static Optional<DatapathId> changedBy(NetworkEvent event) {
    if (event instanceof NetworkEvent.GroupChanged changed
        && isEgressGroup(changed.entry().group())) {
      return Optional.of(changed.entry().group().dpid());
    }
    return event instanceof NetworkEvent.FlowChanged changed
            && (Composition.isChangedBy(changed.entry().rule())
                || (changed.entry().rule().priority() == TableLayout.EGRESS_PRIORITY
                    && changed.entry().rule().table() == 0))
        ? Optional.of(changed.entry().rule().dpid())
        : Optional.empty();
  }

  /**
   * Returns whether egress groups of a switch are being removed. The switch's rules may still refer
   * to those groups.
   */
  public static boolean isShrinking(NetworkView view, DatapathId dpid) {
    return view.groups(dpid).stream()
        .anyMatch(
            entry -> entry.state() == FlowState.PENDING_REMOVE && isEgressGroup(entry.group()));
  }

  private static boolean isEgressGroup(Group group) {
    return portOf(new Action.ToGroup(group.id())).isPresent();
  }

  /** Returns the port of an output action, or of the egress group that has replaced it. */
  public static Optional<Integer> portOf(Action action) {
    if (action instanceof Action.ToGroup to
        && (to.group() & ~0xffff) == TableLayout.EGRESS_GROUPS) {
      return Optional.of(portOfGroup(to.group()));
    }
    return action instanceof Action.Output output ? Optional.of(output.port()) : Optional.empty();
  }

  private static int portOfGroup(int group) {
    int port = group - TableLayout.EGRESS_GROUPS;
    return port == (PortNumbers.LOCAL & 0xffff) ? PortNumbers.LOCAL : port;
  }

  /**
   * Returns the egress table of a switch that {@linkplain SwitchInfo#hasOvsExtensions can have
   * one}.
   */
  public static int tableOf(SwitchInfo sw) {
    return sw.tables() - 1;
  }

  /** Returns the key of the rule in table 0 that matches {@link #LEAVING} frames. */
  public static FlowKey entry(DatapathId dpid) {
    return new FlowKey(dpid, 0, TableLayout.EGRESS_PRIORITY, Match.of(LEAVING));
  }

  /** Matches frames that are to leave by a port. */
  public static MatchField leavingBy(int port) {
    return Field.METADATA.is(TableLayout.EGRESS_BIT | Integer.toUnsignedLong(port), -1);
  }

  /** Returns the egress group of a port. */
  public static Group group(DatapathId dpid, int port, String owner) {
    List<Action> resubmit =
        List.of(new Action.SetField(leavingBy(port)), new Action.Output(PortNumbers.TABLE));
    Group.Bucket bucket = new Group.Bucket(0, PortNumbers.ANY, resubmit);
    return new Group(dpid, groupId(port), Group.Type.INDIRECT, List.of(bucket), owner);
  }

  /** Returns the ID of a port's egress group. Its low 16 bits are those of the port number. */
  private static int groupId(int port) {
    return TableLayout.EGRESS_GROUPS | (port & 0xffff);
  }

  /**
   * Returns actions in the form in which they are sent to the switch. A flood becomes a list of
   * ports.
   */
  public List<Action> apply(List<Action> actions) {
    if (ports.isEmpty()) {
      return actions;
    }
    List<Action> applied = new ArrayList<>();
    for (Action action : actions) {
      int port = action instanceof Action.Output output ? output.port() : PortNumbers.ANY;
      if (port == PortNumbers.FLOOD || port == PortNumbers.ALL || port == PortNumbers.NORMAL) {
        ports.stream()
            .filter(PortNumbers::isOrdinary)
            .forEach(each -> applied.add(new Action.ToGroup(groupId(each))));
      } else if (action instanceof Action.WriteActions set) {
        applied.add(new Action.WriteActions(apply(set.actions())));
      } else {
        applied.add(ports.contains(port) ? new Action.ToGroup(groupId(port)) : action);
      }
    }
    return applied;
  }

  /** Returns a rule in the form in which it is sent to the switch. */
  public FlowRule apply(FlowRule rule) {
    FlowRule composed = composition.apply(rule);
    return ports.isEmpty() || rule.table() == table || sendsCopies(rule)
        ? composed
        : composed.toBuilder().actions(apply(composed.actions())).build();
  }

  /** Returns a group in the form in which it is sent to the switch. */
  public Group apply(Group group) {
    List<Group.Bucket> buckets =
        group.buckets().stream()
            .map(each -> new Group.Bucket(each.weight(), each.watchPort(), apply(each.actions())))
            .toList();
    return new Group(group.dpid(), group.id(), group.type(), buckets, group.owner());
  }

  /** Returns whether a rule sends the copies of a mirror, which bypass the egress table. */
  public static boolean sendsCopies(FlowRule rule) {
    return rule.owner().equals(Stage.MIRRORS.owner());
  }
}
