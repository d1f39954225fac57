package io.vantage.network.store;

import static io.vantage.network.CommandRejectedException.rejectUnless;

import com.google.common.collect.Iterables;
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
import io.vantage.network.NetworkCommand.Report;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkEvent.Change;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Stores the desired flow rules, groups or meters of the switches in one partition. Every change of
 * a desired value gets a new revision from the partition's counter. A {@link Report} from the
 * switch's master changes an entry's state only if the entry still has the reported revision.
 *
 * <p>Only the apply thread writes. A reader sees each entry atomically, but several entries may be
 * from different moments.
 *
 * @param <K> the key of an entry on its switch
 * @param <V> the desired value
 * @param <E> the value with its state
 */
final class DesiredStore<K, V, E extends DesiredEntry> {
  final Kind<K, V, E> kind;
  private final PartitionState partition;
  private final ConcurrentHashMap<DatapathId, ConcurrentHashMap<K, E>> entries =
      new ConcurrentHashMap<>();

  DesiredStore(Kind<K, V, E> kind, PartitionState partition) {
    this.kind = kind;
    this.partition = partition;
  }

  /** The functions that build, read and order the entries of one kind. */
  record Kind<K, V, E extends DesiredEntry>(
      String name,
      Function<V, DatapathId> dpid,
      Function<V, K> key,
      EntryFactory<V, E> entry,
      Function<E, V> value,
      Comparator<E> order,
      BiFunction<Change, E, NetworkEvent> event) {
    static final Kind<FlowKey, FlowRule, FlowEntry> FLOWS =
        new Kind<>(
            "flow rule",
            FlowRule::dpid,
            FlowRule::key,
            FlowEntry::new,
            FlowEntry::rule,
            Comparator.comparingLong(FlowEntry::revision),
            NetworkEvent.FlowChanged::new);
    static final Kind<Integer, Group, GroupEntry> GROUPS =
        new Kind<>(
            "group",
            Group::dpid,
            Group::id,
            GroupEntry::new,
            GroupEntry::group,
            (a, b) -> Integer.compareUnsigned(a.group().id(), b.group().id()),
            NetworkEvent.GroupChanged::new);
    static final Kind<Integer, Meter, MeterEntry> METERS =
        new Kind<>(
            "meter",
            Meter::dpid,
            Meter::id,
            MeterEntry::new,
            MeterEntry::meter,
            (a, b) -> Integer.compareUnsigned(a.meter().id(), b.meter().id()),
            NetworkEvent.MeterChanged::new);
  }

  /** Creates an entry. */
  @FunctionalInterface
  interface EntryFactory<V, E> {
    E entry(V value, FlowState state, FailureCause cause, String reason, long revision);
  }

  /** Returns a live, unordered view of a switch's entries. */
  Map<K, E> of(DatapathId dpid) {
    ConcurrentHashMap<K, E> found = entries.get(dpid);
    return found == null ? Map.of() : found;
  }

  /** Returns the entries of a switch in the same order on all replicas. */
  List<E> inOrder(DatapathId dpid) {
    return of(dpid).values().stream().sorted(kind.order()).toList();
  }

  /** Returns the values of {@link #inOrder}, except those that are being removed. */
  List<V> values(DatapathId dpid) {
    return inOrder(dpid).stream()
        .filter(entry -> entry.state() != FlowState.PENDING_REMOVE)
        .map(kind.value())
        .toList();
  }

  /**
   * Returns a copy of all entries, by switch, in the same order on all replicas. The thread that
   * iterates does the sorting.
   */
  Iterable<E> capture() {
    Map<DatapathId, List<E>> copy = new TreeMap<>();
    entries.forEach(
        (dpid, entriesOfSwitch) -> copy.put(dpid, new ArrayList<>(entriesOfSwitch.values())));
    return Iterables.concat(
        Iterables.transform(
            copy.values(),
            entriesOfSwitch -> entriesOfSwitch.stream().sorted(kind.order()).toList()));
  }

  /** Returns the revision of an entry, or 0 if there is none. */
  long revision(DatapathId dpid, K key) {
    E entry = of(dpid).get(key);
    return entry == null ? 0 : entry.revision();
  }

  void add(DatapathId dpid, List<V> values) {
    boolean known = partition.topology.knows(dpid);
    rejectUnless(known, "%s for unknown switch %s", kind.name(), dpid);
    for (V value : values) {
      DatapathId other = kind.dpid().apply(value);
      boolean isSameSwitch = other.equals(dpid);
      rejectUnless(isSameSwitch, "a command for switch %s holds one for switch %s", dpid, other);
    }
    Map<K, E> entriesOfSwitch = entries.computeIfAbsent(dpid, d -> new ConcurrentHashMap<>());
    for (V value : values) {
      E old = entriesOfSwitch.get(kind.key().apply(value));
      if (old == null
          || !isInstalledOrPending(old)
          || !isSameOnSwitch(kind.value().apply(old), value)) {
        put(
            entriesOfSwitch,
            value,
            FlowState.PENDING_ADD,
            FailureCause.NONE,
            "",
            partition.revisions.incrementAndGet());
      } else if (!kind.value().apply(old).equals(value)) {
        put(entriesOfSwitch, value, old.state(), old.cause(), old.reason(), old.revision());
      }
    }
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
    Map<K, E> entriesOfSwitch = of(dpid);
    for (K key : keys) {
      E old = entriesOfSwitch.get(key);
      if (old != null && old.state() != FlowState.PENDING_REMOVE) {
        V value = kind.value().apply(old);
        put(
            entriesOfSwitch,
            value,
            FlowState.PENDING_REMOVE,
            FailureCause.NONE,
            "",
            partition.revisions.incrementAndGet());
      }
    }
  }

  void report(DatapathId dpid, List<Report<K>> reports) {
    Map<K, E> entriesOfSwitch = of(dpid);
    for (Report<K> report : reports) {
      E old = entriesOfSwitch.get(report.key());
      if (old == null || old.revision() != report.revision()) {
        continue;
      }
      if (report.state() == FlowState.PENDING_REMOVE) {
        entriesOfSwitch.remove(report.key());
        partition.events.accept(kind.event().apply(Change.REMOVED, old));
      } else {
        report(entriesOfSwitch, old, report);
      }
    }
  }

  private void report(Map<K, E> entriesOfSwitch, E old, Report<K> report) {
    boolean failed = report.state() == FlowState.FAILED;
    if (old.state() == FlowState.PENDING_REMOVE && !failed) {
      return;
    }
    FailureCause cause = failed ? report.cause() : FailureCause.NONE;
    String reason = failed ? report.reason() : "";
    if (old.state() != report.state() || old.cause() != cause || !old.reason().equals(reason)) {
      put(entriesOfSwitch, kind.value().apply(old), report.state(), cause, reason, old.revision());
    }
  }

  private void put(
      Map<K, E> entriesOfSwitch,
      V value,
      FlowState state,
      FailureCause cause,
      String reason,
      long revision) {
    E entry = kind.entry().entry(value, state, cause, reason, revision);
    entriesOfSwitch.put(kind.key().apply(value), entry);
    partition.events.accept(kind.event().apply(Change.PUT, entry));
  }

  /** Removes a switch's entries without events, because the switch's removal has its own event. */
  void forget(DatapathId dpid) {
    entries.remove(dpid);
  }

  /** Restores an entry of a snapshot or of a copied switch, without an event. */
  void restore(E entry) {
    V value = kind.value().apply(entry);
    entries
        .computeIfAbsent(kind.dpid().apply(value), d -> new ConcurrentHashMap<>())
        .put(kind.key().apply(value), entry);
    partition.revisions.accumulateAndGet(entry.revision(), Math::max);
  }
}
