package io.vantage.testbed.emulation.datapath;

import com.google.common.primitives.Longs;
import io.vantage.model.Field;
import io.vantage.model.FlowCounters;
import io.vantage.model.FlowRule;
import io.vantage.model.Match;
import io.vantage.model.packet.PacketFields;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * One flow table. Rules of one priority whose matches examine the same bits share a hash table, so
 * a lookup takes one probe for all of them, not one comparison per rule.
 */
final class RuleTable {
  /** The highest priority first. */
  private final List<Shape> shapes = new ArrayList<>();

  /** Whether a rule with a timeout was ever added. */
  boolean mayExpire;

  Stream<Entry> rules() {
    return shapes.stream().flatMap(shape -> shape.rules.values().stream());
  }

  /** Returns the matching rule with the highest priority. */
  Optional<Entry> lookup(PacketFields packet) {
    for (Shape shape : shapes) {
      Optional<Entry> found = shape.values(packet).map(shape.rules::get);
      if (found.isPresent()) {
        return found;
      }
    }
    return Optional.empty();
  }

  /** Adds a rule, or replaces the one with the same key and continues its counters. */
  void put(Entry added) {
    mayExpire |= added.rule.hasTimeout();
    remove(added.rule).ifPresent(before -> added.count = before.count);
    shapeOf(added.rule).rules.put(values(added.rule.match()), added);
  }

  /** Removes the rule with the same key. */
  Optional<Entry> remove(FlowRule rule) {
    Shape shape = shapeOf(rule);
    Optional<Entry> gone = Optional.ofNullable(shape.rules.remove(values(rule.match())));
    shapes.removeIf(each -> each.rules.isEmpty());
    return gone;
  }

  /** Removes and returns the rules that meet a condition. */
  List<Entry> removeIf(Predicate<Entry> condition) {
    List<Entry> gone = rules().filter(condition).toList();
    gone.forEach(each -> remove(each.rule));
    return gone;
  }

  private Shape shapeOf(FlowRule rule) {
    List<Part> parts =
        rule.match().fields().stream()
            .map(each -> new Part(each.field(), each.highMask(), each.mask()))
            .toList();
    for (Shape shape : shapes) {
      if (shape.priority == rule.priority() && shape.parts.equals(parts)) {
        return shape;
      }
    }
    Shape added = new Shape(rule.priority(), parts, new HashMap<>());
    shapes.add(added);
    shapes.sort(Comparator.comparingInt(Shape::priority).reversed());
    return added;
  }

  /** Returns the values that a packet must have in the examined bits to match. */
  private static List<Long> values(Match match) {
    return Longs.asList(
        match.fields().stream()
            .flatMapToLong(each -> LongStream.of(each.high(), each.value()))
            .toArray());
  }

  /** The examined bits of one field. */
  private record Part(Field field, long highMask, long mask) {}

  /** Rules of one priority whose matches examine the same bits, by the values of these. */
  private record Shape(int priority, List<Part> parts, Map<List<Long>, Entry> rules) {
    /** Returns the values that a packet has in these bits; empty if it lacks a field. */
    Optional<List<Long>> values(PacketFields packet) {
      long[] values = new long[2 * parts.size()];
      for (int i = 0; i < parts.size(); i++) {
        Part part = parts.get(i);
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

    boolean isTooOld(long nowNanos) {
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
