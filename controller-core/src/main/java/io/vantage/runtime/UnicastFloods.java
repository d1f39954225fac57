package io.vantage.runtime;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.hash.Hashing;
import com.google.common.primitives.Longs;
import io.vantage.cluster.Cluster;
import io.vantage.concurrent.Async;
import io.vantage.model.ConnectPoint;
import io.vantage.model.PacketIn;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * Remembers which unicast frames are being flooded, because their destination was unknown at their
 * first switch. Thread-safe.
 *
 * <p>All switches must treat a frame alike. If one switch flooded the frame, and the next switch
 * forwarded it to a destination that was just learned, the frame could arrive twice. So the master
 * of the first switch announces the frame's hash to the others before flooding, and the other
 * replicas flood exactly the frames that were announced.
 */
final class UnicastFloods {
  private static final String SUBJECT = "floods";
  private static final byte[] ACK = {};
  private static final int MAX_FLOODS = 65_536;
  private static final int MAX_ANNOUNCING = 1_024;

  /** The flood starts after this time even if a replica has not answered. */
  private static final Duration ANNOUNCE_TIMEOUT = Duration.ofMillis(250);

  /** The longest time that a frame may take to cross the network. */
  private static final Duration LIFETIME = Duration.ofSeconds(10);

  private final Cluster cluster;
  private final LongSupplier nanoTime;
  private final PortConcurrencyLimiter announcementLimiter =
      new PortConcurrencyLimiter(MAX_ANNOUNCING);

  /** The floods by the hash of their frame, the oldest first. */
  private final Map<Long, Flood> floods = new LinkedHashMap<>();

  /**
   * The floods of frames with one hash. A host may send identical frames of which only some are
   * flooded, so they are counted.
   *
   * @param arrivals the ports at which copies have arrived
   */
  private record Flood(int frames, Multiset<ConnectPoint> arrivals, long expiryNanos) {}

  UnicastFloods(Cluster cluster, LongSupplier nanoTime) {
    this.cluster = cluster;
    this.nanoTime = nanoTime;
  }

  void start() {
    cluster
        .messaging()
        .handle(
            SUBJECT,
            (from, hash) -> {
              add(Longs.fromByteArray(hash));
              return CompletableFuture.completedFuture(ACK);
            });
  }

  /** Announces a frame, and then floods it. Drops it if its port has too many frames waiting. */
  void announce(PacketIn packet, Runnable flood) {
    if (!announcementLimiter.tryAcquire(packet.receivedAt())) {
      return;
    }
    long hash = hash(packet);
    add(hash);
    byte[] message = Longs.toByteArray(hash);
    Async.allOf(
            cluster.others().stream()
                .map(
                    other -> cluster.messaging().request(other, SUBJECT, message, ANNOUNCE_TIMEOUT))
                .toList())
        .whenComplete(
            (done, error) -> {
              announcementLimiter.release(packet.receivedAt());
              flood.run();
            });
  }

  private synchronized void add(long hash) {
    removeExpired();
    Flood before = floods.remove(hash);
    long expiry = nanoTime.getAsLong() + LIFETIME.toNanos();
    floods.put(
        hash,
        before == null
            ? new Flood(1, HashMultiset.create(), expiry)
            : new Flood(before.frames + 1, before.arrivals, expiry));
  }

  /** Returns whether a packet is a copy of an announced frame, and counts its arrival if so. */
  synchronized boolean takeCopy(PacketIn packet) {
    removeExpired();
    Flood flood = floods.isEmpty() ? null : floods.get(hash(packet));
    return flood != null
        && flood.arrivals.count(packet.receivedAt()) < flood.frames
        && flood.arrivals.add(packet.receivedAt());
  }

  private void removeExpired() {
    long now = nanoTime.getAsLong();
    Iterator<Flood> oldest = floods.values().iterator();
    while (oldest.hasNext()
        && (oldest.next().expiryNanos - now <= 0 || floods.size() > MAX_FLOODS)) {
      oldest.remove();
    }
  }

  private static long hash(PacketIn packet) {
    return Hashing.murmur3_128().hashBytes(packet.data()).asLong();
  }
}
