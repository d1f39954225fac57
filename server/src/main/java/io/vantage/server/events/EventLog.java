package io.vantage.server.events;

import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionId;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkEvent.PartitionRestored;
import java.util.Optional;
import java.util.function.Function;

/**
 * The latest events of a partition in log order, and among them the changes of its leader that this
 * replica has observed. Readers follow the entries one by one. Thread-safe; writers never wait for
 * readers.
 */
final class EventLog {
  /** Characters of apps' state and settings to keep; the latest entry stays whatever its length. */
  private static final long TEXT_KEPT = 4 << 20;

  private final int kept;
  private volatile Entry oldest;
  private volatile Entry newest;
  private Optional<Leadership> leadership = Optional.empty();
  private long textLength;

  /**
   * @param kept number of entries to keep
   */
  EventLog(PartitionId partition, int kept) {
    this.kept = kept;
    this.newest =
        new Entry(0, EventPosition.START, EventPosition.START, new PartitionRestored(partition));
    this.oldest = newest;
  }

  /** An event or a change of leader. */
  static final class Entry {
    /** Comes before the first entry of every log. */
    static final Entry NONE = new Entry(-1, EventPosition.START, EventPosition.START, "");

    /** One greater than that of the entry before. */
    final long number;

    /** Position of the event before this entry, even if that is no longer kept. */
    final EventPosition before;

    /** Position of the event; the same as {@link #before} for a change of leader. */
    final EventPosition position;

    /** A {@link NetworkEvent} or a {@link Leadership}. */
    final Object event;

    /** Null at the end of the log, and once this entry is dropped. */
    private volatile Entry next;

    /** Null until somebody needs it. */
    private volatile byte[] text;

    private Entry(long number, EventPosition before, EventPosition position, Object event) {
      this.number = number;
      this.before = before;
      this.position = position;
      this.event = event;
    }

    /**
     * Returns this entry formatted by {@code writer}; cached, since all callers use the same one.
     */
    byte[] text(Function<Entry, byte[]> writer) {
      byte[] known = text;
      if (known == null) {
        known = writer.apply(this);
        text = known;
      }
      return known;
    }
  }

  /** Adds an event; log indexes must not decrease. */
  synchronized void add(long index, NetworkEvent event) {
    if (event instanceof PartitionRestored) {
      append(EventPosition.behind(index), event);
    } else {
      EventPosition last = newest.position;
      append(new EventPosition(index, last.index() == index ? last.number() + 1 : 0), event);
    }
  }

  /** Adds a change of leader; ignores the repeated notification when a leader has settled. */
  synchronized void add(Leadership now) {
    if (!leadership.equals(Optional.of(now))) {
      leadership = Optional.of(now);
      append(newest.position, now);
    }
  }

  private void append(EventPosition position, Object event) {
    Entry entry = new Entry(newest.number + 1, newest.position, position, event);
    newest.next = entry;
    newest = entry;
    textLength += textLength(event);
    while (entry.number - oldest.number >= kept || (textLength > TEXT_KEPT && oldest != entry)) {
      Entry dropped = oldest;
      oldest = dropped.next;
      dropped.next = null; // else a slow reader of this entry would keep all that follow
      textLength -= textLength(dropped.event);
    }
  }

  private static int textLength(Object event) {
    if (event instanceof NetworkEvent.StateChanged state) {
      return state.entry().value().length();
    } else if (event instanceof NetworkEvent.ConfigurationChanged configured) {
      return configured.value().map(String::length).orElse(0);
    }
    return 0;
  }

  Entry newest() {
    return newest;
  }

  /** Returns the next entry that is still kept; empty if this is the newest one. */
  Optional<Entry> after(Entry last) {
    Entry next = last.next; // in this order: it may be dropped meanwhile
    Entry first = oldest;
    return last.number < first.number ? Optional.of(first) : Optional.ofNullable(next);
  }
}
