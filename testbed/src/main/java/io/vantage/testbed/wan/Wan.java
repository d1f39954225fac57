package io.vantage.testbed.wan;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.jgrapht.alg.util.UnorderedPair;

/**
 * Holds the delays and faults of the paths between endpoints. Replicas are numbered first, from 0,
 * and the switches follow.
 *
 * <p>The delay of a message is the sum of three parts: the propagation delay between the two sites,
 * the {@link #delay} added at the receiver if that is a replica, and the delay added to the path.
 *
 * <p>This class is thread-safe. Changes take effect at once, and do not reorder messages in flight.
 */
public final class Wan {
  /** Linux waits this much longer than a round trip before it retransmits. */
  private static final double RETRANSMISSION_MILLIS = 200;

  /** Between replicas, the next heartbeat reveals a gap sooner (RFC 8985). */
  private static final double FAST_RETRANSMISSION_MILLIS = 100;

  /** The messages that enter a path within such a slot are lost together. */
  private static final long LOSS_SLOT_NANOS = 10_000_000;

  private volatile double[][] toReplicas;
  private final double[] extraMillis;
  private final double[] loss;
  private final Map<UnorderedPair<Integer, Integer>, Disturbance> disturbances = new HashMap<>();
  private final List<Runnable> listeners = new ArrayList<>();

  /**
   * The conditions for a message from one endpoint to another.
   *
   * @param delayNanos the delay. A lost message arrives when TCP has retransmitted it.
   * @param cut whether nothing gets through. Messages then wait, because TCP would retransmit them.
   * @param bytesPerSecond the bandwidth, which is infinite unless limited
   */
  public record Conditions(long delayNanos, boolean cut, double bytesPerSecond) {}

  /**
   * The changes to the path between two endpoints, in both directions.
   *
   * @param megabitsPerSecond the bandwidth, or 0 for no limit
   */
  record Disturbance(double extraMillis, boolean cut, double megabitsPerSecond) {
    static final Disturbance NONE = new Disturbance(0, false, 0);

    Disturbance withCut(boolean isCut) {
      return new Disturbance(extraMillis, isCut, megabitsPerSecond);
    }
  }

  /**
   * Creates a network without disturbances.
   *
   * @param toReplicas the one-way propagation delays in milliseconds, from every endpoint (row) to
   *     every replica (column)
   */
  public Wan(double[][] toReplicas) {
    this.toReplicas = toReplicas;
    this.extraMillis = new double[toReplicas[0].length];
    this.loss = new double[toReplicas.length];
  }

  boolean isReplica(int endpoint) {
    return endpoint < extraMillis.length;
  }

  /**
   * Returns the one-way propagation delay between two endpoints in milliseconds. At least one of
   * them must be a replica.
   */
  double baseMillis(int a, int b) {
    return isReplica(b) ? toReplicas[a][b] : toReplicas[b][a];
  }

  synchronized double extraMillis(int replica) {
    return extraMillis[replica];
  }

  synchronized Disturbance disturbance(int a, int b) {
    return disturbances.getOrDefault(UnorderedPair.of(a, b), Disturbance.NONE);
  }

  /** Returns the current conditions. */
  public synchronized Conditions conditions(int from, int to) {
    Disturbance pair = disturbance(from, to);
    double millis =
        baseMillis(from, to) + (isReplica(to) ? extraMillis[to] : 0) + pair.extraMillis();
    double megabits =
        pair.megabitsPerSecond() == 0 ? Double.POSITIVE_INFINITY : pair.megabitsPerSecond();
    double retransmissionMillis =
        isReplica(from) && isReplica(to) ? FAST_RETRANSMISSION_MILLIS : RETRANSMISSION_MILLIS;
    return new Conditions(
        (long) (1e6 * (isLosing(from, to) ? 3 * millis + retransmissionMillis : millis)),
        pair.cut(),
        megabits * 1e6 / 8);
  }

  /**
   * A loss depends only on the path and the time, and not on earlier messages. So all strategies of
   * a simulated experiment meet the same losses.
   */
  private boolean isLosing(int from, int to) {
    double share = 1 - (1 - loss[from]) * (1 - loss[to]);
    return share > 0
        && new SplittableRandom(
                    (System.nanoTime() / LOSS_SLOT_NANOS * loss.length + from) * loss.length + to)
                .nextDouble()
            < share;
  }

  /** Adds a delay to everything that is sent to a replica. A delay of 0 removes it. */
  public synchronized void delay(int replica, double millis) {
    extraMillis[replica] = millis;
    listeners.forEach(Runnable::run);
  }

  /**
   * Replaces the propagation delays, for example because a link has failed. They have the same form
   * as in the constructor.
   */
  public synchronized void reroute(double[][] newDelays) {
    toReplicas = newDelays;
    listeners.forEach(Runnable::run);
  }

  /**
   * Sets the disturbance between two endpoints in both directions. At least one of them must be a
   * replica.
   */
  synchronized void disturb(int a, int b, Disturbance disturbance) {
    disturbances.put(UnorderedPair.of(a, b), disturbance);
    listeners.forEach(Runnable::run);
  }

  /** Loses a share of the messages to and from a replica, from 0 to 1. */
  public synchronized void lose(int replica, double share) {
    loss[replica] = share;
  }

  /** Cuts or heals the path between two endpoints. */
  public synchronized void cut(int a, int b, boolean cut) {
    disturb(a, b, disturbance(a, b).withCut(cut));
  }

  /** Cuts or heals all paths of an endpoint. */
  public synchronized void cut(int endpoint, boolean cut) {
    for (int other = 0; other < toReplicas.length; other++) {
      if (other != endpoint && (isReplica(other) || isReplica(endpoint))) {
        disturbances.put(
            UnorderedPair.of(endpoint, other), disturbance(endpoint, other).withCut(cut));
      }
    }
    listeners.forEach(Runnable::run);
  }

  /** Removes all added delays, cuts and limits. */
  public synchronized void reset() {
    disturbances.clear();
    Arrays.fill(extraMillis, 0);
    Arrays.fill(loss, 0);
    listeners.forEach(Runnable::run);
  }

  /** Adds a listener, which is called after every change and must not block. */
  public synchronized void listen(Runnable listener) {
    listeners.add(listener);
  }
}
