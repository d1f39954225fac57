package io.vantage.network;

import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Sets;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.MacAddress;
import io.vantage.model.Port;
import io.vantage.model.PortNumbers;
import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.Stage;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.packet.EthernetHeader;
import io.vantage.model.packet.FragmentLabel;
import io.vantage.model.packet.Fragmenter;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.GroupEntry;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.network.topology.HostKey;
import io.vantage.network.topology.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Adapts rules, groups and packet-outs on their way to a switch, so that no output skips a policy
 * (ADR 36). Immutable.
 *
 * <p>Apps use plain output actions. With a firewall, those to edge ports first become {@link
 * ReceiverChecks}. With segments, each output is then replaced by the port's egress group, which
 * leads to the switch's last table. That table alone decides whether a frame may leave a port, and
 * with which VLAN tag:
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
 * @param guardedEdges the edge ports whose frames must pass the firewall or the egress table
 * @param composition the other reason for which a rule is changed on its way to the switch
 */
public record Egress(
    int table,
    SortedSet<Integer> ports,
    ReceiverChecks receivers,
    Set<Integer> guardedEdges,
    Composition composition) {
  public static final Egress NONE =
      new Egress(0, ImmutableSortedSet.of(), ReceiverChecks.NONE, Set.of(), Composition.NONE);

  /** The owners whose rules make up the pipeline itself. */
  static final Set<String> BUILT_IN =
      Set.of(
          StateKey.CORE,
          "acl",
          "port-security",
          "limits",
          "mirror",
          "segments",
          "balancer",
          "router",
          "forwarding");

  private static final Action NORMAL = new Action.Output(PortNumbers.NORMAL);

  /** Matches frames on their way to the egress table. */
  public static final MatchField LEAVING =
      Field.METADATA.is(TableLayout.EGRESS_BIT, TableLayout.EGRESS_BIT);

  /** Returns the egress table and ports that a switch should use now. */
  public static Egress of(NetworkView view, DatapathId id) {
    boolean hasEntryRule =
        view.flow(entry(id)).filter(rule -> rule.state() != FlowState.PENDING_REMOVE).isPresent();
    SwitchInfo sw = hasEntryRule ? view.topology().switches().get(id) : null;
    ReceiverChecks receivers = ReceiverChecks.of(view, id);
    if (sw == null) {
      return new Egress(0, NONE.ports, receivers, receivers.edges(), Composition.of(view, id));
    }
    SortedSet<Integer> ports = new TreeSet<>();
    for (GroupEntry entry : view.groups(id)) {
      if (entry.state() == FlowState.ADDED && isEgressGroup(entry.group())) {
        ports.add(portOfGroup(entry.group().id()));
      }
    }
    Set<Integer> edges =
        Sets.filter(ports, port -> !view.topology().hasLinkFrom(new ConnectPoint(id, port)));
    return new Egress(
        tableOf(sw),
        ImmutableSortedSet.copyOf(ports),
        receivers,
        Sets.union(edges, receivers.edges()).immutableCopy(),
        Composition.of(view, id));
  }

  /**
   * Returns whether a rule belongs to the pipeline, and not to a user. The copies of a user's rules
   * for IP fragments count as the user's, and the rules that fetch the fragments do not.
   */
  static boolean isBuiltIn(FlowRule rule) {
    return BUILT_IN.contains(rule.owner())
        || (rule.owner().equals("fragments")
            && rule.table() == 0
            && rule.match().fields().contains(FragmentLabel.NONE));
  }

  /** Returns the switch whose egress an event may have changed. */
  public static Optional<DatapathId> changedBy(NetworkEvent event) {
    if (event instanceof NetworkEvent.GroupChanged changed
        && isEgressGroup(changed.entry().group())) {
      return Optional.of(changed.entry().group().dpid());
    } else if (event instanceof NetworkEvent.PortChanged changed) {
      return Optional.of(changed.port().connectPoint().dpid());
    }
    return event instanceof NetworkEvent.FlowChanged changed
            && (Composition.isChangedBy(changed.entry().rule())
                || changed.entry().rule().table() == TableLayout.EGRESS_TABLE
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

  /** Returns the port if the actions of a packet-out are a single output, replaced or not. */
  public static Optional<Integer> onlyPortOf(List<Action> actions) {
    return actions.size() == 1 ? portOf(actions.getFirst()) : ReceiverChecks.onlyPortOf(actions);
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
   * Returns the actions of a packet-out in the form in which they are sent to the switch. The
   * firewall checks the frame at its edge ports, unless Vantage itself is the sender.
   */
  public List<Action> apply(
      List<Action> actions, byte[] frame, DatapathId dpid, Topology topology) {
    if (ports.isEmpty() && !receivers.isOn()) {
      return actions;
    }
    List<Action> outputs = prepare(actions, () -> switchNormally(frame, dpid, topology));
    if (!receivers.isOn()
        || !EthernetHeader.isComplete(frame)
        || Frames.isOwn(new MacAddress(EthernetHeader.src(frame)))) {
      return throughSegments(outputs);
    }
    List<Action> checked = receivers.apply(receivers.markRewrites(outputs));
    // A fragment has lost its label here, so the list would drop it for the ports of any denial.
    boolean isFragment =
        frame.length > EthernetHeader.LENGTH + Fragmenter.MTU
            || new PacketFields(0, 0, frame).meets(Field.IP_FRAG.parse("yes"));
    return throughSegments(
        checked.equals(outputs) || isFragment
            ? checked
            : Stream.concat(Stream.of(ReceiverChecks.MARK_UNCHECKED), checked.stream()).toList());
  }

  /** Returns the outputs that a learning switch would choose, unless no policy cares. */
  private List<Action> switchNormally(byte[] frame, DatapathId dpid, Topology topology) {
    if (!EthernetHeader.isComplete(frame)
        || (ports.isEmpty() && !new PacketFields(0, 0, frame).has(Field.IP_TTL))) {
      return List.of(NORMAL);
    }
    Optional<ConnectPoint> receiver =
        topology
            .hostSeenFrom(
                dpid,
                new HostKey(new MacAddress(EthernetHeader.dst(frame)), EthernetHeader.vlan(frame)))
            .map(Host::location);
    return topology.portsOf(dpid).stream()
        .map(Port::connectPoint)
        .filter(port ->
            receiver
                .map(at -> at.dpid().equals(dpid) ? at.equals(port) : topology.hasLinkFrom(port))
                .orElse(true))
        .<Action>map(port -> new Action.Output(port.port()))
        .toList();
  }

  /**
   * Replaces what the policies cannot check. The action "normal" knows nothing of segments, so
   * Vantage switches such frames itself. A bundle loses its guarded ports, and the output "in_port"
   * cannot be pointed at another host.
   */
  private List<Action> prepare(List<Action> actions, Supplier<List<Action>> normal) {
    List<Action> prepared = new ArrayList<>();
    for (Action action : actions) {
      switch (action) {
        case Action.Output _ when action.equals(NORMAL) -> prepared.addAll(normal.get());
        case Action.WriteActions set ->
            prepared.add(new Action.WriteActions(prepare(set.actions(), normal)));
        case Action.SetField set when set.field().field() == Field.IN_PORT ->
            prepared.add(new Action.SetField(Field.IN_PORT.is(PortNumbers.CONTROLLER)));
        case Action.Bundle bundle ->
            prepared.add(
                new Action.Bundle(
                    bundle.basis(),
                    bundle.members().stream()
                        .filter(port -> !guardedEdges.contains(port))
                        .toList()));
        default -> prepared.add(action);
      }
    }
    return prepared;
  }

  private List<Action> ofUser(List<Action> actions) {
    return receivers.markRewrites(
        prepare(
            actions,
            () ->
                ports.isEmpty()
                    ? List.of(NORMAL)
                    : List.of(
                        PolicyRegister.setPort(PortNumbers.NORMAL),
                        new Action.Resubmit(Stage.SOURCES.number()))));
  }

  /** A flood becomes a list of ports. */
  private List<Action> throughSegments(List<Action> actions) {
    if (ports.isEmpty()) {
      return actions;
    }
    List<Action> applied = new ArrayList<>();
    for (Action action : actions) {
      int port = action instanceof Action.Output output ? output.port() : PortNumbers.ANY;
      if (ReceiverChecks.isFlood(action) || action.equals(NORMAL)) {
        ports.stream()
            .filter(PortNumbers::isOrdinary)
            .forEach(each -> applied.add(new Action.ToGroup(groupId(each))));
      } else if (action instanceof Action.WriteActions set) {
        applied.add(new Action.WriteActions(throughSegments(set.actions())));
      } else {
        applied.add(ports.contains(port) ? new Action.ToGroup(groupId(port)) : action);
      }
    }
    return applied;
  }

  /** Returns a rule in the form in which it is sent to the switch. */
  public FlowRule apply(FlowRule rule) {
    FlowRule composed = composition.apply(rule);
    boolean isDelivery = ReceiverChecks.isDelivery(rule);
    if ((ports.isEmpty() && !receivers.isOn())
        || sendsCopies(rule)
        || (rule.table() == table && table > 0 && !isDelivery)) {
      return composed;
    }
    List<Action> actions = isBuiltIn(rule) ? composed.actions() : ofUser(composed.actions());
    boolean isChecked = isDelivery && actions.stream().noneMatch(ReceiverChecks::isFlood);
    if (isChecked
        && !ports.isEmpty()
        && !actions.stream().flatMap(action -> portOf(action).stream()).allMatch(ports::contains)) {
      return composed.toBuilder().drop().build(); // The segments do not know this port yet.
    }
    return composed.toBuilder()
        .actions(throughSegments(isChecked ? actions : receivers.apply(actions)))
        .build();
  }

  /** Returns a group in the form in which it is sent to the switch. */
  public Group apply(Group group) {
    List<Group.Bucket> buckets =
        group.buckets().stream()
            .map(each -> {
              List<Action> actions =
                  BUILT_IN.contains(group.owner()) ? each.actions() : ofUser(each.actions());
              return new Group.Bucket(
                  each.weight(),
                  each.watchPort(),
                  throughSegments(receivers.applyToSet(actions, Set.of())));
            })
            .toList();
    return new Group(group.dpid(), group.id(), group.type(), buckets, group.owner());
  }

  /** Returns whether a rule sends the copies of a mirror, which bypass the egress table. */
  public static boolean sendsCopies(FlowRule rule) {
    return rule.owner().equals(Stage.MIRRORS.owner());
  }
}
