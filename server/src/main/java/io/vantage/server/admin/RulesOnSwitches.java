package io.vantage.server.admin;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toMap;

import com.google.common.collect.Maps;
import io.vantage.model.DatapathId;
import io.vantage.model.counters.Counters;
import io.vantage.model.counters.FlowCounters;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowKey;
import io.vantage.network.GatewayMode;
import io.vantage.network.UserTables;
import io.vantage.southbound.Cookies;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Finds out which rules are really on the switches. Each master reads the flow tables of its
 * switches periodically, and this class asks the masters for the latest result.
 *
 * @param reader returns the rules of one switch, including those of other controllers
 */
public record RulesOnSwitches(ReplicatedState state, Reader reader) {

  /**
   * Returns the rules on a switch, as {@link io.vantage.server.switches.SwitchCounters#rules} does.
   */
  public interface Reader {
    CompletableFuture<Counters<FlowCounters>> read(
        DatapathId dpid, List<FlowKey> only, boolean fresh);
  }

  /** Leaves time for the last reading, if a switch is too slow for a fresh one. */
  private static final Duration FRESH_TIMEOUT = Duration.ofSeconds(3);

  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  /**
   * The maximum number of rules to fetch from other replicas for one request. Large responses would
   * delay the Raft messages that use the same connection.
   */
  private static final int MAX_REMOTE_RULES = 10_000;

  /** Up to this many rules of a switch are asked for by their keys. */
  private static final int MAX_KEYS = 500;

  /** The rules that were found. A switch whose master did not respond in time has none. */
  record Listing(
      Map<DatapathId, Counters<FlowCounters>> bySwitch, Map<FlowKey, FlowCounters> byKey) {
    Stream<FlowCounters> on(DatapathId dpid) {
      return Stream.ofNullable(bySwitch.get(dpid)).flatMap(each -> each.items().stream());
    }

    Optional<Instant> readAt(DatapathId dpid) {
      return Optional.ofNullable(bySwitch.get(dpid)).map(Counters::time);
    }

    /** Returns a rule, unless it has parts that Vantage cannot express. */
    Optional<FlowCounters> get(FlowKey key) {
      return Optional.ofNullable(byKey.get(key));
    }

    /** Returns a stored rule, even if a policy has moved it to another table. */
    Optional<FlowCounters> find(FlowKey stored) {
      FlowKey moved = UserTables.movedKey(stored);
      return get(moved)
          .filter(flow ->
              UserTables.isMoved(moved.table()) && Cookies.isReplicated(flow.rule().cookie()))
          .or(() -> get(stored));
    }
  }

  Listing read(Set<DatapathId> switches, boolean wantsFresh) {
    return read(Maps.asMap(switches, _ -> List.of()), wantsFresh);
  }

  /** Returns a listing that has at least these stored rules, wherever a policy has put them. */
  Listing readStored(List<FlowEntry> entries, boolean wantsFresh) {
    Map<DatapathId, List<FlowEntry>> bySwitch =
        entries.stream().collect(groupingBy(entry -> entry.rule().dpid()));
    return read(
        new HashMap<>(
            Maps.transformValues(
                bySwitch,
                rules ->
                    rules.size() > MAX_KEYS
                        ? List.<FlowKey>of()
                        : rules.stream()
                            .map(entry -> entry.rule().key())
                            .flatMap(key ->
                                Stream.concat(
                                    Stream.of(key),
                                    Stream.of(UserTables.movedKey(key))
                                        .filter(moved -> UserTables.isMoved(moved.table()))))
                            .toList())),
        wantsFresh);
  }

  private Listing read(Map<DatapathId, List<FlowKey>> wanted, boolean wantsFresh) {
    // The masters keep no listing of an external controller's rules.
    boolean fresh = wantsFresh || GatewayMode.isOn(state.view());
    List<DatapathId> asked = new ArrayList<>();
    int remoteRules = 0;
    for (DatapathId dpid : new TreeSet<>(wanted.keySet())) {
      boolean isLocal = state.masterOf(dpid).equals(Optional.of(state.cluster().local()));
      int stored = state.view().flowCount(dpid);
      int rules = wanted.get(dpid).isEmpty() ? stored : Math.min(stored, wanted.get(dpid).size());
      remoteRules += isLocal ? 0 : rules;
      if (isLocal || remoteRules <= MAX_REMOTE_RULES) {
        asked.add(dpid);
      }
    }
    Map<DatapathId, Counters<FlowCounters>> found =
        Await.all(
            asked,
            dpid -> reader.read(dpid, wanted.get(dpid), fresh),
            fresh ? FRESH_TIMEOUT : TIMEOUT);
    return new Listing(
        found,
        found.values().stream()
            .flatMap(each -> each.items().stream())
            .filter(FlowCounters::isFullyDecoded)
            .collect(toMap(flow -> flow.rule().key(), flow -> flow, (first, second) -> first)));
  }
}
