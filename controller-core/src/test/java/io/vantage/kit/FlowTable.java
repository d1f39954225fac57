package io.vantage.kit;

import io.vantage.cluster.VirtualTime;
import io.vantage.model.FlowCounters;
import io.vantage.model.FlowKey;
import io.vantage.model.FlowRule;
import io.vantage.model.packet.PacketFields;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/** The rules of a simulated switch, of all its tables. They count packets and end in time. */
final class FlowTable {
  private final Map<FlowKey, Entry> entries = new LinkedHashMap<>();
  private final VirtualTime time;
  private final Consumer<FlowRule> expired;

  /**
   * @param expired told of rules that have ended by a timeout
   */
  FlowTable(VirtualTime time, Consumer<FlowRule> expired) {
    this.time = time;
    this.expired = expired;
  }

  private static final class Entry {
    private final FlowRule rule;
    private final long addedNanos;
    private long usedNanos;
    private long packets;
    private long bytes;

    Entry(FlowRule rule, long nowNanos) {
      this.rule = rule;
      this.addedNanos = nowNanos;
      this.usedNanos = nowNanos;
    }

    /** When it ends unless it is used; never for a rule without timeouts. */
    long endNanos() {
      return LongStream.of(
              end(usedNanos, rule.idleTimeoutSeconds()), end(addedNanos, rule.hardTimeoutSeconds()))
          .min()
          .orElseThrow();
    }

    private static long end(long sinceNanos, int seconds) {
      return seconds == 0 ? Long.MAX_VALUE : sinceNanos + TimeUnit.SECONDS.toNanos(seconds);
    }
  }

  Collection<FlowRule> rules() {
    return entries.values().stream().map(entry -> entry.rule).toList();
  }

  List<FlowCounters> statistics() {
    return entries.values().stream()
        .map(
            entry ->
                new FlowCounters(
                    entry.rule,
                    entry.packets,
                    entry.bytes,
                    Duration.ofNanos(time.nanoTime() - entry.addedNanos).toMillis()))
        .toList();
  }

  void put(FlowRule rule) {
    Entry entry = new Entry(rule, time.nanoTime());
    entries.put(rule.key(), entry);
    watch(entry);
  }

  void remove(FlowKey key) {
    entries.remove(key);
  }

  void removeIf(Predicate<FlowRule> condition) {
    entries.values().removeIf(entry -> condition.test(entry.rule));
  }

  private void watch(Entry entry) {
    long end = entry.endNanos();
    if (end != Long.MAX_VALUE) {
      time.schedule(() -> look(entry), end - time.nanoTime(), TimeUnit.NANOSECONDS);
    }
  }

  private void look(Entry entry) {
    if (entries.get(entry.rule.key()) != entry) {
      return;
    }
    if (entry.endNanos() > time.nanoTime()) {
      watch(entry);
    } else {
      entries.remove(entry.rule.key());
      expired.accept(entry.rule);
    }
  }

  /** The rule of a table that a packet meets, which counts it. */
  Optional<FlowRule> meet(int number, PacketFields packet) {
    Optional<Entry> met =
        entries.values().stream()
            .filter(entry -> entry.rule.table() == number)
            .filter(entry -> packet.meets(entry.rule.match()))
            .max(Comparator.comparingInt(entry -> entry.rule.priority()));
    met.ifPresent(
        entry -> {
          entry.usedNanos = time.nanoTime();
          entry.packets++;
          entry.bytes += packet.frame().length;
        });
    return met.map(entry -> entry.rule);
  }
}
