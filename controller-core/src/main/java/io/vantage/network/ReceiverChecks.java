package io.vantage.network;

import io.vantage.model.DatapathId;
import io.vantage.model.Port;
import io.vantage.model.PortNumbers;
import io.vantage.model.layout.Stage;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.Purpose;
import io.vantage.network.PolicyRegister.Flag;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Leads every output to an edge port through the firewall's last tables, because only there is the
 * real receiver of a packet known (ADR 36). Immutable.
 *
 * <pre>{@code
 * output:3            -->  note port 3, resubmit  -->  RECHECK  -->  RECEIVERS  -->  output:3
 * set_field:..ip_dst  -->  the same, and mark the packet as unchecked
 * }</pre>
 *
 * <p>An output is replaced only while the port's {@link #delivery} rule exists. The app "acl" adds
 * these rules while its list denies something. Outputs to links stay as they are, so a detour
 * counts as its link, and a row of patch ports needs no further nested step.
 *
 * @param edges the ports whose frames are checked, among them {@link PortNumbers#NORMAL}
 * @param links the other ports that have a delivery rule
 * @param ports all ports of the switch, which a flood stands for
 */
public record ReceiverChecks(Set<Integer> edges, Set<Integer> links, List<Integer> ports) {
  static final ReceiverChecks NONE = new ReceiverChecks(Set.of(), Set.of(), List.of());

  // The priorities of the delivery rules are above those of the segments in the same table.
  private static final int TO_LINK = 101;
  private static final int TO_EDGE = 102;

  /**
   * The lowest priority for the rules that lead to the delivery rules. It puts them in place before
   * those, and removes them afterwards.
   */
  public static final int PASS_PRIORITY = 200;

  /** The fields that tell the access list who gets a packet. */
  private static final Set<Field> DESTINATION =
      Set.of(Field.ETH_DST, Field.IP_DST, Field.IPV6_DST, Field.TCP_DST, Field.UDP_DST);

  private static final Action CHECK = new Action.Resubmit(Stage.RECHECK.number());
  private static final Action DELIVER = new Action.Resubmit(TableLayout.EGRESS_TABLE);
  static final Action MARK_UNCHECKED = Flag.UNCHECKED.set(true);

  static ReceiverChecks of(NetworkView view, DatapathId dpid) {
    if (view.flow(new FlowKey(dpid, Stage.RECHECK.number(), PASS_PRIORITY, Match.ANY)).isEmpty()) {
      return NONE;
    }
    Set<Integer> edges = new HashSet<>();
    Set<Integer> links = new HashSet<>();
    for (FlowEntry entry : view.rules(dpid).inTable(TableLayout.EGRESS_TABLE)) {
      if (isDelivery(entry.rule()) && entry.state() != FlowState.PENDING_REMOVE) {
        PolicyRegister.portOf(entry.rule().match())
            .ifPresent(entry.rule().priority() == TO_EDGE ? edges::add : links::add);
      }
    }
    return edges.isEmpty()
        ? NONE
        : new ReceiverChecks(
            Set.copyOf(edges),
            Set.copyOf(links),
            view.topology().portsOf(dpid).stream().map(Port::number).toList());
  }

  /**
   * Returns the rule that sends checked packets out of a port.
   *
   * @param port a port of the switch, {@link PortNumbers#FLOOD} or {@link PortNumbers#NORMAL}
   */
  public static FlowRule delivery(DatapathId dpid, int port, boolean isEdge) {
    return FlowRule.on(dpid)
        .table(TableLayout.EGRESS_TABLE)
        .priority(isEdge ? TO_EDGE : TO_LINK)
        .match(Field.METADATA.is(0, TableLayout.EGRESS_BIT), PolicyRegister.leavesBy(port).field())
        .output(port)
        .purpose(Purpose.plumbing("packets that the firewall has checked"))
        .build();
  }

  public static boolean isDelivery(FlowRule rule) {
    return rule.table() == TableLayout.EGRESS_TABLE
        && (rule.priority() == TO_EDGE || rule.priority() == TO_LINK);
  }

  /** Returns whether replaced outputs pass through a table. */
  public static boolean uses(int table) {
    return table == Stage.RECHECK.number()
        || table == Stage.RECEIVERS.number()
        || table == TableLayout.EGRESS_TABLE;
  }

  public boolean isOn() {
    return !edges.isEmpty();
  }

  /** Adds the mark to a user's actions that give a packet another destination. */
  List<Action> markRewrites(List<Action> actions) {
    if (!isOn()) {
      return actions;
    }
    List<Action> marked = new ArrayList<>();
    for (Action action : actions) {
      if (action.writtenField().filter(DESTINATION::contains).isPresent()
          || action instanceof Action.PopMpls
          || (action instanceof Action.Conntrack tracking && tracking.nat().isPresent())) {
        marked.add(MARK_UNCHECKED);
      }
      marked.add(
          action instanceof Action.WriteActions set
              ? new Action.WriteActions(markRewrites(set.actions()))
              : action);
    }
    return marked;
  }

  /** Replaces the outputs in a list of actions that the switch runs in order. */
  List<Action> apply(List<Action> actions) {
    return isOn() ? actions.stream().flatMap(this::replace).toList() : actions;
  }

  private Stream<Action> replace(Action action) {
    return switch (action) {
      case Action.Output output when isFlood(output) ->
          ports.stream().map(Action.Output::new).flatMap(this::replace);
      case Action.Output output when edges.contains(output.port()) ->
          Stream.of(PolicyRegister.setPort(output.port()), CHECK);
      case Action.WriteActions set ->
          Stream.of(new Action.WriteActions(applyToSet(set.actions(), links)));
      default -> Stream.of(action);
    };
  }

  /**
   * Replaces the outputs in an action set, which can run only one of them.
   *
   * @param unchecked the links whose outputs are replaced too, because a plain output of an earlier
   *     table would win over a replaced one of a later table
   */
  List<Action> applyToSet(List<Action> actions, Set<Integer> unchecked) {
    return !isOn()
        ? actions
        : actions.stream()
            .flatMap(action ->
                action instanceof Action.Output output
                        && (isFlood(output) || unchecked.contains(output.port()))
                    ? Stream.of(
                        PolicyRegister.setPort(isFlood(output) ? PortNumbers.FLOOD : output.port()),
                        DELIVER)
                    : replace(action))
            .toList();
  }

  /** Returns whether an action is the first half of a replaced output. */
  public static boolean setsPort(Action action) {
    return action instanceof Action.Load load
        && load.equals(PolicyRegister.setPort((int) load.value()));
  }

  static Optional<Integer> onlyPortOf(List<Action> actions) {
    List<Action> output =
        actions.stream().filter(action -> !action.equals(MARK_UNCHECKED)).toList();
    return output.size() == 2 && setsPort(output.getFirst()) && output.getLast().equals(CHECK)
        ? Optional.of(PolicyRegister.widen((int) ((Action.Load) output.getFirst()).value()))
        : Optional.empty();
  }

  static boolean isFlood(Action action) {
    return action instanceof Action.Output output
        && (output.port() == PortNumbers.FLOOD || output.port() == PortNumbers.ALL);
  }
}
