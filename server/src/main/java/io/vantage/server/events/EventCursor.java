package io.vantage.server.events;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vantage.cluster.Cluster;
import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionId;
import io.vantage.model.DatapathId;
import io.vantage.network.NetworkEvent.PartitionRestored;
import io.vantage.server.api.Event;
import io.vantage.server.api.Event.EventHeader;
import io.vantage.server.api.EventType;
import io.vantage.server.api.Json;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The position of a subscriber in the event stream. Subscribers have no queues of their own: all
 * read the logs of recent events, and one that falls too far behind is overrun. Used by one thread
 * at a time.
 */
final class EventCursor {
  /** Bytes of one write, in equal parts for the partitions; events may exceed them. */
  private static final int WRITE_BYTES = 64 << 10;

  private final RecentEvents recent;
  private final Filter filter;
  private final int maxBehind;
  private final SortedMap<PartitionId, EventPosition> seen = new TreeMap<>();
  private final List<Source> sources = new ArrayList<>();
  private String lastWrittenId = "";
  private boolean overrun;

  /**
   * Selects the events for a subscriber.
   *
   * @param partitions may grow
   * @param dpid if present, only events about this switch pass
   */
  record Filter(Set<EventType> types, Set<PartitionId> partitions, Optional<DatapathId> dpid) {
    /** Returns whether an event of a selected partition passes. */
    private boolean passes(Object event) {
      return EventMapper.matches(event, types, dpid);
    }
  }

  /** The subscriber's position in one partition. */
  private final class Source {
    private final PartitionId partition;
    private final EventLog log;
    private EventLog.Entry last;

    /** Number of the newest entry when the subscriber came; older leaders do not concern it. */
    private long begun;

    private boolean wasNear;

    Source(PartitionId partition, Optional<EventPosition> from) {
      this.partition = partition;
      this.log = recent.log(partition);
      EventLog.Entry newest = log.newest();
      this.last = from.isPresent() ? EventLog.Entry.NONE : newest;
      this.begun = newest.number;
      seen.put(partition, from.orElse(newest.position));
    }

    /** Writes some events; returns whether there may be more. */
    boolean write(ByteArrayOutputStream out) {
      long behind = log.newest().number - last.number;
      boolean near = behind <= maxBehind;
      wasNear |= near; // who starts far back has not fallen behind
      if (wasNear && !near) {
        overrun = true;
        out.writeBytes(text(new Event.Overrun(behind), Optional.empty()));
        out.write('\n');
        return false;
      }
      int enough = out.size() + WRITE_BYTES / sources.size();
      while (out.size() < enough) {
        Optional<EventLog.Entry> next = log.after(last);
        if (next.isEmpty()) {
          return false;
        }
        last = next.get();
        if (last.event instanceof Leadership) {
          if (last.number > begun && filter.passes(last.event)) {
            out.writeBytes(last.text(this::text));
            out.write('\n');
          }
        } else if (seen.get(partition).isBefore(last.position)) {
          writeEvent(out);
        }
      }
      return true;
    }

    private void writeEvent(ByteArrayOutputStream out) {
      EventPosition position = last.position;
      if (last.event instanceof PartitionRestored) {
        long next = log.after(last).map(entry -> entry.position.index()).orElse(0L);
        writeGap("restored", position, Math.max(next, position.index() + 1), out);
        return;
      } else if (seen.get(partition).isBefore(last.before)) {
        writeGap("dropped", last.before, position.index(), out);
      }
      seen.put(partition, position);
      if (filter.passes(last.event)) {
        writeWithId(last.text(this::text), out);
      }
    }

    /**
     * @param floor position after which no event is missing
     * @param from log index of the first event that may be available
     */
    private void writeGap(
        String reason, EventPosition floor, long from, ByteArrayOutputStream out) {
      seen.put(partition, floor);
      writeWithId(text(new Event.Gap(reason, from), Optional.empty()), out);
    }

    /** Begins with the first event if the position seen is not in this log. */
    private void startOver(Cluster cluster, ByteArrayOutputStream out) {
      long published =
          log.newest().position.index(); // perhaps of an entry that is still being applied
      long end = Math.max(published, cluster.partition(partition).appliedIndex());
      if (end < seen.get(partition).index()) {
        begun = last.number;
        last = EventLog.Entry.NONE;
        wasNear = false;
        writeGap("restored", EventPosition.START, 1, out);
      }
    }

    private byte[] text(EventLog.Entry entry) {
      Optional<EventPosition> position =
          Optional.of(entry.position).filter(inLog -> !(entry.event instanceof Leadership));
      return text(EventMapper.convert(entry.event), position);
    }

    /** Formats a server-sent event, without the id line. */
    private byte[] text(Event event, Optional<EventPosition> position) {
      String type = Event.typeOf(event.getClass());
      ObjectNode data =
          Json.MAPPER.valueToTree(
              new EventHeader(
                  type,
                  partition,
                  position.map(EventPosition::index),
                  position.map(EventPosition::number)));
      data.setAll(Json.MAPPER.<ObjectNode>valueToTree(event));
      return ("event: " + type + "\ndata: " + data + "\n").getBytes(UTF_8);
    }
  }

  /**
   * @param from the last position seen; partitions that it does not name start with new events
   */
  EventCursor(
      RecentEvents recent, Filter filter, Map<PartitionId, EventPosition> from, int maxBehind) {
    this.recent = recent;
    this.filter = filter;
    this.maxBehind = maxBehind;
    for (PartitionId id : new TreeSet<>(filter.partitions())) {
      sources.add(new Source(id, Optional.ofNullable(from.get(id))));
    }
  }

  /** Follows a partition that was added meanwhile from its first event. */
  private void followPartitions() {
    Set<PartitionId> now = new TreeSet<>(filter.partitions());
    sources.removeIf(source -> !now.contains(source.partition)); // it was only configured
    seen.keySet().retainAll(now);
    for (PartitionId id : now) {
      if (!seen.containsKey(id)) {
        Source added = new Source(id, Optional.of(EventPosition.START));
        added.begun = 0;
        sources.add(added);
      }
    }
  }

  /** Writes some of the next events; returns whether there may be more. */
  boolean write(ByteArrayOutputStream out) {
    if (filter.partitions().size() != sources.size()) {
      followPartitions();
    }
    boolean more = false;
    for (Source source : sources) {
      more |= !overrun && source.write(out);
    }
    return more && !overrun;
  }

  /**
   * Starts over in each partition whose log is still shorter than the subscriber has seen: it must
   * have followed another cluster, for example one that ran here before.
   */
  void leaveOtherCluster(Cluster cluster, ByteArrayOutputStream out) {
    sources.forEach(source -> source.startOver(cluster, out));
  }

  /** Writes the current position, unless the last ID written is the same. */
  void writeId(ByteArrayOutputStream out) {
    String id = EventPosition.id(seen);
    if (!id.equals(lastWrittenId)) {
      lastWrittenId = id;
      out.writeBytes(("id: " + id + "\n").getBytes(UTF_8));
    }
  }

  private void writeWithId(byte[] block, ByteArrayOutputStream out) {
    out.writeBytes(block);
    writeId(out);
    out.write('\n');
  }

  /** Returns whether the subscriber was told that it is too slow; nothing follows after that. */
  boolean isOverrun() {
    return overrun;
  }
}
