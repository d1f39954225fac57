package io.vantage.server.admin;

import com.google.common.collect.Lists;
import io.vantage.model.DatapathId;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.network.GatewayMode;
import io.vantage.network.NetworkView;
import io.vantage.network.RuleIndex;
import io.vantage.network.UserTables;
import io.vantage.network.names.Names;
import io.vantage.server.api.rules.EntryFilter;
import io.vantage.server.api.rules.FlowApi.FlowResponse;
import io.vantage.server.apps.AppControl;
import io.vantage.southbound.Cookies;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Lists flow rules with their counters. A page costs as much as its own rules. */
public record FlowLists(ReplicatedState state, RulesOnSwitches onSwitches, AppControl apps) {
  private static final Comparator<FlowResponse> ORDER =
      Comparator.comparing(FlowResponse::dpid)
          .thenComparing(flow -> flow.rule().table())
          .thenComparing(flow -> -flow.rule().priority());

  /**
   * Returns the selected rules of some switches.
   *
   * @param withUnmanaged whether to include rules that are only on the switches. Under an external
   *     controller, only those are listed.
   * @param fresh whether to read the counters from the switches now
   */
  public List<FlowResponse> of(
      List<DatapathId> switches,
      EntryFilter filter,
      Optional<Integer> table,
      boolean withUnmanaged,
      boolean fresh) {
    NetworkView view = state.view();
    boolean isOwner = !GatewayMode.isOn(view);
    Predicate<RuleIndex.Part> isWanted =
        part ->
            table.orElse(part.table()) == part.table()
                && filter.owner().orElse(part.owner()).equals(part.owner());
    List<Collection<FlowEntry>> stored =
        switches.stream()
            .filter(dpid -> isOwner)
            .map(view::rules)
            .map(rules ->
                filter
                    .state()
                    .map(only -> rules.select(isWanted, only))
                    .orElseGet(() -> rules.select(isWanted)))
            .toList();
    if (isOwner && !withUnmanaged) {
      return new PagedList<>(stored, page -> respond(page, onSwitches.readStored(page, fresh)));
    }
    RulesOnSwitches.Listing found = onSwitches.read(Set.copyOf(switches), fresh);
    Stream<FlowResponse> others =
        switches.stream()
            .flatMap(found::on)
            .filter(flow ->
                !isOwner
                    || !flow.isFullyDecoded()
                    || (view.flow(flow.rule().key()).isEmpty() && !isPlacedByVantage(flow.rule())))
            .map(flow ->
                FlowResponse.ofUnmanaged(
                    apps.local.asAdded(flow.rule()), flow, found.readAt(flow.rule().dpid())))
            .filter(flow ->
                filter.accepts(FlowState.ADDED, flow.rule().owner())
                    && table.orElse(flow.rule().table()) == flow.rule().table());
    List<FlowEntry> entries = stored.stream().flatMap(Collection::stream).toList();
    return Stream.concat(respond(entries, found).stream(), others).sorted(ORDER).toList();
  }

  /** Each response is made only when it is written, to save memory. */
  private List<FlowResponse> respond(List<FlowEntry> entries, RulesOnSwitches.Listing found) {
    MissingReferences missing = new MissingReferences(state.view());
    Names names = state.names();
    return Lists.transform(
        entries,
        entry ->
            FlowResponse.of(
                new FlowEntry(
                    names.insertInto(entry.rule()),
                    entry.state(),
                    entry.cause(),
                    entry.reason(),
                    entry.revision()),
                missing.reason(entry),
                found.find(entry.rule().key()),
                found.readAt(entry.rule().dpid())));
  }

  private static boolean isPlacedByVantage(FlowRule onSwitch) {
    return Cookies.isReplicated(onSwitch.cookie()) && UserTables.mayBePlaced(onSwitch.key());
  }
}
