package io.vantage.server.events;

import static io.vantage.Timeouts.resultOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionId;
import io.vantage.model.DatapathId;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkEvent.ConfigurationChanged;
import io.vantage.network.NetworkEvent.PartitionRestored;
import io.vantage.network.NetworkEvent.SwitchAssigned;
import io.vantage.server.events.EventLog.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class EventLogTest {
  private static final PartitionId P1 = PartitionId.data(1);
  private static final NetworkEvent EVENT = new SwitchAssigned(new DatapathId(1), P1);
  private static final int MEGABYTE = 1 << 20;

  private final EventLog log = new EventLog(P1, 4);

  @Test
  void shouldNumberTheEventsOfOneIndex() {
    add(7);
    log.add(new Leadership(P1, 1, Optional.empty()));
    add(7, 9);

    assertThat(positions(log, Entry.NONE)).containsExactly("7.0", "7.0", "7.1", "9.0");
  }

  @Test
  void shouldIgnoreALeaderThatIsKnown() {
    log.add(new Leadership(P1, 1, Optional.empty()));
    long known = log.newest().number;

    log.add(new Leadership(P1, 1, Optional.empty()));

    assertThat(log.newest().number).isEqualTo(known);
  }

  @Test
  void shouldLeadReadersOfDroppedEventsToTheOldestOne() {
    Entry before = log.newest();
    add(1, 2, 3, 4);
    assertThat(positions(log, before)).containsExactly("1.0", "2.0", "3.0", "4.0");

    add(5, 6);

    assertThat(positions(log, before)).containsExactly("3.0", "4.0", "5.0", "6.0");
    assertThat(log.after(before).orElseThrow().before).hasToString("2.0");
  }

  @Test
  void shouldKeepFewerEventsIfTheyAreHeavy() {
    EventLog heavy = new EventLog(P1, 100);
    for (int index = 1; index <= 20; index++) {
      heavy.add(index, configured(MEGABYTE));
    }
    assertThat(positions(heavy, Entry.NONE)).containsExactly("17.0", "18.0", "19.0", "20.0");

    heavy.add(21, configured(5 * MEGABYTE));
    assertThat(positions(heavy, Entry.NONE)).containsExactly("21.0");
    heavy.add(22, configured(1));
    assertThat(positions(heavy, Entry.NONE)).containsExactly("22.0");
  }

  private static NetworkEvent configured(int length) {
    return new ConfigurationChanged("key", Optional.of("x".repeat(length)));
  }

  @Test
  void shouldLeadReadersToASnapshotThroughWhatCameBefore() {
    Entry before = log.newest();
    add(2);
    log.add(new Leadership(P1, 1, Optional.empty()));

    log.add(10, new PartitionRestored(P1));
    add(12);

    assertThat(positions(log, before)).containsExactly("2.0", "2.0", "10", "12.0");
  }

  @Test
  void shouldGiveEveryReaderEveryEventOnceWhileOthersAreAdded() throws Exception {
    long events = 2_000_000;
    long window = 5_000;
    EventLog busy = new EventLog(P1, 10_000);
    Entry last = busy.newest();
    AtomicLong progress = new AtomicLong();
    CompletableFuture<Void> writer =
        CompletableFuture.runAsync(() -> {
          for (long i = 0; i < events; i++) {
            while (i - progress.get() > window) {
              Thread.onSpinWait();
            }
            busy.add(1 + i / 3, EVENT);
          }
        });

    try {
      for (long expected = 0; expected < events; expected++) {
        last = next(busy, last);
        if (last.position.index() != 1 + expected / 3 || last.position.number() != expected % 3) {
          throw new AssertionError(last.position + " in place of event " + expected);
        }
        progress.set(expected);
      }
    } finally {
      progress.set(events);
    }
    resultOf(writer);
  }

  @Test
  void shouldReportEveryLossWhileAReaderIsTooSlow() throws Exception {
    long events = 1_000_000;
    EventLog busy = new EventLog(P1, 50);
    Entry last = busy.newest();
    CompletableFuture<Void> writer =
        CompletableFuture.runAsync(
            () -> LongStream.rangeClosed(1, events).forEach(index -> busy.add(index, EVENT)));

    while (last.position.index() < events && !writer.isCompletedExceptionally()) {
      Entry next = next(busy, last);
      long step = next.position.index() - last.position.index();
      boolean isContiguous = next.before.equals(last.position);
      if (isContiguous ? step != 1 : step <= 1) {
        throw new AssertionError(next.position + " after " + last.position);
      }
      last = next;
    }

    resultOf(writer);
  }

  /** Returns the next entry as soon as there is one. */
  private static Entry next(EventLog log, Entry last) {
    Optional<Entry> next = log.after(last);
    while (next.isEmpty()) {
      Thread.onSpinWait();
      next = log.after(last);
    }
    return next.get();
  }

  private void add(long... indexes) {
    LongStream.of(indexes).forEach(index -> log.add(index, EVENT));
  }

  /** Returns the positions of all entries after this one. */
  private static List<String> positions(EventLog log, Entry before) {
    List<String> positions = new ArrayList<>();
    Optional<Entry> next = log.after(before);
    while (next.isPresent()) {
      positions.add(next.get().position.toString());
      next = log.after(next.get());
    }
    return positions;
  }
}
