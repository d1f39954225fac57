package io.vantage.apps.policy;

import com.google.common.collect.Sets;
import io.vantage.model.PortNumbers;
import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.Stage;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.packet.Fragment;
import io.vantage.model.packet.FragmentLabel;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.model.rule.Purpose;
import io.vantage.northbound.DesiredRules;
import io.vantage.northbound.PacketInterceptor;
import io.vantage.northbound.PacketKind;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Creates the extra rules that make a switch apply other rules to IP fragments too. They are needed
 * because a switch sees TCP or UDP port 0 in every fragment, even in the first. In every IPv6
 * fragment except the first, it also sees protocol 44 (the fragment header) instead of TCP or UDP.
 *
 * <p>On Open vSwitch, the fragments that a rule might match go to the controller. The controller
 * sends them back with a {@link FragmentLabel} in the metadata field, which other switches do not
 * allow. They then match a <em>fragment rule</em>: a copy of the rule that matches the label. On
 * other switches, and at a receiver's port if the fragment has no label, denying a TCP or UDP port
 * drops all fragments of its protocol.
 *
 * @param stage the part of the pipeline that the owner uses. It determines the priority of the
 *     rules that send fragments to the controller, so that the rules of two owners do not overwrite
 *     each other
 */
public record FragmentRules(SwitchInfo sw, Stage stage) {

  /** The fields that a switch sees in TCP fragments. */
  private static final List<MatchField> TCP_FRAGMENT =
      List.of(MatchField.TCP, Field.TCP_SRC.is(0), Field.TCP_DST.is(0));

  private static final List<MatchField> UDP_FRAGMENT =
      List.of(MatchField.UDP, Field.UDP_SRC.is(0), Field.UDP_DST.is(0));

  private static final MatchField IS_FRAGMENT = Field.IP_FRAG.parse("yes");
  private static final List<MatchField> ICMP_FRAGMENT = List.of(MatchField.ICMP, IS_FRAGMENT);
  private static final List<MatchField> ICMPV6_FRAGMENT = List.of(MatchField.ICMPV6, IS_FRAGMENT);

  /** The fields that a switch sees in IPv6 fragments after the first. */
  private static final List<MatchField> LATER_IPV6_FRAGMENT =
      List.of(Field.IP_PROTO.is(Fragment.HEADER));

  private static final Set<Field> TRANSPORT_PORT_FIELDS =
      Set.of(Field.TCP_SRC, Field.TCP_DST, Field.UDP_SRC, Field.UDP_DST);
  private static final Set<Field> ADDRESS_FIELDS =
      Set.of(
          Field.IN_PORT,
          Field.ETH_SRC,
          Field.ETH_DST,
          Field.ETH_TYPE,
          Field.IP_SRC,
          Field.IP_DST,
          Field.IPV6_SRC,
          Field.IPV6_DST);

  private static final Set<Field> ICMP_FIELDS =
      Set.of(Field.ICMPV4_TYPE, Field.ICMPV4_CODE, Field.ICMPV6_TYPE, Field.ICMPV6_CODE);

  /** Hosts ignore neighbour discovery that comes in fragments (RFC 6980). */
  private static final Set<Field> DISCOVERY_FIELDS =
      Set.of(Field.IPV6_ND_TARGET, Field.IPV6_ND_SLL, Field.IPV6_ND_TLL);

  private static final Set<Field> FIELDS_WITHOUT_LABEL =
      Set.of(Field.SCTP_SRC, Field.SCTP_DST, Field.TCP_FLAGS);

  /** A rule with one of these says itself what to do with fragments, or uses the label's field. */
  private static final Set<Field> OWN_CHOICE_FIELDS = Set.of(Field.METADATA, Field.IP_FRAG);

  /** A user's rule that matches one of these fields gets a fragment rule only if it drops. */
  private static final Set<Field> UNSUPPORTED_FIELDS =
      Stream.of(ICMP_FIELDS, OWN_CHOICE_FIELDS, FIELDS_WITHOUT_LABEL)
          .flatMap(Set::stream)
          .collect(Collectors.toSet());

  /** The fields whose place the label takes. */
  private static final Set<Field> LABEL_FIELDS =
      Sets.union(
          Sets.union(TRANSPORT_PORT_FIELDS, ICMP_FIELDS), Set.of(Field.IP_PROTO, Field.IP_FRAG));

  /**
   * Returns whether a rule with this match gets a fragment rule. It does if the match can apply to
   * a whole packet but miss its fragments, unless it has one of the {@link #UNSUPPORTED_FIELDS}.
   */
  public static boolean needsFragmentRule(Match match) {
    boolean onProtocol = hasAnyField(match, Set.of(Field.IP_PROTO)) && isIpv6(match);
    return (onProtocol || hasAnyField(match, TRANSPORT_PORT_FIELDS))
        && !hasAnyField(match, UNSUPPORTED_FIELDS);
  }

  /**
   * Returns whether a rule could miss fragments, so that {@link #forRules} adds something for it.
   */
  public static boolean needsFragmentRule(FlowRule rule) {
    return isLabelled(rule) || dropsByOtherFields(rule);
  }

  private static boolean isLabelled(FlowRule rule) {
    return needsFragmentRule(rule.match())
        || (hasAnyField(rule.match(), ICMP_FIELDS)
            && !hasAnyField(rule.match(), DISCOVERY_FIELDS)
            && (RuleList.isPolicyRule(rule) || isPlainDrop(rule)));
  }

  private static boolean isPlainDrop(FlowRule rule) {
    return rule.drops() && !hasAnyField(rule.match(), OWN_CHOICE_FIELDS);
  }

  private static boolean dropsByOtherFields(FlowRule rule) {
    return hasAnyField(rule.match(), FIELDS_WITHOUT_LABEL) && isPlainDrop(rule);
  }

  /**
   * Drops the first fragment, whatever its ports and flags are. The receiver cannot use the others
   * then.
   */
  private static FlowRule dropFirstFragments(FlowRule denial) {
    List<MatchField> fields = new ArrayList<>(denial.match().fields());
    fields.removeIf(each ->
        TRANSPORT_PORT_FIELDS.contains(each.field())
            || FIELDS_WITHOUT_LABEL.contains(each.field()));
    return denial.toBuilder()
        .match(new Match(fields).and(Field.IP_FRAG.parse("first")))
        .purpose(Purpose.internal("fragments that another rule might drop"))
        .idleTimeoutSeconds(0)
        .hardTimeoutSeconds(0)
        .cookie(0)
        .build();
  }

  private static boolean hasAnyField(Match match, Set<Field> fields) {
    // This runs for every change of any rule, where a stream would be the largest cost.
    for (MatchField field : match.fields()) {
      if (fields.contains(field.field())) {
        return true;
      }
    }
    return false;
  }

  private static boolean isIpv6(Match match) {
    return match.fields().contains(MatchField.IPV6);
  }

  /** Returns the extra rules that the given rules need. */
  public List<FlowRule> forRules(List<FlowRule> originalRules) {
    Set<Match> dropped = new HashSet<>();
    Set<FlowRule> rules = new LinkedHashSet<>();
    for (FlowRule rule : originalRules) {
      if (!sw.hasOvsExtensions()) {
        dropFragments(rule, List.of())
            .filter(drop -> dropped.add(drop.match()))
            .ifPresent(rules::add);
      } else if (stage.compareTo(Stage.RECHECK) >= 0) {
        // On its way out, a fragment cannot visit the controller any more.
        rules.addAll(isLabelled(rule) ? rulesForLabelledFragments(rule) : List.of());
        dropFragments(rule, List.of(FragmentLabel.NONE))
            .filter(drop -> dropped.add(drop.match()))
            .ifPresent(rules::add);
      } else if (dropsByOtherFields(rule)) {
        rules.add(dropFirstFragments(rule));
      } else if (isLabelled(rule)) {
        rules.addAll(rulesForLabelledFragments(rule));
        fragmentMatchesFor(rule.match())
            .forEach(each -> rules.add(toController(rule.match(), each)));
      }
    }
    Set<FlowKey> taken = originalRules.stream().map(FlowRule::key).collect(Collectors.toSet());
    return rules.stream().filter(rule -> !taken.contains(rule.key())).toList();
  }

  /**
   * Returns the rules that treat labelled fragments as a rule treats whole packets. A rule may
   * rewrite a TCP or UDP port only if the rule also matches on the IP protocol (OpenFlow 1.3,
   * section 7.2.3.6). IPv6 fragments after the first have a different protocol number and no ports,
   * so their rule leaves out such actions.
   */
  private List<FlowRule> rulesForLabelledFragments(FlowRule rule) {
    MatchField label = FragmentLabel.matching(rule.match());
    List<Action> laterActions = withoutProtocol(rule.actions());
    if (laterActions.equals(rule.actions())) {
      return List.of(fragmentRule(rule, List.of(label)));
    }
    FlowRule first =
        fragmentRule(rule, List.of(label, rule.match().get(Field.IP_PROTO).orElseThrow()));
    FlowRule later =
        fragmentRule(
            rule.toBuilder().actions(laterActions).build(),
            List.of(label, LATER_IPV6_FRAGMENT.get(0)));
    return isIpv6(rule.match()) ? List.of(first, later) : List.of(first);
  }

  /** Leaves out the actions that need an IP protocol, also from an action set. */
  private static List<Action> withoutProtocol(List<Action> actions) {
    List<Action> kept = new ArrayList<>();
    for (Action action : actions) {
      if (action instanceof Action.WriteActions set && !set.actions().isEmpty()) {
        List<Action> written = withoutProtocol(set.actions());
        if (!written.isEmpty()) {
          kept.add(new Action.WriteActions(written));
        }
      } else if (!needsProtocol(action)) {
        kept.add(action);
      }
    }
    return kept;
  }

  private static boolean needsProtocol(Action action) {
    return (action instanceof Action.Move move && needsProtocol(move.from().field()))
        || action.writtenField().filter(FragmentRules::needsProtocol).isPresent();
  }

  private static boolean needsProtocol(Field field) {
    return switch (field.protocol()) {
      case TCP, UDP, SCTP, ICMP, ICMPV6 -> true;
      default -> false;
    };
  }

  /**
   * Returns a rule that drops all fragments that the given drop rule might match, or empty if none
   * is needed.
   */
  private Optional<FlowRule> dropFragments(FlowRule denial, List<MatchField> further) {
    return denial.drops() && isLabelled(denial)
        ? Optional.of(
            fragmentRule(
                denial,
                Stream.concat(fragmentMatchesFor(denial.match()).get(0).stream(), further.stream())
                    .toList()))
        : Optional.empty();
  }

  /** Returns a copy of a rule that matches other fields instead of the protocol and the ports. */
  private FlowRule fragmentRule(FlowRule rule, List<MatchField> replacement) {
    List<MatchField> fields = new ArrayList<>(replacement);
    rule.match().fields().stream()
        .filter(field -> !LABEL_FIELDS.contains(field.field()))
        .forEach(fields::add);
    String purpose = rule.purpose().text();
    FlowRule.Builder builder =
        rule.toBuilder()
            .match(new Match(fields))
            .purpose(
                Purpose.internal(
                    "fragments for " + (purpose.isEmpty() ? "another rule" : purpose)));
    return builder
        .idleTimeoutSeconds(0)
        .hardTimeoutSeconds(0)
        .cookie(
            RuleList.isPolicyRule(rule) || rule.cookie() == PacketKind.REQUEST_COOKIE
                ? rule.cookie()
                : 0)
        .build();
  }

  /**
   * Returns one list of match fields for each kind of fragment that a packet with the given match
   * can be split into, as the switch sees that fragment.
   */
  private static List<List<MatchField>> fragmentMatchesFor(Match match) {
    if (isIpv6(match)) {
      return List.of(LATER_IPV6_FRAGMENT, TCP_FRAGMENT, UDP_FRAGMENT, ICMPV6_FRAGMENT);
    }
    return Stream.of(TCP_FRAGMENT, UDP_FRAGMENT, ICMP_FRAGMENT)
        .filter(kind -> match.fields().contains(kind.get(0)))
        .toList();
  }

  private FlowRule toController(Match match, List<MatchField> fragments) {
    List<MatchField> fields = new ArrayList<>(fragments);
    fields.add(FragmentLabel.NONE);
    match.fields().stream()
        .filter(field -> ADDRESS_FIELDS.contains(field.field()))
        .forEach(fields::add);
    // The controller holds back later fragments until it has seen the first one, so their rule must
    // never exist without the rule for first fragments. A lower priority ensures that, because
    // RuleChanges adds rules from high to low priority, and deletes them from low to high.
    int priority =
        TableLayout.FRAGMENT_PRIORITY
            - 2 * stage.ordinal()
            - (fragments.equals(LATER_IPV6_FRAGMENT) ? 1 : 0);
    return DesiredRules.rule(
            sw,
            Stage.ACCESS,
            priority,
            new Match(fields),
            Purpose.plumbing("fragments whose ports the switch cannot see"))
        .output(PortNumbers.CONTROLLER)
        .cookie(PacketInterceptor.COOKIE)
        .build();
  }
}
