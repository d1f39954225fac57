package io.vantage.apps.reactive;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.hash.Hashing;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.Payload;
import io.vantage.northbound.ExpiringSet;
import java.time.Duration;
import java.time.InstantSource;
import java.util.OptionalInt;
import java.util.function.LongSupplier;

/**
 * Chooses the packets to drop during an overload. A first ping passes the controller about eight
 * times, so dropping packets at random would spoil nearly all pings. Instead, each pair of
 * addresses has its own limit on the queueing delay, which is the same for ARP, for both directions
 * and on all replicas. So whole conversations are dropped, and the others are served in time.
 * Thread-safe.
 */
final class LoadShedding {
  private static final int LOWEST_LIMIT_MILLIS = 50;
  private static final int HIGHEST_LIMIT_MILLIS = 300;

  /** A packet that is on its way may wait this much longer, because work has been spent on it. */
  private static final int TRANSIT_FACTOR = 4;

  /** How long an overload is remembered. */
  private static final Duration OVERLOAD_PERIOD = Duration.ofSeconds(1);

  /** The limits are drawn again this often, so that no pair always loses. */
  private static final long RESHUFFLE_MILLIS = 10_000;

  private static final Duration RULE_INTERVAL = Duration.ofMillis(100);

  /** If two hosts ping each other once, each sends three frames, including its ARP reply. */
  private static final int PACKETS_OF_A_FLOW = 4;

  private static final Duration COUNTING_PERIOD = Duration.ofSeconds(10);
  private static final int MAX_COUNTED = 65_536;

  private final Multiset<HostPair> packets = HashMultiset.create();
  private final LongSupplier nanoTime;
  private final ExpiringSet<ConnectPoint> portsWithNewRules;
  private final ExpiringSet<DatapathId> overloaded;
  private final InstantSource clock;
  private long nextRulesAtNanos;
  private long countedSinceNanos;

  LoadShedding(LongSupplier nanoTime, InstantSource clock) {
    this.nanoTime = nanoTime;
    this.portsWithNewRules = new ExpiringSet<>(64, OVERLOAD_PERIOD, nanoTime);
    this.clock = clock;
    this.overloaded = new ExpiringSet<>(4_096, OVERLOAD_PERIOD, nanoTime);
    this.nextRulesAtNanos = nanoTime.getAsLong();
    this.countedSinceNanos = nextRulesAtNanos;
  }

  /**
   * Returns whether a packet's pair may get its rules now. Rules cost far more than a packet, and
   * many pairs send only one or two. So at an overloaded switch, the pairs that keep sending get
   * theirs at once, which ends their part of the load. Of the others, ten pairs a second do, and
   * one port gets only one of the ten.
   */
  synchronized boolean admitsRules(HostPair pair, ConnectPoint port) {
    if (!overloaded.contains(port.dpid())) {
      return true;
    }
    long now = nanoTime.getAsLong();
    if (now - countedSinceNanos > COUNTING_PERIOD.toNanos() || packets.size() >= MAX_COUNTED) {
      countedSinceNanos = now;
      packets.clear();
    }
    packets.add(pair);
    if (packets.count(pair) >= PACKETS_OF_A_FLOW) {
      return true;
    }
    if (now - nextRulesAtNanos < 0 || !portsWithNewRules.add(port)) {
      return false;
    }
    nextRulesAtNanos = now + RULE_INTERVAL.toNanos();
    return true;
  }

  /**
   * Returns whether a packet that has waited this long should be dropped. Only ARP and IP ever are,
   * because their senders are known to retry.
   */
  boolean drops(DatapathId dpid, EthernetFrame frame, boolean isAtEdge, Duration queueingDelay) {
    if (queueingDelay.toMillis() <= LOWEST_LIMIT_MILLIS || conversation(frame).isEmpty()) {
      return false;
    }
    overloaded.renew(dpid);
    boolean isUnderWay = !isAtEdge && !frame.dst().isMulticast();
    long excessMillis =
        queueingDelay.toMillis() / (isUnderWay ? TRANSIT_FACTOR : 1) - LOWEST_LIMIT_MILLIS;
    return excessMillis
        > Math.floorMod(
            hash(conversation(frame).getAsInt() + clock.millis() / RESHUFFLE_MILLIS),
            HIGHEST_LIMIT_MILLIS - LOWEST_LIMIT_MILLIS);
  }

  private static OptionalInt conversation(EthernetFrame frame) {
    if (frame.payload() instanceof Payload.Arp arp) {
      return OptionalInt.of(hash(arp.senderAddress()) + hash(arp.targetAddress()));
    }
    return frame.payload() instanceof Payload.Ip ip
        ? OptionalInt.of(hash(ip.src()) + hash(ip.dst()))
        : OptionalInt.empty();
  }

  private static int hash(Object value) {
    return Hashing.murmur3_32_fixed().hashInt(value.hashCode()).asInt();
  }
}
