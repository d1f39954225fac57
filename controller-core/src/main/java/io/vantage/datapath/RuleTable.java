package io.vantage.datapath;

import com.google.common.primitives.Longs;
import io.vantage.model.counters.FlowCounters;
import io.vantage.model.counters.TableCounters;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Match;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A flow table that uses tuple space search. Rules with the same priority and the same match masks
 * share a hash table, so one lookup checks all of them.
 */
final class RuleTable {
  /** The subtables by their priority, highest first, and by their masks. None of them is empty. */
  private final Map<Integer, Map<List<FieldMask>, Subtable>> subtables =
      new TreeMap<>(Comparator.reverseOrder());

  private int size;

  /** Whether a rule with a timeout was ever added. */
  boolean mayExpire;

  private long lookups;
  private long matches;

  TableCounters statistics(int number) {
    return new TableCounters(number, size(), lookups, matches);
  }

  int size() {
    return size;
  }

  Stream<Entry> rules() {
    return subtables.values().stream()
        .flatMap(samePriority -> samePriority.values().stream())
        .flatMap(subtable -> subtable.rules.values().stream());
  }

  /** Returns the matching rule with the highest priority. */
  Optional<Entry> lookup(PacketFields packet) {
    lookups++;
    for (Map<List<FieldMask>, Subtable> samePriority : subtables.values()) {
      for (Subtable subtable : samePriority.values()) {
        Optional<Entry> found = subtable.values(packet).map(subtable.rules::get);
        if (found.isPresent()) {
          matches++;
          return found;
        }
      }
    }
    return Optional.empty();
  }

  /** Adds a rule. If a rule with the same key exists, it is replaced and its counters are kept. */
  void put(Entry added) {
    mayExpire |= added.rule.hasTimeout();
    remove(added.rule).ifPresent(before -> added.count = before.count);
    subtableOf(added.rule).rules.put(values(added.rule.match()), added);
    size++;
  }

  /** Removes the rule with the same key. */
  Optional<Entry> remove(FlowRule rule) {
    Subtable subtable = subtableOf(rule);
    Entry removed = subtable.rules.remove(values(rule.match()));
    if (removed != null) {
      size--;
    }
    if (subtable.rules.isEmpty()) {
      subtables.get(rule.priority()).remove(subtable.masks);
      subtables.remove(rule.priority(), Map.of());
    }
    return Optional.ofNullable(removed);
  }

  /** Removes and returns the rules that meet a condition. */
  List<Entry> removeIf(Predicate<Entry> condition) {
    List<Entry> removed = rules().filter(condition).toList();
    removed.forEach(each -> remove(each.rule));
    return removed;
  }

  private Subtable subtableOf(FlowRule rule) {
    List<FieldMask> masks =
        rule.match().fields().stream()
            .map(each -> new FieldMask(each.field(), each.highMask(), each.mask()))
            .toList();
    return subtables
        .computeIfAbsent(rule.priority(), any -> new LinkedHashMap<>())
        .computeIfAbsent(masks, any -> new Subtable(masks, new LinkedHashMap<>()));
  }

  /** Returns the key of a match in its subtable. */
  private static List<Long> values(Match match) {
    return Longs.asList(
        match.fields().stream()
            .flatMapToLong(each -> LongStream.of(each.high(), each.value()))
            .toArray());
  }

  /** The mask of one match field. */
  private record FieldMask(Field field, long highMask, long mask) {}

  /** The rules with the same priority and the same masks, indexed by their match values. */
  private record Subtable(List<FieldMask> masks, Map<List<Long>, Entry> rules) {
    /**
     * Returns the masked field values of a packet, or empty if the packet lacks one of the fields.
     */
    Optional<List<Long>> values(PacketFields packet) {
      long[] values = new long[2 * masks.size()];
      for (int i = 0; i < masks.size(); i++) {
        FieldMask part = masks.get(i);
        if (!packet.has(part.field)) {
          return Optional.empty();
        }
        values[2 * i] = part.highMask == 0 ? 0 : packet.high(part.field) & part.highMask;
        values[2 * i + 1] = packet.low(part.field) & part.mask;
      }
      return Optional.of(Longs.asList(values));
    }
  }

  /** A rule on the switch, with its counters. */
  static final class Entry {
    final FlowRule rule;
    final boolean notify;
    private final long addedNanos;
    private long usedNanos;
    private LongSummaryStatistics count = new LongSummaryStatistics();

    /**
     * Creates an entry with zero counters.
     *
     * @param notify whether to notify the controllers of its removal
     */
    Entry(FlowRule rule, boolean notify, long nowNanos) {
      this.rule = rule;
      this.notify = notify;
      this.addedNanos = nowNanos;
      this.usedNanos = nowNanos;
    }

    void count(int bytes, long nowNanos) {
      count.accept(bytes);
      usedNanos = nowNanos;
    }

    boolean hasReachedHardTimeout(long nowNanos) {
      return isOver(rule.hardTimeoutSeconds(), addedNanos, nowNanos);
    }

    boolean isIdle(long nowNanos) {
      return isOver(rule.idleTimeoutSeconds(), usedNanos, nowNanos);
    }

    private static boolean isOver(int seconds, long sinceNanos, long nowNanos) {
      return seconds > 0 && nowNanos - sinceNanos >= TimeUnit.SECONDS.toNanos(seconds);
    }

    FlowCounters statistics(long nowNanos) {
      long millis = TimeUnit.NANOSECONDS.toMillis(nowNanos - addedNanos);
      return new FlowCounters(rule, count.getCount(), count.getSum(), millis);
    }
  }
}
