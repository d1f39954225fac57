package io.vantage.apps.forwarding.protection;

import com.google.common.base.Suppliers;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.Multimaps;
import io.vantage.apps.facts.Detour;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.model.rule.FlowRule;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Both directions of the published detours whose paths are intact. Immutable. */
public final class Detours {
  public final Set<Detour> published;
  public final Cables cables;

  /** The best detour around a link comes first. */
  private final ListMultimap<Link, Detour> byLink =
      MultimapBuilder.treeKeys().arrayListValues().build();

  private final List<Detour> aroundFailedLinks;

  private final Supplier<ListMultimap<DatapathId, FlowRule>> rules =
      Suppliers.memoize(() ->
          Multimaps.index(
              byLink.values().stream().flatMap(DetourRules::of).iterator(), FlowRule::dpid));

  public Detours(Set<Detour> published, Cables cables) {
    this.published = published;
    this.cables = cables;
    published.stream()
        .filter(detour -> cables.containsAll(detour.path()))
        .sorted(
            Comparator.comparing((Detour detour) -> !isInService(detour))
                .thenComparing(Detour::path, Cables.BEST_FIRST))
        .flatMap(Detour::directions)
        .forEach(detour -> byLink.put(detour.link(), detour));
    aroundFailedLinks = findAroundFailedLinks();
  }

  public boolean isEmpty() {
    return byLink.isEmpty();
  }

  /** Returns the detours around a directed link, the best first. */
  public List<Detour> around(Link link) {
    return Collections.unmodifiableList(byLink.get(link));
  }

  /** Returns the detours around the links that have failed, in one direction or both. */
  public List<Detour> aroundFailedLinks() {
    return aroundFailedLinks;
  }

  private List<Detour> findAroundFailedLinks() {
    return cables.topology().failedLinks().stream()
        .flatMap(link -> Stream.of(link, link.reversed()))
        .distinct()
        .filter(link -> hasNoOtherLink(link) && hasNoOtherLink(link.reversed()))
        .flatMap(link -> byLink.get(link).stream())
        .toList();
  }

  private boolean hasNoOtherLink(Link link) {
    return Set.of(link.from(), link.to())
        .containsAll(cables.topology().portAndNeighbours(link.from()));
  }

  /** Returns whether all switches of a detour are connected. Any other may have stopped. */
  public boolean isInService(Detour detour) {
    return detour.path().stream()
        .flatMap(link -> Stream.of(link.from(), link.to()))
        .allMatch(cables.topology()::isInService);
  }

  /** Returns the rules that a switch needs for all these detours. */
  public List<FlowRule> rulesOn(DatapathId dpid) {
    return rules.get().get(dpid);
  }
}
