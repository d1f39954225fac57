package io.vantage.openflow.capture;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** The newest messages of one capture, with consecutive positions. Not thread-safe. */
final class MessageBuffer {
  private static final int MAX_BYTES = 8 << 20;
  private static final int MAX_BATCH_BYTES = 1 << 20;

  /** The memory that a message takes in addition to its content. */
  private static final int OVERHEAD_BYTES = 128;

  private final NavigableMap<Long, CapturedMessage> byPosition = new TreeMap<>();
  private final long start;
  private long end;
  private int bytes;
  private Instant expiry = Instant.MAX;

  MessageBuffer(long start) {
    this.start = start;
    this.end = start;
  }

  void add(CapturedMessage message) {
    byPosition.put(end++, message);
    bytes += sizeOf(message);
    while (bytes > MAX_BYTES) {
      bytes -= sizeOf(byPosition.pollFirstEntry().getValue());
    }
  }

  Captures.Batch read(Optional<Long> position, Instant newExpiry) {
    expiry = newExpiry;
    long wanted = position.orElse(end);
    long oldest = end - byPosition.size();
    if (wanted < start || wanted > end) {
      return batchFrom(
          oldest, Optional.of("has captured nothing for a while, so messages may be missing"));
    }
    return wanted < oldest
        ? batchFrom(
            oldest,
            Optional.of(
                "has skipped "
                    + (oldest - wanted)
                    + " messages, because the capture cannot keep up"))
        : batchFrom(wanted, Optional.empty());
  }

  private Captures.Batch batchFrom(long first, Optional<String> gap) {
    List<CapturedMessage> messages = new ArrayList<>();
    int size = 0;
    for (CapturedMessage message : byPosition.tailMap(first).values()) {
      size += sizeOf(message);
      if (size > MAX_BATCH_BYTES) {
        break;
      }
      messages.add(message);
    }
    return new Captures.Batch(messages, first + messages.size(), gap);
  }

  boolean hasExpired(Instant now) {
    return now.isAfter(expiry);
  }

  private static int sizeOf(CapturedMessage message) {
    return message.bytes().length + OVERHEAD_BYTES;
  }
}
