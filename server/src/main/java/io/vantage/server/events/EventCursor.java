package io.vantage.server.events;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vantage.cluster.Cluster;
import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionId;
import io.vantage.model.DatapathId;
import io.vantage.network.NetworkEvent.PartitionRestored;
import io.vantage.server.api.Json;
import io.vantage.server.api.events.Event;
import io.vantage.server.api.events.Event.EventHeader;
import io.vantage.server.api.events.EventType;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import tools.jackson.databind.node.ObjectNode;

/**
 * Tracks the position of one subscriber in the event stream, and writes its next events.
 *
 * <p>Subscribers have no queues of their own. They all read the shared {@link EventLog} of each
 * partition. A subscriber that falls too far behind gets an overrun event, which ends its stream.
 * Only one thread at a time may use a cursor.
 */
final class EventCursor {
  /**
   * The target size of one write, which is divided equally among the partitions. A large event may
   * exceed it.
   */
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
   * @param partitions the partitions to follow. The set grows when partitions are added to the
   *     cluster.
   * @param dpid if present, only events about this switch are selected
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

    /**
     * The number of the newest entry when the subscriber connected. Earlier leadership changes are
     * not sent.
     */
    private long subscribedAt;

    private boolean hasCaughtUp;

    Source(PartitionId partition, Optional<EventPosition> from) {
      this.partition = partition;
      this.log = recent.log(partition);
      EventLog.Entry newest = log.newest();
      this.last = from.isPresent() ? EventLog.Entry.NONE : newest;
      this.subscribedAt = newest.number;
      seen.put(partition, from.orElse(newest.position));
    }

    /** Writes a batch of events, and returns whether more may be available. */
    boolean write(ByteArrayOutputStream out) {
      long behind = log.newest().number - last.number;
      boolean isCaughtUp = behind <= maxBehind;
      // A subscriber that resumes from an old position is not too slow. It can be overrun only
      // after it has caught up once.
      hasCaughtUp |= isCaughtUp;
      if (hasCaughtUp && !isCaughtUp) {
        overrun = true;
        out.writeBytes(text(new Event.Overrun(behind), Optional.empty()));
        out.write('\n');
        return false;
      }
      int sizeLimit = out.size() + WRITE_BYTES / sources.size();
      while (out.size() < sizeLimit) {
        Optional<EventLog.Entry> next = log.after(last);
        if (next.isEmpty()) {
          return false;
        }
        last = next.get();
        if (last.event instanceof Leadership) {
          if (last.number > subscribedAt && filter.passes(last.event)) {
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
     * Tells the subscriber that events are missing.
     *
     * @param floor the position after which no event is missing
     * @param from the log index of the first event that may be available
     */
    private void writeGap(
        String reason, EventPosition floor, long from, ByteArrayOutputStream out) {
      seen.put(partition, floor);
      writeWithId(text(new Event.Gap(reason, from), Optional.empty()), out);
    }

    /** Restarts from the first event if the subscriber's position is beyond the end of this log. */
    private void restartIfAhead(Cluster cluster, ByteArrayOutputStream out) {
      long published =
          // The newest event may belong to a log entry that is still being applied.
          log.newest().position.index();
      long end = Math.max(published, cluster.partition(partition).appliedIndex());
      if (end < seen.get(partition).index()) {
        subscribedAt = last.number;
        last = EventLog.Entry.NONE;
        hasCaughtUp = false;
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
   * Creates the cursor of a new subscriber.
   *
   * @param from the last position that the subscriber has seen in each partition. In other
   *     partitions, it gets only new events.
   * @param maxBehind the number of events by which the subscriber may fall behind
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

  /** Updates the list of partitions. A newly added partition is followed from its first event. */
  private void updatePartitions() {
    Set<PartitionId> current = new TreeSet<>(filter.partitions());
    // Drop partitions that were configured, but do not exist in the cluster.
    sources.removeIf(source -> !current.contains(source.partition));
    seen.keySet().retainAll(current);
    for (PartitionId id : current) {
      if (!seen.containsKey(id)) {
        Source added = new Source(id, Optional.of(EventPosition.START));
        added.subscribedAt = 0;
        sources.add(added);
      }
    }
  }

  /** Writes the next batch of events, and returns whether more may be available. */
  boolean write(ByteArrayOutputStream out) {
    if (filter.partitions().size() != sources.size()) {
      updatePartitions();
    }
    boolean more = false;
    for (Source source : sources) {
      more |= !overrun && source.write(out);
    }
    return more && !overrun;
  }

  /**
   * Restarts from the first event in each partition whose log ends before the subscriber's
   * position. Such a position must come from another cluster, for example one that ran at this
   * address before.
   */
  void restartIfFromOtherCluster(Cluster cluster, ByteArrayOutputStream out) {
    sources.forEach(source -> source.restartIfAhead(cluster, out));
  }

  /** Writes the current position as an event ID, unless it has not changed since the last ID. */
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

  /** Returns whether the subscriber has been sent an overrun event. No events follow that one. */
  boolean isOverrun() {
    return overrun;
  }
}
