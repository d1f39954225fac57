package io.vantage.server.events;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Joiner;
import io.vantage.cluster.PartitionId;
import io.vantage.server.api.ApiException;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A position in the events of one partition. It is the same on every replica.
 *
 * <p>The text {@code 120.2} means event 2 of log entry 120, and {@code 120} means the position
 * after all events of that entry. The ID of a server-sent event lists the subscriber's position in
 * each partition that it follows, for example {@code system:12.0,p1:120.2}.
 *
 * @param index log index of the entry that caused the event
 * @param number index of the event within its log entry, from 0
 */
public record EventPosition(long index, int number) {
  private static final int END_OF_ENTRY = Integer.MAX_VALUE;
  private static final Pattern TEXT = Pattern.compile("([0-9]{1,18})(?:\\.([0-9]{1,9}))?");
  public static final Comparator<EventPosition> LOG_ORDER =
      Comparator.comparingLong(EventPosition::index).thenComparingInt(EventPosition::number);

  private static final String ID_RULE =
      "must be PARTITION:INDEX.NUMBER for each partition, for example system:12.0,p1:120.0";

  /** The position before the first event. */
  static final EventPosition START = new EventPosition(0, 0);

  /** Returns the position after all events of a log index. */
  static EventPosition afterIndex(long index) {
    return new EventPosition(index, END_OF_ENTRY);
  }

  /**
   * Parses the result of {@link #toString}.
   *
   * @throws IllegalArgumentException if the text is invalid
   */
  public static EventPosition parse(String text) {
    Matcher parts = TEXT.matcher(text);
    checkArgument(parts.matches(), "'%s' is not INDEX.NUMBER, for example 120.0", text);
    long index = Long.parseLong(parts.group(1));
    String number = parts.group(2);
    return number == null ? afterIndex(index) : new EventPosition(index, Integer.parseInt(number));
  }

  /**
   * Parses the result of {@link #id}.
   *
   * @throws IllegalArgumentException if the text is invalid. The message gives the reason.
   */
  static SortedMap<PartitionId, EventPosition> parseId(String id, Collection<PartitionId> known) {
    SortedMap<PartitionId, EventPosition> seen = new TreeMap<>();
    for (String part : id.split(",", -1)) {
      int colon = part.indexOf(':');
      checkArgument(colon >= 0, "%s, got '%s'", ID_RULE, part);
      String name = part.substring(0, colon);
      try {
        Optional<PartitionId> partition =
            known.stream().filter(each -> each.name().equals(name)).findFirst();
        checkArgument(
            partition.isPresent(), "no partition '%s'. %s", name, ApiException.listExisting(known));
        EventPosition position = parse(part.substring(colon + 1));
        checkArgument(seen.put(partition.get(), position) == null, "%s appears twice", name);
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException(ID_RULE + ": " + e.getMessage(), e);
      }
    }
    return seen;
  }

  /** Formats a subscriber's positions as the ID of a server-sent event. */
  static String id(SortedMap<PartitionId, EventPosition> seen) {
    return Joiner.on(',').withKeyValueSeparator(':').join(seen);
  }

  boolean isBefore(EventPosition other) {
    return LOG_ORDER.compare(this, other) < 0;
  }

  @Override
  public String toString() {
    return number == END_OF_ENTRY ? Long.toString(index) : index + "." + number;
  }
}
