package io.vantage.apps.verification;

import io.vantage.apps.segments.Segments;
import io.vantage.apps.verification.Trace.Step;
import io.vantage.model.Action;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Field;
import io.vantage.model.FlowEntry;
import io.vantage.model.FlowRule;
import io.vantage.model.FlowState;
import io.vantage.model.MatchField;
import io.vantage.model.Stage;
import io.vantage.model.packet.PacketFields;
import io.vantage.network.Egress;
import io.vantage.network.NetworkView;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The rules of one switch, desired or read from it, as a packet that is traced meets them. */
final class RuleTables {
  /** Owner of the rules that every switch has. */
  private static final String CORE = "core";

  private static final int MAX_SHADOWED = 3;

  final Egress egress;
  private final NetworkView view;
  private final Map<Integer, List<FlowRule>> tables;
  private final List<FlowEntry> refused;

  /**
   * @param rules as the switch has them
   */
  RuleTables(NetworkView view, DatapathId dpid, Function<Egress, Stream<FlowRule>> rules) {
    this.view = view;
    this.egress = Egress.of(view, dpid);
    this.tables =
        rules
            .apply(egress)
            .sorted(Comparator.comparingInt(FlowRule::priority).reversed())
            .collect(Collectors.groupingBy(FlowRule::table));
    this.refused = view.flows(dpid, entry -> entry.state() == FlowState.FAILED);
  }

  boolean isEmpty() {
    return tables.isEmpty();
  }

  /** Returns the rules of a table that match, the highest priority first. */
  Stream<FlowRule> matching(int table, PacketFields packet) {
    return tables.getOrDefault(table, List.of()).stream()
        .filter(rule -> packet.meets(rule.match()));
  }

  /** Returns a rule as its owner wrote it, if it is a desired one. */
  FlowRule asWritten(FlowRule rule) {
    return view.flow(rule.key())
        .map(FlowEntry::rule)
        .filter(desired -> doesTheSame(egress.apply(desired), rule))
        .orElseGet(rule::withoutOwner);
  }

  private static boolean doesTheSame(FlowRule one, FlowRule other) {
    return one.actions().equals(other.actions())
        && one.gotoTable().equals(other.gotoTable())
        && one.meter().equals(other.meter());
  }

  /**
   * Returns what there is to tell of a rule that a packet meets; nothing if it just passes it on.
   */
  Optional<Step> step(ConnectPoint at, FlowRule met, PacketFields packet) {
    FlowRule rule = asWritten(met);
    List<FlowEntry> first =
        refused.stream()
            .filter(
                entry ->
                    entry.rule().table() == met.table()
                        && entry.rule().priority() >= met.priority()
                        && packet.meets(entry.rule().match()))
            .toList();
    boolean passesOn = rule.gotoTable().isPresent() && rule.actions().isEmpty();
    boolean isLeaving = packet.meets(Egress.LEAVING);
    if (first.isEmpty()
        && rule.gotoTable().isPresent()
        && (isLeaving || (passesOn && isPlumbing(rule)))) {
      return Optional.empty();
    }
    List<FlowRule> shadowed =
        matching(met.table(), packet)
            .filter(other -> !isLeaving && !doesTheSame(other, met))
            .map(this::asWritten)
            .filter(other -> !isPlumbing(other))
            .limit(MAX_SHADOWED)
            .toList();
    return Optional.of(new Step(at, rule, shadowed, first));
  }

  private static boolean isPlumbing(FlowRule rule) {
    return rule.owner().equals(CORE) || rule.owner().equals(Segments.NAME);
  }

  /** Returns whether a packet is for the address of a service, whatever its port. */
  boolean isForService(PacketFields packet) {
    return tables.getOrDefault(Stage.SERVICES.ordinal(), List.of()).stream()
        .flatMap(rule -> rule.match().get(Field.IP_DST).stream())
        .anyMatch(packet::meets);
  }

  /** Says why a packet goes no further than a rule. */
  String whyDropped(FlowRule met) {
    FlowRule rule = asWritten(met);
    if (rule.table() == Stage.SERVICES.ordinal()
        && rule.actions().stream().anyMatch(Action.ToGroup.class::isInstance)) {
      return "no backend of the service answers its checks";
    } else if (rule.table() == egress.table() && rule.table() > 0) {
      return "the receiver is in another segment";
    }
    return name(rule) + " drops it";
  }

  /** Names a rule in a sentence. */
  static String name(FlowRule rule) {
    String match =
        rule.match().fields().stream().map(MatchField::toString).collect(Collectors.joining(","));
    return "a rule of %s on switch %s (table %d, priority %d, %s)"
        .formatted(
            rule.owner().isEmpty() ? "an unknown owner" : rule.owner(),
            rule.dpid(),
            rule.table(),
            rule.priority(),
            match.isEmpty() ? "any packet" : match);
  }
}
