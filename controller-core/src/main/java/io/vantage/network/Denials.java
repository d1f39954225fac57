package io.vantage.network;

import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Lists;
import com.google.common.collect.Multimaps;
import com.google.common.hash.Hashing;
import io.vantage.model.DatapathId;
import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.Stage;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.Purpose;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Lets the drop rules of one owner win over the rules of all others in the table of {@link
 * Stage#FORWARDING}, whatever their priorities (ADR 65). Immutable.
 *
 * <p>The table before the last one holds copies of each owner's drop rules, and of its exceptions
 * to them. Before a rule of another owner is sent to the switch, it gets actions that look the
 * packet up there:
 *
 * <pre>{@code
 * output:2  -->  set_field:OWNER->reg13, resubmit(,252), output:2
 * }</pre>
 *
 * @param owners the hashes of the owners that have drop rules on the switch
 */
public record Denials(int table, Set<Integer> owners) {
  static final Denials NONE = new Denials(0, Set.of());

  /** The router uses this register too, but it is done with it before this table. */
  private static final Field OWNER = Field.REG13;

  private static final Purpose NO_DENIAL =
      Purpose.plumbing("packets that another app does not drop");

  static Denials of(NetworkView view, DatapathId dpid) {
    List<FlowRule> defaults = inForce(view, dpid, Denials::isDefault);
    return defaults.isEmpty()
        ? NONE
        : new Denials(
            defaults.get(0).table(),
            ImmutableSortedSet.copyOf(
                Lists.transform(defaults, rule -> rule.match().get(OWNER).orElseThrow().number())));
  }

  /**
   * Returns whether a rule ends the copies of one owner. It is installed last, and turns them on.
   */
  static boolean isDefault(FlowRule rule) {
    return rule.priority() == 0 && rule.purpose().equals(NO_DENIAL);
  }

  /**
   * Returns whether a rule drops packets for all apps. A rule for all packets with a priority up to
   * 1 is only a table-miss rule.
   */
  public static boolean isDenial(FlowRule rule) {
    return rule.drops()
        && isOfUser(rule)
        && !(rule.priority() <= 1 && rule.match().equals(Match.ANY));
  }

  private static boolean isOfUser(FlowRule rule) {
    return rule.table() == Stage.FORWARDING.ordinal()
        && rule.purpose().kind() == Purpose.Kind.REQUESTED
        && rule.match().get(OWNER).isEmpty();
  }

  /** Returns whether the change of a rule may change the {@link #copies}. */
  public static boolean areAffectedBy(FlowRule rule, Set<DatapathId> withDenials) {
    return isDenial(rule) || (isOfUser(rule) && withDenials.contains(rule.dpid()));
  }

  /** Returns the rules for the table of copies. */
  public static List<FlowRule> copies(NetworkView view, SwitchInfo sw) {
    List<FlowRule> copies = new ArrayList<>();
    Multimaps.index(
            sw.hasOvsExtensions() ? inForce(view, sw.id(), Denials::isDenial) : List.<FlowRule>of(),
            FlowRule::owner)
        .asMap()
        .forEach(
            (owner, denials) -> {
              denials.forEach(denial -> copies.add(copy(sw, denial)));
              inForce(
                      view,
                      sw.id(),
                      rule -> rule.owner().equals(owner) && !rule.drops() && isOfUser(rule))
                  .stream()
                  .filter(
                      rule ->
                          denials.stream()
                              .anyMatch(
                                  denial ->
                                      rule.priority() > denial.priority()
                                          && rule.match().overlaps(denial.match())))
                  .forEach(exception -> copies.add(copy(sw, exception)));
              copies.add(defaultOf(sw, owner));
            });
    return copies;
  }

  /**
   * Returns the keys of the further rules without which a rule does not win over those of other
   * owners yet.
   */
  public static Stream<FlowKey> keysOfCopies(SwitchInfo sw, FlowRule rule) {
    return sw.hasOvsExtensions() && isDenial(rule)
        ? Stream.of(copy(sw, rule).key(), defaultOf(sw, rule.owner()).key())
        : Stream.empty();
  }

  private static FlowRule defaultOf(SwitchInfo sw, String owner) {
    return FlowRule.on(sw.id())
        .table(sw.tables() - 2)
        .priority(0)
        .match(OWNER.is(hash(owner)))
        .actions(new Action.SetField(OWNER.is(0)))
        .purpose(NO_DENIAL)
        .build();
  }

  private static FlowRule copy(SwitchInfo sw, FlowRule rule) {
    FlowRule.Builder copy =
        defaultOf(sw, rule.owner()).toBuilder()
            .priority(Math.min(0xffff, rule.priority() + 1))
            .match(rule.match().and(OWNER.is(hash(rule.owner()))));
    return rule.drops()
        ? copy.actions(new Action.Exit())
            .purpose(
                Purpose.rejection(
                    "a drop rule of " + rule.owner() + " wins over the rules of other apps"))
            .build()
        : copy.purpose(Purpose.internal("exception of " + rule.owner() + " to its drop rules"))
            .build();
  }

  /** Returns a rule in the form in which it is sent to the switch. */
  FlowRule apply(FlowRule rule) {
    if (owners.isEmpty() || !mustCheck(rule)) {
      return rule;
    }
    List<Action> actions = new ArrayList<>();
    owners.stream()
        .filter(other -> other != hash(rule.owner()))
        .forEach(
            other ->
                Collections.addAll(
                    actions, new Action.SetField(OWNER.is(other)), new Action.Resubmit(table)));
    actions.addAll(rule.actions());
    return rule.toBuilder().actions(actions).build();
  }

  /** Returns whether a rule must give way to the drop rules of other owners. */
  public static boolean mustCheck(FlowRule rule) {
    return rule.table() == Stage.FORWARDING.ordinal()
        && !rule.drops()
        && !rule.owner().isEmpty()
        && rule.purpose().kind() != Purpose.Kind.PLUMBING;
  }

  /**
   * Returns whether an app must not get a packet that it has requested, because another owner drops
   * it.
   */
  public boolean hide(PacketIn packet, String app, NetworkView view) {
    return owners.stream()
        .filter(other -> other != hash(app))
        .map(other -> new PacketFields(packet).with(OWNER.is(other)))
        .anyMatch(
            fields ->
                inForce(
                        view,
                        packet.dpid(),
                        rule -> rule.table() == table && fields.meets(rule.match()))
                    .stream()
                    .limit(1)
                    .anyMatch(rule -> rule.actions().contains(new Action.Exit())));
  }

  private static int hash(String owner) {
    return Hashing.murmur3_32_fixed().hashUnencodedChars(owner).asInt() >>> 1;
  }

  /** Returns rules by descending priority. */
  private static List<FlowRule> inForce(
      NetworkView view, DatapathId dpid, Predicate<FlowRule> filter) {
    return Lists.transform(
        view.flows(
            dpid,
            entry ->
                filter.test(entry.rule())
                    && (entry.state() == FlowState.ADDED
                        || entry.state() == FlowState.PENDING_ADD)),
        FlowEntry::rule);
  }
}
