package io.vantage.openflow.capture;

import io.netty.channel.ChannelHandlerContext;
import io.netty.util.AttributeKey;
import io.vantage.model.DatapathId;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the recent OpenFlow messages of this replica while somebody reads them. The first read
 * starts a capture, and it ends ten seconds after the last one. So a reader that dies leaves
 * nothing behind.
 *
 * <p>Without a capture, no message passes any code of this package. A slow reader never slows a
 * switch down, but loses the oldest messages. Thread-safe.
 */
public final class Captures {
  /** The attribute of a channel that names its switch, as soon as that is known. */
  public static final AttributeKey<DatapathId> DPID = AttributeKey.valueOf("dpid");

  private static final Logger LOG = LoggerFactory.getLogger(Captures.class);
  private static final Duration LEASE = Duration.ofSeconds(10);
  private static final int MAX_CAPTURES = 8;

  /**
   * What to capture. Readers with equal filters share a capture.
   *
   * @param dpid one switch, or empty for all
   * @param withRoutine whether to include what Vantage exchanges with a switch even in an idle
   *     network
   */
  public record Filter(Optional<DatapathId> dpid, boolean withRoutine) {}

  /**
   * The result of a read.
   *
   * @param next the position for the next read
   * @param gap says why messages are missing before these
   */
  public record Batch(List<CapturedMessage> messages, long next, Optional<String> gap) {}

  private final InstantSource clock;
  private final Set<ChannelHandlerContext> decoders = new HashSet<>();
  private final Map<Filter, MessageBuffer> buffers = new HashMap<>();

  public Captures(InstantSource clock) {
    this.clock = clock;
  }

  /**
   * Includes a connection in all captures until it closes. Call this on its event loop.
   *
   * @param decoder the handler that splits the connection's bytes into messages
   */
  public synchronized void register(ChannelHandlerContext decoder) {
    decoders.add(decoder);
    decoder.channel().closeFuture().addListener(closed -> unregister(decoder));
    updateTap(decoder);
  }

  private synchronized void unregister(ChannelHandlerContext decoder) {
    decoders.remove(decoder);
  }

  /** Returns whether a switch has a connection to this replica, and has sent its datapath ID. */
  public synchronized boolean isConnected(DatapathId dpid) {
    return decoders.stream().anyMatch(decoder -> dpid.equals(decoder.channel().attr(DPID).get()));
  }

  /**
   * Returns the next messages, and starts or prolongs the capture.
   *
   * @param position {@link Batch#next} of the previous read, or empty to begin now
   */
  public synchronized Batch read(Filter filter, Optional<Long> position) {
    endUnreadCaptures();
    if (!buffers.containsKey(filter)) {
      if (buffers.size() == MAX_CAPTURES) {
        return new Batch(
            List.of(),
            0,
            Optional.of("runs " + MAX_CAPTURES + " other captures, which is the limit"));
      }
      LOG.info(
          "capturing the OpenFlow messages of {}",
          filter.dpid.map(dpid -> "switch " + dpid).orElse("all switches"));
      // Positions begin at the current time, so that a reader notices a new capture.
      buffers.put(filter, new MessageBuffer(epochMicros()));
      updateTaps();
    }
    return buffers.get(filter).read(position, clock.instant().plus(LEASE));
  }

  synchronized void add(CapturedMessage message, boolean isRoutine) {
    endUnreadCaptures();
    buffers.forEach((filter, buffer) -> {
      if ((filter.withRoutine || !isRoutine)
          && (filter.dpid.isEmpty() || filter.dpid.equals(message.dpid()))) {
        buffer.add(message);
      }
    });
  }

  long epochMicros() {
    return ChronoUnit.MICROS.between(Instant.EPOCH, clock.instant());
  }

  private void endUnreadCaptures() {
    if (buffers.values().removeIf(buffer -> buffer.hasExpired(clock.instant()))) {
      updateTaps();
    }
  }

  private void updateTaps() {
    decoders.forEach(decoder -> decoder.executor().execute(() -> updateTap(decoder)));
  }

  private synchronized void updateTap(ChannelHandlerContext decoder) {
    boolean hasTap = decoder.pipeline().get(Tap.class) != null;
    if (hasTap && buffers.isEmpty()) {
      decoder.pipeline().remove(Tap.class);
    } else if (!hasTap && !buffers.isEmpty() && decoder.channel().isActive()) {
      decoder.pipeline().addAfter(decoder.name(), "tap", new Tap(this, decoder.channel()));
    }
  }
}
