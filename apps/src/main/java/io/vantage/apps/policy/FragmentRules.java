package io.vantage.apps.policy;

import io.vantage.apps.support.DesiredRules;
import io.vantage.model.Action;
import io.vantage.model.Field;
import io.vantage.model.FlowKey;
import io.vantage.model.FlowRule;
import io.vantage.model.Match;
import io.vantage.model.MatchField;
import io.vantage.model.PortNumbers;
import io.vantage.model.Stage;
import io.vantage.model.SwitchInfo;
import io.vantage.model.TableLayout;
import io.vantage.model.packet.Fragment;
import io.vantage.northbound.PacketInterceptor;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The rules that make a switch apply the rules of others to fragments, too. To a switch, all
 * fragments have port 0, and later ones of IPv6 have another protocol.
 *
 * <p>Open vSwitch accepts metadata from the controller. There, fragments that a rule may concern go
 * to the controller, come back with a {@link FragmentLabel}, and match a twin of that rule. On
 * other switches, denying a port denies all fragments of its protocol.
 *
 * @param stage tells the owner's rules that send fragments to the controller from those of others
 */
public record FragmentRules(SwitchInfo sw, Stage stage, String owner) {

  /** What a switch sees in fragments of TCP. */
  private static final List<MatchField> TCP =
      List.of(MatchField.TCP, Field.TCP_SRC.is(0), Field.TCP_DST.is(0));

  private static final List<MatchField> UDP =
      List.of(MatchField.UDP, Field.UDP_SRC.is(0), Field.UDP_DST.is(0));

  /** What it sees in all but the first fragment of IPv6. */
  private static final List<MatchField> LATER = List.of(Field.IP_PROTO.is(Fragment.HEADER));

  private static final Set<Field> PORTS =
      Set.of(Field.TCP_SRC, Field.TCP_DST, Field.UDP_SRC, Field.UDP_DST);
  private static final Set<Field> UNTOUCHED_ON_THE_WAY =
      Set.of(
          Field.IN_PORT, Field.ETH_SRC, Field.ETH_DST, Field.ETH_TYPE, Field.IP_SRC, Field.IP_DST);

  /** A label does not contain these fields, or they take its place. */
  private static final Set<Field> BEYOND_LABELS =
      Set.of(
          Field.METADATA,
          Field.ICMPV4_TYPE,
          Field.ICMPV4_CODE,
          Field.ICMPV6_TYPE,
          Field.ICMPV6_CODE);

  /** Returns whether packets can meet a match that their fragments do not. */
  public static boolean missesFragments(Match match) {
    boolean onProtocol = has(match, Set.of(Field.IP_PROTO)) && isIpv6(match);
    return (onProtocol || has(match, PORTS)) && !has(match, BEYOND_LABELS);
  }

  private static boolean has(Match match, Set<Field> fields) {
    return match.fields().stream().anyMatch(field -> fields.contains(field.field()));
  }

  private static boolean isIpv6(Match match) {
    return match.fields().contains(MatchField.IPV6);
  }

  /** Returns all rules that are needed in addition to those of others. */
  public List<FlowRule> beside(List<FlowRule> others) {
    Set<Match> closed = new HashSet<>();
    Set<FlowRule> rules = new LinkedHashSet<>();
    for (FlowRule rule : others) {
      if (!sw.canResubmit()) {
        closing(rule).filter(drop -> closed.add(drop.match())).ifPresent(rules::add);
      } else if (missesFragments(rule.match())) {
        rules.addAll(labelled(rule));
        fragmentsOf(rule.match()).forEach(each -> rules.add(toController(rule.match(), each)));
      }
    }
    Set<FlowKey> taken = others.stream().map(FlowRule::key).collect(Collectors.toSet());
    return rules.stream().filter(rule -> !taken.contains(rule.key())).toList();
  }

  /**
   * Returns the rules that treat labelled fragments as a rule treats whole packets. A switch lets a
   * rule rewrite a port only if it matches the protocol (OpenFlow 1.3, section 7.2.3.6). Later
   * fragments of IPv6 have another protocol, but no port to rewrite either.
   */
  private List<FlowRule> labelled(FlowRule rule) {
    MatchField label = FragmentLabel.matching(rule.match());
    List<Action> onLater =
        rule.actions().stream().filter(action -> !needsProtocol(action)).toList();
    if (onLater.equals(rule.actions())) {
      return List.of(twin(rule, List.of(label)));
    }
    FlowRule first = twin(rule, List.of(label, rule.match().get(Field.IP_PROTO).orElseThrow()));
    FlowRule later = twin(rule.toBuilder().actions(onLater).build(), List.of(label, LATER.get(0)));
    return isIpv6(rule.match()) ? List.of(first, later) : List.of(first);
  }

  private static boolean needsProtocol(Action action) {
    return action instanceof Action.SetField set
        && set.field().field() != Field.METADATA
        && (PORTS.contains(set.field().field()) || BEYOND_LABELS.contains(set.field().field()));
  }

  /** Returns a rule that drops all fragments that a denial may concern; empty if it needs none. */
  private Optional<FlowRule> closing(FlowRule denial) {
    boolean drops = denial.actions().isEmpty() && denial.gotoTable().isEmpty();
    return drops && missesFragments(denial.match())
        ? Optional.of(twin(denial, fragmentsOf(denial.match()).get(0)))
        : Optional.empty();
  }

  /** Returns the same rule with other fields instead of the protocol and the ports. */
  private FlowRule twin(FlowRule rule, List<MatchField> instead) {
    List<MatchField> fields = new ArrayList<>(instead);
    rule.match().fields().stream()
        .filter(field -> field.field() != Field.IP_PROTO && !PORTS.contains(field.field()))
        .forEach(fields::add);
    FlowRule.Builder twin = rule.toBuilder().match(new Match(fields)).owner(owner);
    return twin.idleTimeoutSeconds(0)
        .hardTimeoutSeconds(0)
        .cookie(RuleList.isOfLine(rule) ? rule.cookie() : 0)
        .build();
  }

  /** Returns what a switch sees in fragments of the packets that a match may concern. */
  private static List<List<MatchField>> fragmentsOf(Match match) {
    return isIpv6(match)
        ? List.of(LATER, TCP, UDP)
        : List.of(match.fields().contains(MatchField.TCP) ? TCP : UDP);
  }

  private FlowRule toController(Match concerned, List<MatchField> fragments) {
    List<MatchField> fields = new ArrayList<>(fragments);
    fields.add(FragmentLabel.NONE);
    concerned.fields().stream()
        .filter(field -> UNTOUCHED_ON_THE_WAY.contains(field.field()))
        .forEach(fields::add);
    // Later fragments wait for the first one, so their rule comes after its rule, and goes before.
    int priority =
        TableLayout.FRAGMENT_PRIORITY - 2 * stage.ordinal() - (fragments.equals(LATER) ? 1 : 0);
    return DesiredRules.rule(sw, Stage.ACCESS, priority, new Match(fields), owner)
        .output(PortNumbers.CONTROLLER)
        .cookie(PacketInterceptor.COOKIE)
        .build();
  }
}
