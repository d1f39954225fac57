package io.vantage.network;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimaps;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Finds the rules that share packets with a match, without comparing it with each of them. Two
 * matches overlap if they agree in the bits that both examine, so the rules are hashed by these
 * bits. This is the tuple space search of Srinivasan, Suri and Varghese (SIGCOMM 1999). Not
 * thread-safe.
 */
final class OverlapSearch {
  private final ListMultimap<List<Bits>, FlowEntry> byMasks;

  /** For the masks of a query, one lookup for each set of masks among the rules. */
  private final Map<List<Bits>, List<Lookup>> lookups = new HashMap<>();

  private record Bits(Field field, long high, long low) {}

  private record Lookup(List<Bits> common, ListMultimap<List<Bits>, FlowEntry> byValues) {}

  OverlapSearch(List<FlowEntry> rules) {
    byMasks = Multimaps.index(rules, entry -> masksOf(entry.rule().match()));
  }

  Stream<FlowEntry> overlapping(Match match) {
    return byMasks.isEmpty()
        ? Stream.empty()
        : lookups.computeIfAbsent(masksOf(match), this::lookupsFor).stream()
            .flatMap(lookup -> lookup.byValues.get(valuesOf(match, lookup.common)).stream());
  }

  private List<Lookup> lookupsFor(List<Bits> query) {
    return byMasks.keySet().stream()
        .map(masks -> {
          List<Bits> common = intersect(query, masks);
          return new Lookup(
              common,
              Multimaps.index(byMasks.get(masks), entry -> valuesOf(entry.rule().match(), common)));
        })
        .toList();
  }

  private static List<Bits> masksOf(Match match) {
    return match.fields().stream()
        .map(each -> new Bits(each.field(), each.highMask(), each.mask()))
        .toList();
  }

  private static List<Bits> intersect(List<Bits> some, List<Bits> others) {
    List<Bits> common = new ArrayList<>();
    for (Bits one : some) {
      others.stream()
          .filter(other -> other.field == one.field)
          .forEach(
              other -> common.add(new Bits(one.field, one.high & other.high, one.low & other.low)));
    }
    return common;
  }

  private static List<Bits> valuesOf(Match match, List<Bits> masks) {
    return masks.stream()
        .map(mask -> {
          MatchField given = match.get(mask.field).orElseThrow();
          return new Bits(mask.field, given.high() & mask.high, given.value() & mask.low);
        })
        .toList();
  }
}
