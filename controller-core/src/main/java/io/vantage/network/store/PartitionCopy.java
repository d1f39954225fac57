package io.vantage.network.store;

import io.vantage.model.DatapathId;
import io.vantage.model.rule.DesiredEntry;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.GroupEntry;
import io.vantage.model.rule.MeterEntry;
import io.vantage.network.StateEntry;
import io.vantage.network.StateKey;
import io.vantage.network.store.DesiredState.KnownSwitch;
import io.vantage.network.store.MoveState.Frozen;
import io.vantage.network.store.MoveState.Owned;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * One partition's part of the {@link DesiredState}.
 *
 * @param moveStates the move state of each switch that is in the partition, or has ever been moved
 *     in or out
 */
record PartitionCopy(
    Map<DatapathId, MoveState> moveStates,
    Map<DatapathId, Contents> switches,
    Collection<StateEntry> entries,
    Map<String, String> configuration) {

  /** A switch with its entries. */
  record Contents(
      KnownSwitch known,
      Collection<MeterEntry> meters,
      Collection<GroupEntry> groups,
      Collection<FlowEntry> flows) {}

  static PartitionCopy of(PartitionImage image) {
    Map<DatapathId, MoveState> moveStates = new HashMap<>(image.moves());
    Map<DatapathId, Contents> switches = new HashMap<>();
    image
        .topology()
        .switches()
        .forEach((id, switchState) -> {
          moveStates.put(id, image.moveStateOf(id));
          switches.put(
              id,
              new Contents(
                  new KnownSwitch(switchState.sw().withConnected(false), image.partition()),
                  image.metersOf(id).all(),
                  image.groupsOf(id).all(),
                  image.flowsOf(id).all()));
        });
    return new PartitionCopy(
        moveStates, switches, image.states().entries().values(), image.system().configuration());
  }

  /**
   * Joins the copies of all partitions, so that each switch appears once. Partitions are applied
   * independently, so a moved switch may be in several of them, or in none.
   *
   * @return empty if the latest state of a switch may be in none of the copies
   */
  static Optional<DesiredState> join(List<PartitionCopy> copies) {
    List<Contents> switches = new ArrayList<>();
    List<DatapathId> ids =
        copies.stream()
            .flatMap(copy -> copy.moveStates.keySet().stream())
            .sorted()
            .distinct()
            .toList();
    for (DatapathId id : ids) {
      Optional<PartitionCopy> owner = owner(id, copies);
      if (owner.isEmpty()) {
        return Optional.empty();
      }
      // A switch that was removed has no contents.
      owner.map(copy -> copy.switches.get(id)).ifPresent(switches::add);
    }
    Map<StateKey, String> entries = new TreeMap<>();
    Map<String, String> configuration = new TreeMap<>();
    for (PartitionCopy copy : copies) {
      copy.entries.forEach(entry -> entries.put(entry.key(), entry.value()));
      configuration.putAll(copy.configuration);
    }
    return Optional.of(
        new DesiredState(
            switches.stream().map(Contents::known).toList(),
            desired(switches, Contents::meters).map(MeterEntry::meter).toList(),
            desired(switches, Contents::groups).map(GroupEntry::group).toList(),
            desired(switches, Contents::flows).map(FlowEntry::rule).toList(),
            entries,
            configuration));
  }

  /**
   * Returns the copy that has the latest state of a switch. That is the copy of a partition that
   * owns the switch, or else of the partition that froze the switch for the newest move. A frozen
   * state is still current, because otherwise another copy would own the switch or show a later
   * move.
   */
  private static Optional<PartitionCopy> owner(DatapathId id, List<PartitionCopy> copies) {
    List<PartitionCopy> newestFirst =
        copies.stream()
            .filter(copy -> copy.moveStates.containsKey(id))
            .sorted(Comparator.comparingLong(copy -> -copy.moveStates.get(id).moveId()))
            .toList();
    long newestMoveId = newestFirst.get(0).moveStates.get(id).moveId();
    return Stream.concat(
            newestFirst.stream().filter(copy -> copy.moveStates.get(id) instanceof Owned),
            newestFirst.stream()
                .filter(copy ->
                    copy.moveStates.get(id) instanceof Frozen frozen
                        && frozen.moveId() == newestMoveId))
        .findFirst();
  }

  private static <E extends DesiredEntry> Stream<E> desired(
      List<Contents> switches, Function<Contents, Collection<E>> kind) {
    return switches.stream()
        .flatMap(each ->
            kind.apply(each).stream().sorted(Comparator.comparingLong(DesiredEntry::revision)))
        .filter(entry -> entry.state() != FlowState.PENDING_REMOVE);
  }
}
