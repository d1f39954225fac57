package io.vantage.cluster.transport;

import static com.google.common.base.Preconditions.checkState;

import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import io.vantage.concurrent.Async;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * A network within one JVM whose links can be slow, narrow, lossy or cut. Messages between two
 * replicas arrive in order unless their link changes or has jitter. Thread-safe.
 */
public final class InMemoryNetwork implements Transport, AutoCloseable {
  /** A filter that decides for each message whether it is delivered. For tests. */
  public interface Filter {
    boolean passes(ReplicaId from, ReplicaId to, String subject, boolean answer, byte[] payload);
  }

  /** Approximate size of the headers, in bytes. */
  private static final int OVERHEAD = 100;

  private record Pair(ReplicaId from, ReplicaId to) {}

  private static final class Link {
    private volatile long delayMicros;
    private volatile long jitterMicros;
    private volatile double loss;
    private volatile double duplicates;
    private volatile boolean cut;
    private volatile double bytesPerSecond = Double.POSITIVE_INFINITY;
  }

  private final Map<ReplicaId, Node> nodes = new ConcurrentHashMap<>();
  private final Map<Pair, Link> links = new ConcurrentHashMap<>();
  private final Random random;
  private volatile Filter filter = (from, to, subject, answer, payload) -> true;
  private final ScheduledThreadPoolExecutor clock;

  /**
   * Creates an ideal network without replicas.
   *
   * @param seed determines which messages are lost, duplicated and delayed
   */
  public InMemoryNetwork(long seed) {
    random = new Random(seed);
    clock = new ScheduledThreadPoolExecutor(1, task -> Async.daemon("in-memory-network", task));
  }

  private Link link(ReplicaId from, ReplicaId to) {
    return links.computeIfAbsent(new Pair(from, to), pair -> new Link());
  }

  /** Sets the one-way delay of a link, in the given direction only. */
  public void delay(ReplicaId from, ReplicaId to, Duration oneWay) {
    link(from, to).delayMicros = TimeUnit.NANOSECONDS.toMicros(oneWay.toNanos());
  }

  /** Adds a random delay up to this much to each message, so that messages overtake each other. */
  public void jitter(ReplicaId from, ReplicaId to, Duration atMost) {
    link(from, to).jitterMicros = TimeUnit.NANOSECONDS.toMicros(atMost.toNanos());
  }

  /** Sets the probability that a message on a link is lost. */
  public void loss(ReplicaId from, ReplicaId to, double probability) {
    link(from, to).loss = probability;
  }

  /** Sets the probability that a request on a link arrives twice. */
  public void duplicates(ReplicaId from, ReplicaId to, double probability) {
    link(from, to).duplicates = probability;
  }

  /**
   * Limits the bandwidth of a link: each message takes time to send and waits for those before it.
   *
   * @param bytesPerSecond infinite, the default, for no limit
   */
  public void bandwidth(ReplicaId from, ReplicaId to, double bytesPerSecond) {
    link(from, to).bytesPerSecond = bytesPerSecond;
  }

  /** Drops everything between two replicas, in both directions, until {@link #heal()}. */
  public void cut(ReplicaId one, ReplicaId other) {
    link(one, other).cut = true;
    link(other, one).cut = true;
  }

  /** Cuts a replica off from all the given others. */
  public void isolate(ReplicaId replica, Iterable<ReplicaId> others) {
    for (ReplicaId other : others) {
      if (!other.equals(replica)) {
        cut(replica, other);
      }
    }
  }

  /** Sets the filter for all messages. */
  public void filter(Filter newFilter) {
    filter = newFilter;
  }

  /** Ends all cuts; delays and losses remain. */
  public void heal() {
    links.values().forEach(link -> link.cut = false);
  }

  @Override
  public Endpoint open(ReplicaId local, List<Replica> members, Receiver receiver) {
    Node node = new Node(local, receiver);
    Node other = nodes.putIfAbsent(local, node);
    checkState(other == null, "replica %s is on this network already", local);
    return node;
  }

  /** Stops delivering messages, at the end of a simulation. */
  @Override
  public void close() {
    clock.shutdownNow();
  }

  private boolean chance(double probability) {
    return probability > 0 && random.nextDouble() < probability;
  }

  private void carry(
      ReplicaId from, ReplicaId to, boolean mayDouble, long waitMicros, Runnable arrival) {
    Link link = link(from, to);
    if (link.cut || chance(link.loss)) {
      return;
    }
    long micros = link.delayMicros + waitMicros;
    if (link.jitterMicros > 0) {
      micros += random.nextLong(link.jitterMicros);
    }
    try {
      clock.schedule(arrival, micros, TimeUnit.MICROSECONDS);
      if (mayDouble && chance(link.duplicates)) {
        clock.schedule(arrival, 2 * micros + 1000, TimeUnit.MICROSECONDS);
      }
    } catch (RejectedExecutionException closed) {
      // The simulation is over; one more message is lost.
    }
  }

  private final class Node implements Endpoint {
    private final ReplicaId id;
    private final Receiver receiver;

    /** When each narrow link will have sent everything in its queue, by this replica's clock. */
    private final Map<ReplicaId, Long> free = new ConcurrentHashMap<>();

    Node(ReplicaId id, Receiver receiver) {
      this.id = id;
      this.receiver = receiver;
    }

    private boolean isUp() {
      return nodes.get(id) == this;
    }

    /** Returns the microseconds until a message sent now has left. */
    private long queue(ReplicaId to, byte[] payload) {
      double bytesPerSecond = link(id, to).bytesPerSecond;
      if (bytesPerSecond == Double.POSITIVE_INFINITY) {
        free.remove(to);
        return 0;
      }
      long now = System.nanoTime();
      long takes = (long) ((payload.length + OVERHEAD) / bytesPerSecond * 1e9);
      long left =
          free.compute(to, (link, busy) -> takes + (busy == null ? now : Math.max(busy, now)));
      return TimeUnit.NANOSECONDS.toMicros(left - now);
    }

    @Override
    public CompletableFuture<byte[]> request(
        ReplicaId to, String subject, byte[] payload, Duration deadline) {
      if (!isUp()) {
        return CompletableFuture.failedFuture(new ConnectException(id + " has left the network"));
      }
      CompletableFuture<byte[]> answer =
          new CompletableFuture<byte[]>().orTimeout(deadline.toNanos(), TimeUnit.NANOSECONDS);
      if (filter.passes(id, to, subject, false, payload)) {
        Node known = nodes.get(to);
        carry(id, to, true, queue(to, payload), () -> arrive(known, to, subject, payload, answer));
      }
      return answer;
    }

    /** Delivers a request; one sent to a process that has ended does not reach its successor. */
    private void arrive(
        Node known,
        ReplicaId to,
        String subject,
        byte[] payload,
        CompletableFuture<byte[]> answer) {
      Node node = nodes.get(to);
      if (node == null || (known != null && node != known)) {
        fail(to, answer, new ConnectException(to + " is not on the network"));
        return;
      }
      node.receiver
          .receive(id, subject, payload)
          .whenComplete(
              (result, error) -> {
                if (error != null) {
                  fail(to, answer, error);
                } else if (node.isUp() && filter.passes(to, id, subject, true, result)) {
                  carry(to, id, false, node.queue(id, result), () -> answer.complete(result));
                }
              });
    }

    private void fail(ReplicaId to, CompletableFuture<byte[]> answer, Throwable error) {
      carry(to, id, false, 0, () -> answer.completeExceptionally(error));
    }

    @Override
    public void close() {
      nodes.remove(id, this);
    }
  }
}
