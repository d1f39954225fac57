package io.vantage.network.store;

import static io.vantage.network.CommandRejectedException.rejectUnless;

import io.vantage.model.DatapathId;
import io.vantage.model.rule.DesiredEntry;
import io.vantage.model.rule.FailureCause;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.GroupEntry;
import io.vantage.model.rule.Meter;
import io.vantage.model.rule.MeterEntry;
import io.vantage.network.EntryTable;
import io.vantage.network.NetworkCommand.Report;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkEvent.Change;
import io.vantage.network.RuleIndex;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.pcollections.TreePMap;

/**
 * Stores the desired flow rules, groups or meters of the switches in one partition. Every change of
 * a desired value gets a new revision from the partition's counter. A {@link Report} from the
 * switch's master changes an entry's state only if the entry still has the reported revision.
 *
 * @param <K> the key of an entry on its switch
 * @param <V> the desired value
 * @param <E> the value with its state
 * @param <T> the table of one switch
 */
final class DesiredStore<K, V, E extends DesiredEntry, T extends EntryTable<K, E, T>> {
  final Kind<K, V, E, T> kind;
  private final PartitionState partition;
  private TreePMap<DatapathId, T> tables = TreePMap.empty();

  DesiredStore(Kind<K, V, E, T> kind, PartitionState partition) {
    this.kind = kind;
    this.partition = partition;
  }

  /** The functions that build and read the entries of one kind. */
  record Kind<K, V, E extends DesiredEntry, T>(
      String name,
      Function<V, DatapathId> dpid,
      Function<V, K> key,
      EntryFactory<V, E> entry,
      Function<E, V> value,
      T empty,
      BiFunction<Change, E, NetworkEvent> event) {

    static final Kind<FlowKey, FlowRule, FlowEntry, RuleIndex> FLOWS =
        new Kind<>(
            "flow rule",
            FlowRule::dpid,
            FlowRule::key,
            FlowEntry::new,
            FlowEntry::rule,
            RuleIndex.EMPTY,
            NetworkEvent.FlowChanged::new);
    static final Kind<Integer, Group, GroupEntry, NumberedTable<GroupEntry>> GROUPS =
        new Kind<>(
            "group",
            Group::dpid,
            Group::id,
            GroupEntry::new,
            GroupEntry::group,
            NumberedTable.empty(),
            NetworkEvent.GroupChanged::new);
    static final Kind<Integer, Meter, MeterEntry, NumberedTable<MeterEntry>> METERS =
        new Kind<>(
            "meter",
            Meter::dpid,
            Meter::id,
            MeterEntry::new,
            MeterEntry::meter,
            NumberedTable.empty(),
            NetworkEvent.MeterChanged::new);

    T of(DatapathId dpid, Map<DatapathId, T> tables) {
      return Objects.requireNonNullElse(tables.get(dpid), empty);
    }
  }

  /** Creates an entry. */
  @FunctionalInterface
  interface EntryFactory<V, E> {
    E entry(V value, FlowState state, FailureCause cause, String reason, long revision);
  }

  T of(DatapathId dpid) {
    return kind.of(dpid, tables);
  }

  TreePMap<DatapathId, T> tables() {
    return tables;
  }

  /** Returns the entries of a switch in the order in which they are stored. */
  static <E extends DesiredEntry> List<E> inOrder(EntryTable<?, E, ?> table) {
    Stream<E> all = table.all().stream();
    return (table instanceof RuleIndex
            ? all.sorted(Comparator.comparingLong(DesiredEntry::revision))
            : all)
        .toList();
  }

  /** Returns the values of {@link #inOrder}, except those that are being removed. */
  List<V> values(DatapathId dpid) {
    return inOrder(of(dpid)).stream()
        .filter(entry -> entry.state() != FlowState.PENDING_REMOVE)
        .map(kind.value())
        .toList();
  }

  /** Returns the revision of an entry, or 0 if there is none. */
  long revision(DatapathId dpid, K key) {
    return of(dpid).get(key).map(DesiredEntry::revision).orElse(0L);
  }

  void add(DatapathId dpid, List<V> values) {
    boolean known = partition.topology.stored().knows(dpid);
    rejectUnless(known, "%s for unknown switch %s", kind.name(), dpid);
    for (V value : values) {
      DatapathId other = kind.dpid().apply(value);
      boolean isSameSwitch = other.equals(dpid);
      rejectUnless(isSameSwitch, "a command for switch %s holds one for switch %s", dpid, other);
    }
    T table = of(dpid);
    for (V value : values) {
      K key = kind.key.apply(value);
      E old = table.get(key).orElse(null);
      if (old == null
          || !isInstalledOrPending(old)
          || !isSameOnSwitch(kind.value.apply(old), value)) {
        table = put(table, key, nextRevision(value, FlowState.PENDING_ADD));
      } else if (!kind.value.apply(old).equals(value)) {
        table =
            put(
                table,
                key,
                kind.entry.entry(value, old.state(), old.cause(), old.reason(), old.revision()));
      }
    }
    replace(dpid, table);
  }

  private E nextRevision(V value, FlowState state) {
    return kind.entry.entry(value, state, FailureCause.NONE, "", ++partition.revision);
  }

  /** A new line of a policy renumbers all later lines, which must not rewrite their rules. */
  private static boolean isSameOnSwitch(Object old, Object value) {
    return old.equals(
        old instanceof FlowRule before && value instanceof FlowRule after
            ? after.toBuilder().purpose(before.purpose()).build()
            : value);
  }

  /**
   * Returns whether the switch has the entry or will get it. A rule with a timeout may have
   * expired, so such a rule is written again. That also restarts its timeouts.
   */
  private static boolean isInstalledOrPending(DesiredEntry entry) {
    boolean mayHaveExpired = entry instanceof FlowEntry flow && flow.rule().hasTimeout();
    return entry.state() == FlowState.PENDING_ADD
        || entry.state() == FlowState.ADDED && !mayHaveExpired;
  }

  void remove(DatapathId dpid, List<K> keys) {
    T table = of(dpid);
    for (K key : keys) {
      E old = table.get(key).orElse(null);
      if (old != null && old.state() != FlowState.PENDING_REMOVE) {
        table = put(table, key, nextRevision(kind.value.apply(old), FlowState.PENDING_REMOVE));
      }
    }
    replace(dpid, table);
  }

  void report(DatapathId dpid, List<Report<K>> reports) {
    T table = of(dpid);
    for (Report<K> report : reports) {
      E old = table.get(report.key()).orElse(null);
      if (old != null && old.revision() == report.revision()) {
        table = report(table, old, report);
      }
    }
    replace(dpid, table);
  }

  private T report(T table, E old, Report<K> report) {
    V value = kind.value.apply(old);
    if (report.state() == FlowState.PENDING_REMOVE) {
      partition.events.accept(kind.event.apply(Change.REMOVED, old));
      return table.without(report.key());
    }
    boolean failed = report.state() == FlowState.FAILED;
    FailureCause cause = failed ? report.cause() : FailureCause.NONE;
    String reason = failed ? report.reason() : "";
    boolean isKnown =
        old.state() == report.state() && old.cause() == cause && old.reason().equals(reason);
    return isKnown || (old.state() == FlowState.PENDING_REMOVE && !failed)
        ? table
        : put(
            table,
            kind.key.apply(value),
            kind.entry.entry(value, report.state(), cause, reason, old.revision()));
  }

  private T put(T table, K key, E entry) {
    partition.events.accept(kind.event.apply(Change.PUT, entry));
    return table.with(key, entry);
  }

  private void replace(DatapathId dpid, T table) {
    if (table != of(dpid)) {
      tables = tables.plus(dpid, table);
    }
  }

  /** Removes a switch's entries without events, because the switch's removal has its own event. */
  void forget(DatapathId dpid) {
    tables = tables.minus(dpid);
  }

  /** Restores an entry of a snapshot or of a copied switch, without an event. */
  void restore(E entry) {
    V value = kind.value.apply(entry);
    DatapathId dpid = kind.dpid.apply(value);
    replace(dpid, of(dpid).with(kind.key.apply(value), entry));
    partition.revision = Math.max(partition.revision, entry.revision());
  }
}
