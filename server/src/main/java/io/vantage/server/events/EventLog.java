package io.vantage.server.events;

import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionId;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkEvent.PartitionRestored;
import java.util.Optional;
import java.util.function.Function;

/**
 * Keeps the latest events of one partition in log order, together with the leadership changes that
 * this replica has observed. The entries form a linked list that readers follow. This class is
 * thread-safe, and writers never wait for readers.
 */
final class EventLog {
  /**
   * The maximum number of characters of app state and settings in the log. The newest entry is kept
   * even if it is longer.
   */
  private static final long MAX_TEXT_LENGTH = 4 << 20;

  private final int capacity;
  private volatile Entry oldest;
  private volatile Entry newest;
  private Optional<Leadership> leadership = Optional.empty();
  private long textLength;

  /**
   * Creates an empty log.
   *
   * @param capacity the maximum number of entries
   */
  EventLog(PartitionId partition, int capacity) {
    this.capacity = capacity;
    this.newest =
        new Entry(0, EventPosition.START, EventPosition.START, new PartitionRestored(partition));
    this.oldest = newest;
  }

  /** An event or a change of leader. */
  static final class Entry {
    /** A placeholder that precedes the first entry of every log. */
    static final Entry NONE = new Entry(-1, EventPosition.START, EventPosition.START, "");

    /** The sequence number of this entry. */
    final long number;

    /** The position of the previous event, even if that event has been dropped from the log. */
    final EventPosition before;

    /** The position of the event. For a leadership change, it equals {@link #before}. */
    final EventPosition position;

    /** A {@link NetworkEvent} or a {@link Leadership}. */
    final Object event;

    /** The next entry. It is null at the end of the log, and after this entry has been dropped. */
    private volatile Entry next;

    /** The cached result of {@link #text(Function)}, or null. */
    private volatile byte[] text;

    private Entry(long number, EventPosition before, EventPosition position, Object event) {
      this.number = number;
      this.before = before;
      this.position = position;
      this.event = event;
    }

    /**
     * Returns this entry as formatted by {@code writer}. The result is cached, so all callers must
     * pass an equivalent writer.
     */
    byte[] text(Function<Entry, byte[]> writer) {
      byte[] cached = text;
      if (cached == null) {
        cached = writer.apply(this);
        text = cached;
      }
      return cached;
    }
  }

  /**
   * Adds an event. The log index must not be lower than that of the previous event. The events of a
   * snapshot are left out, because they differ between replicas, and so have no position.
   */
  synchronized void add(long index, NetworkEvent event) {
    if (event instanceof PartitionRestored) {
      append(EventPosition.afterIndex(index), event);
    } else if (!newest.position.equals(EventPosition.afterIndex(index))) {
      EventPosition last = newest.position;
      append(new EventPosition(index, last.index() == index ? last.number() + 1 : 0), event);
    }
  }

  /** Adds a leadership change. A repeated notification about the same leadership is ignored. */
  synchronized void add(Leadership current) {
    if (!leadership.equals(Optional.of(current))) {
      leadership = Optional.of(current);
      append(newest.position, current);
    }
  }

  private void append(EventPosition position, Object event) {
    Entry entry = new Entry(newest.number + 1, newest.position, position, event);
    newest.next = entry;
    newest = entry;
    textLength += textLength(event);
    while (entry.number - oldest.number >= capacity
        || (textLength > MAX_TEXT_LENGTH && oldest != entry)) {
      Entry dropped = oldest;
      oldest = dropped.next;
      // Unlink the entry. Otherwise, a slow reader that holds it would keep all later entries in
      // memory.
      dropped.next = null;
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

  /**
   * Returns the first entry after {@code last} that is still in the log, or empty if there is none.
   */
  Optional<Entry> after(Entry last) {
    // Read next before oldest, because the entry may be dropped between the two reads.
    Entry next = last.next;
    Entry first = oldest;
    return last.number < first.number ? Optional.of(first) : Optional.ofNullable(next);
  }
}
