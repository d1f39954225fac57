package io.vantage.simulator.network;

import java.net.ConnectException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * An in-memory network whose links can be slow, limited in bandwidth, lossy or cut. Messages
 * between two nodes arrive in order, unless their link changes or has jitter.
 *
 * <p>It works both in real time and in a simulation. Thread-safe.
 *
 * @param <A> the type of a node's address
 */
public class SimulatedNetwork<A> implements AutoCloseable {
  /** Handles the requests that arrive at a node. */
  public interface Handler<A> {
    CompletableFuture<byte[]> receive(A from, String subject, byte[] payload);
  }

  /** A filter that decides for each message whether it is delivered. For tests. */
  public interface Filter<A> {
    boolean passes(A from, A to, String subject, boolean response, byte[] payload);
  }

  /** Approximate size of the headers, in bytes. */
  private static final int HEADER_BYTES = 100;

  private record Pair<A>(A from, A to) {}

  private static final class Link {
    private volatile LongSupplier delayMicros = () -> 0;
    private volatile long jitterMicros;
    private volatile double loss;
    private volatile double duplicates;
    private volatile boolean cut;
    private volatile double bytesPerSecond = Double.POSITIVE_INFINITY;
  }

  private final Map<A, Node> nodes = new ConcurrentHashMap<>();
  private final Map<Pair<A>, Link> links = new ConcurrentHashMap<>();
  private final Random random;
  private volatile Filter<A> filter = (from, to, subject, response, payload) -> true;
  private final ScheduledThreadPoolExecutor clock;

  /**
   * Creates an ideal network without nodes.
   *
   * @param seed determines which messages are lost, duplicated and delayed
   */
  public SimulatedNetwork(long seed) {
    random = new Random(seed);
    clock = new ScheduledThreadPoolExecutor(1, SimulatedNetwork::daemon);
  }

  private static Thread daemon(Runnable task) {
    Thread thread = new Thread(task, "in-memory-network");
    thread.setDaemon(true);
    return thread;
  }

  private Link link(A from, A to) {
    return links.computeIfAbsent(new Pair<>(from, to), pair -> new Link());
  }

  /** Sets the one-way delay of a link, in the given direction only. */
  public void delay(A from, A to, Duration oneWay) {
    link(from, to).delayMicros = () -> TimeUnit.NANOSECONDS.toMicros(oneWay.toNanos());
  }

  /**
   * Gives each message of a link its own delay. As in TCP, a late message holds up those behind it.
   */
  public void delayInOrder(A from, A to, LongSupplier delayNanos) {
    AtomicLong lastArrivalMicros = new AtomicLong(Long.MIN_VALUE);
    link(from, to).delayMicros =
        () -> {
          long nowMicros = TimeUnit.NANOSECONDS.toMicros(System.nanoTime());
          long dueMicros = nowMicros + TimeUnit.NANOSECONDS.toMicros(delayNanos.getAsLong());
          return lastArrivalMicros.updateAndGet(last -> Math.max(last + 1, dueMicros)) - nowMicros;
        };
  }

  /** Adds a random delay up to this much to each message, so that messages overtake each other. */
  public void jitter(A from, A to, Duration atMost) {
    link(from, to).jitterMicros = TimeUnit.NANOSECONDS.toMicros(atMost.toNanos());
  }

  /** Sets the probability that a message on a link is lost. */
  public void loss(A from, A to, double probability) {
    link(from, to).loss = probability;
  }

  /** Sets the probability that a request on a link arrives twice. */
  public void duplicates(A from, A to, double probability) {
    link(from, to).duplicates = probability;
  }

  /**
   * Limits the bandwidth of a link: each message takes time to send and waits for those before it.
   *
   * @param bytesPerSecond infinite, the default, for no limit
   */
  public void bandwidth(A from, A to, double bytesPerSecond) {
    link(from, to).bytesPerSecond = bytesPerSecond;
  }

  /** Drops everything between two nodes, in both directions, until {@link #heal()}. */
  public void cut(A one, A other) {
    link(one, other).cut = true;
    link(other, one).cut = true;
  }

  /** Cuts a node off from all the given others. */
  public void isolate(A node, Iterable<A> others) {
    for (A other : others) {
      if (!other.equals(node)) {
        cut(node, other);
      }
    }
  }

  /** Sets the filter for all messages. */
  public void filter(Filter<A> newFilter) {
    filter = newFilter;
  }

  /** Restores all links that were cut. Delays and losses remain. */
  public void heal() {
    links.values().forEach(link -> link.cut = false);
  }

  /** Adds a node to the network. */
  public Node attach(A address, Handler<A> handler) {
    Node node = new Node(address, handler);
    if (nodes.putIfAbsent(address, node) != null) {
      throw new IllegalStateException(address + " is already on this network");
    }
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

  private void deliver(A from, A to, boolean mayDuplicate, long waitMicros, Runnable arrival) {
    Link link = link(from, to);
    if (link.cut || chance(link.loss)) {
      return;
    }
    long micros = link.delayMicros.getAsLong() + waitMicros;
    if (link.jitterMicros > 0) {
      micros += random.nextLong(link.jitterMicros);
    }
    try {
      clock.schedule(arrival, micros, TimeUnit.MICROSECONDS);
      if (mayDuplicate && chance(link.duplicates)) {
        clock.schedule(arrival, 2 * micros + 1000, TimeUnit.MICROSECONDS);
      }
    } catch (RejectedExecutionException closed) {
      // The simulation is over, so the message is dropped.
    }
  }

  /** One node's connection to the network. */
  public final class Node {
    private final A id;
    private final Handler<A> receiver;

    /** When each limited link will have sent everything in its queue, by this node's clock. */
    private final Map<A, Long> busyUntilNanos = new ConcurrentHashMap<>();

    private Node(A id, Handler<A> receiver) {
      this.id = id;
      this.receiver = receiver;
    }

    private boolean isUp() {
      return nodes.get(id) == this;
    }

    /**
     * Queues a message on its link, and returns the microseconds until it has been sent completely.
     */
    private long reserveBandwidth(A to, byte[] payload) {
      double bytesPerSecond = link(id, to).bytesPerSecond;
      if (bytesPerSecond == Double.POSITIVE_INFINITY) {
        busyUntilNanos.remove(to);
        return 0;
      }
      long now = System.nanoTime();
      long sendNanos = (long) ((payload.length + HEADER_BYTES) / bytesPerSecond * 1e9);
      long sentAtNanos =
          busyUntilNanos.compute(
              to, (link, busy) -> sendNanos + (busy == null ? now : Math.max(busy, now)));
      return TimeUnit.NANOSECONDS.toMicros(sentAtNanos - now);
    }

    /** Sends a request, and returns the response. Fails at the timeout. */
    public CompletableFuture<byte[]> request(
        A to, String subject, byte[] payload, Duration timeout) {
      if (!isUp()) {
        return CompletableFuture.failedFuture(new ConnectException(id + " has left the network"));
      }
      CompletableFuture<byte[]> response =
          new CompletableFuture<byte[]>().orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS);
      if (filter.passes(id, to, subject, false, payload)) {
        Node nodeAtSendTime = nodes.get(to);
        deliver(
            id,
            to,
            true,
            reserveBandwidth(to, payload),
            () -> arrive(nodeAtSendTime, to, subject, payload, response));
      }
      return response;
    }

    /** Sends a message that gets no response. */
    public void send(A to, String subject, byte[] payload) {
      if (isUp() && filter.passes(id, to, subject, false, payload)) {
        Node nodeAtSendTime = nodes.get(to);
        Runnable arrival =
            () ->
                reached(nodeAtSendTime, to)
                    .ifPresent(node -> node.receiver.receive(id, subject, payload));
        deliver(id, to, true, reserveBandwidth(to, payload), arrival);
      }
    }

    /** Returns the receiver of a message, unless it has stopped or restarted since the sending. */
    private Optional<Node> reached(Node nodeAtSendTime, A to) {
      return Optional.ofNullable(nodes.get(to))
          .filter(node -> nodeAtSendTime == null || node == nodeAtSendTime);
    }

    /**
     * Delivers a request. It fails if the receiver has stopped or restarted since the request was
     * sent.
     */
    private void arrive(
        Node nodeAtSendTime,
        A to,
        String subject,
        byte[] payload,
        CompletableFuture<byte[]> response) {
      Node node = reached(nodeAtSendTime, to).orElse(null);
      if (node == null) {
        fail(to, response, new ConnectException(to + " is not on the network"));
        return;
      }
      node.receiver
          .receive(id, subject, payload)
          .whenComplete((result, error) -> {
            if (error != null) {
              fail(to, response, error);
            } else if (node.isUp() && filter.passes(to, id, subject, true, result)) {
              deliver(
                  to,
                  id,
                  false,
                  node.reserveBandwidth(id, result),
                  () -> response.complete(result));
            }
          });
    }

    private void fail(A to, CompletableFuture<byte[]> response, Throwable error) {
      deliver(to, id, false, 0, () -> response.completeExceptionally(error));
    }

    /** Removes this node from the network. */
    public void close() {
      nodes.remove(id, this);
    }
  }
}
