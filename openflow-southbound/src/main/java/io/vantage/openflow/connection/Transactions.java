package io.vantage.openflow.connection;

import com.google.common.collect.Lists;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.vantage.cluster.OverloadedException;
import io.vantage.model.DatapathId;
import io.vantage.model.OpenFlowVersion;
import io.vantage.openflow.connection.PendingRequest.Batch;
import io.vantage.openflow.connection.PendingRequest.Exchange;
import io.vantage.openflow.connection.PendingRequest.Parts;
import io.vantage.openflow.protocol.Bundles;
import io.vantage.openflow.protocol.Commands;
import io.vantage.openflow.protocol.Errors;
import io.vantage.openflow.protocol.MessageType;
import io.vantage.openflow.protocol.MultipartType;
import io.vantage.openflow.session.MemoryLimit;
import io.vantage.southbound.SwitchChannel;
import io.vantage.southbound.SwitchError;
import io.vantage.southbound.SwitchGoneException;
import io.vantage.southbound.SwitchMessage;
import io.vantage.southbound.SwitchRefusedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntPredicate;

/**
 * Assigns transaction IDs to the messages for one switch, and matches replies and errors to their
 * requests. Every request completes, with a reply, an error, a timeout, or the end of the
 * connection. Any thread may send, and the event loop does the rest.
 */
final class Transactions {
  private static final int TYPICAL_MESSAGE_BYTES = 128;
  private static final int MAX_PENDING = 8192;

  /** The answers to one exchange may list about half a million rules. */
  private static final int MAX_EXCHANGE_BYTES = 64 << 20;

  /**
   * The timeout of barriers and statistics requests, as a multiple of the normal timeout. It is
   * long, because hardware is slow to install and read rules. Echo requests still detect a dead
   * switch.
   */
  private static final int SLOW_REQUEST_FACTOR = 12;

  /**
   * The length of a multipart header. A part that has only this header does not extend the timeout.
   */
  private static final int MULTIPART_HEADER_BYTES = 16;

  /** The timeout of a whole multipart reply, as a multiple of the timeout of one part. */
  private static final int WHOLE_REPLY_TIMEOUT_FACTOR = 10;

  /** Appends a message with the given transaction ID. */
  @FunctionalInterface
  interface Writer {
    void write(int xid, ByteBuf out);
  }

  private final Channel channel;
  private final OutboundQueue queue;
  private final Duration timeout;
  private final MemoryLimit memory;

  /**
   * The next transaction ID. IDs are unsigned and ascending. They start at a value based on the
   * time, because another replica may have used this connection before, through a relay. Late
   * replies to that replica must not match new requests.
   */
  private final AtomicInteger nextXid = new AtomicInteger((int) (System.nanoTime() >>> 10));

  /** The highest transaction ID that the switch has answered. Confined to the event loop. */
  private int newestAnswered = nextXid.get() - 1;

  private final ConcurrentSkipListMap<Integer, PendingRequest<?>> pending =
      new ConcurrentSkipListMap<>(Integer::compareUnsigned);

  final ErrorHandlers errorHandlers = new ErrorHandlers();

  private final AtomicInteger pendingCount = new AtomicInteger();
  private volatile boolean ignoresBarriers;
  private volatile Optional<String> closeReason = Optional.empty();

  Transactions(Channel channel, OutboundQueue queue, Duration timeout, MemoryLimit memory) {
    this.memory = memory;
    this.channel = channel;
    this.queue = queue;
    this.timeout = timeout;
  }

  /**
   * Sends a message that has no reply.
   *
   * @return false if the outbound queue is full or closed
   */
  boolean send(Writer writer) {
    return queue.send(encode(nextXid.getAndIncrement(), writer));
  }

  /** Sends a message that has no reply, and calls {@code onError} if the switch refuses it. */
  boolean send(Writer writer, Consumer<SwitchError> onError) {
    int xid = nextXid.getAndIncrement();
    ByteBuf message = encode(xid, writer);
    errorHandlers.put(xid, onError);
    return queue.send(message);
  }

  private ByteBuf encode(int xid, Writer writer) {
    ByteBuf out = channel.alloc().ioBuffer(TYPICAL_MESSAGE_BYTES);
    try {
      writer.write(xid, out);
      return out;
    } catch (RuntimeException e) {
      out.release();
      throw e;
    }
  }

  <T> CompletableFuture<T> request(int replyType, Writer writer, Function<ByteBuf, T> reader) {
    return request(
        nextXid.getAndIncrement(),
        new PendingRequest<T>(replyType) {
          @Override
          boolean accept(ByteBuf message) {
            future.complete(reader.apply(message));
            return true;
          }
        },
        writer);
  }

  <T> CompletableFuture<List<T>> multipart(
      OpenFlowVersion version, MultipartType<T> type, DatapathId dpid) {
    int id = nextXid.getAndIncrement();
    Parts<T> parts = new Parts<>(type, dpid, memory.newAllocation(() -> onEvicted(id)));
    // The caller may cancel the request.
    var _ = parts.future.whenComplete((all, error) -> remove(id));
    return request(id, parts, (xid, out) -> type.writeRequest(version, xid, out));
  }

  private void onEvicted(int xid) {
    Exception cause =
        new OverloadedException("memory is low, so the largest incomplete reply was dropped");
    channel.eventLoop().execute(() -> fail(xid, cause));
  }

  private <T> CompletableFuture<T> request(int xid, PendingRequest<T> request, Writer writer) {
    try {
      submit(xid, request, encode(xid, writer));
    } catch (RuntimeException e) {
      request.future.completeExceptionally(e);
    }
    return request.future;
  }

  /**
   * Sends messages followed by a barrier. They share one buffer, so that the queue accepts either
   * all or none of them.
   */
  CompletableFuture<Map<Integer, SwitchError>> confirm(
      OpenFlowVersion version, List<SwitchMessage> messages) {
    return writeAndConfirm(
        version,
        Lists.transform(
            messages, message -> (xid, out) -> Commands.write(version, message, xid, out)));
  }

  /** Sends messages as a bundle, followed by a barrier. */
  CompletableFuture<Map<Integer, SwitchError>> confirmBundle(List<SwitchMessage> messages) {
    int bundle =
        nextXid.getAndIncrement(); // unique on this connection, even if another replica has used it
    // before
    List<Writer> writers = new ArrayList<>();
    writers.add((xid, out) -> Bundles.write(Bundles.Control.OPEN, bundle, xid, out));
    messages.forEach(
        message -> writers.add((xid, out) -> Bundles.write(message, bundle, xid, out)));
    writers.add((xid, out) -> Bundles.write(Bundles.Control.COMMIT, bundle, xid, out));
    return writeAndConfirm(OpenFlowVersion.OF_1_3, writers);
  }

  /**
   * Finds out whether the switch has bundles, by opening one and discarding it. The future fails if
   * it has none.
   */
  CompletableFuture<?> tryBundle() {
    int bundle = nextXid.getAndIncrement();
    return request(
            MessageType.EXPERIMENTER,
            (xid, out) -> Bundles.write(Bundles.Control.OPEN, bundle, xid, out),
            reply -> true)
        .thenRun(
            () -> send((xid, out) -> Bundles.write(Bundles.Control.DISCARD, bundle, xid, out)));
  }

  private CompletableFuture<Map<Integer, SwitchError>> writeAndConfirm(
      OpenFlowVersion version, List<Writer> messages) {
    int first = reserveXids(messages.size() + 1);
    int barrier = first + messages.size();
    Batch batch = new Batch(first, version);
    ByteBuf out = channel.alloc().ioBuffer(TYPICAL_MESSAGE_BYTES * (messages.size() + 1));
    for (int i = 0; i < messages.size(); i++) {
      try {
        messages.get(i).write(first + i, out);
      } catch (RuntimeException e) {
        batch.errors.put(i, Errors.notExpressible(e));
      }
    }
    MessageType.write(version, MessageType.BARRIER_REQUEST, barrier, out);
    submit(barrier, batch, out);
    if (ignoresBarriers) {
      confirmByGetConfig(barrier, batch);
    }
    return batch.future;
  }

  /** Implements {@link SwitchChannel#exchange}. */
  CompletableFuture<List<SwitchChannel.Answer>> exchange(
      OpenFlowVersion version, List<byte[]> messages) {
    int first = reserveXids(messages.size() + 1);
    return request(
        first + messages.size(),
        new Exchange(first, messages),
        (barrier, out) -> {
          for (int i = 0; i < messages.size(); i++) {
            int start = out.writerIndex();
            out.writeBytes(messages.get(i));
            MessageType.setXid(out.slice(start, messages.get(i).length), first + i);
          }
          MessageType.write(version, MessageType.BARRIER_REQUEST, barrier, out);
        });
  }

  /**
   * Keeps a reply or an error if it belongs to an {@link #exchange}, and returns whether it does.
   */
  boolean collect(ByteBuf answer) {
    int xid = MessageType.xid(answer);
    Map.Entry<Integer, PendingRequest<?>> next = pending.higherEntry(xid);
    if (next == null
        || !(next.getValue() instanceof Exchange exchange)
        || Integer.compareUnsigned(xid, exchange.firstXid) < 0) {
      return false;
    }
    exchange.add(answer);
    if (exchange.bytes > MAX_EXCHANGE_BYTES) {
      fail(
          next.getKey(),
          new IllegalArgumentException(
              "the switch's replies are longer than " + (MAX_EXCHANGE_BYTES >> 20) + " MB"));
    }
    return true;
  }

  /** Implements {@link SwitchChannel#distrustBarriers}. */
  void distrustBarriers() {
    ignoresBarriers = true;
    pending.forEach((xid, request) -> {
      if (request instanceof Batch batch) {
        confirmByGetConfig(xid, batch);
      }
    });
  }

  /**
   * Confirms a batch with a get-config request instead of a barrier. Every switch answers that
   * request, and most do so only after they have processed the earlier messages.
   */
  private void confirmByGetConfig(int barrier, Batch batch) {
    var _ =
        request(
                MessageType.GET_CONFIG_REPLY,
                (xid, out) ->
                    MessageType.write(batch.version, MessageType.GET_CONFIG_REQUEST, xid, out),
                reply -> true)
            .exceptionally(failure -> failure instanceof SwitchRefusedException)
            .thenAccept(answered -> {
              if (answered && remove(barrier).isPresent()) {
                batch.confirm();
              }
            });
  }

  /**
   * Returns the first of {@code count} consecutive IDs. One such range never crosses the end of the
   * 32-bit range, so they can be compared as unsigned numbers.
   */
  private int reserveXids(int count) {
    IntPredicate wraps = first -> Integer.compareUnsigned(first + count, first) < 0;
    int end = nextXid.updateAndGet(first -> (wraps.test(first) ? 1 : first) + count);
    return end - count;
  }

  /** Registers a request, then sends it unless it has failed already. */
  private void submit(int xid, PendingRequest<?> request, ByteBuf out) {
    if (pendingCount.incrementAndGet() > MAX_PENDING) {
      pendingCount.decrementAndGet();
      request.future.completeExceptionally(
          new OverloadedException(MAX_PENDING + " requests are already waiting for a reply"));
    } else {
      try {
        startTimeout(xid, request);
        pending.put(xid, request);
      } catch (RejectedExecutionException e) {
        request.future.completeExceptionally(gone("the event loop has ended"));
      }
      closeReason.ifPresent(this::failAll);
    }
    if (request.future.isDone()) {
      out.release();
    } else if (!queue.send(out)) {
      fail(xid, new OverloadedException("the outbound queue of the switch is full"));
    }
  }

  /** Starts the timeout for the next part of the reply. */
  private void startTimeout(int xid, PendingRequest<?> request) {
    boolean slow =
        request.replyType == MessageType.BARRIER_REPLY
            || request.replyType == MessageType.GET_CONFIG_REPLY
            || request.replyType == MessageType.MULTIPART_REPLY;
    long timeoutNanos = timeout.toNanos() * (slow ? SLOW_REQUEST_FACTOR : 1);
    long remainingNanos =
        request.beganNanos + WHOLE_REPLY_TIMEOUT_FACTOR * timeoutNanos - System.nanoTime();
    request.timer =
        new Deadline(
            channel.eventLoop(),
            Duration.ofNanos(Math.min(timeoutNanos, remainingNanos)),
            () -> {
              // The request may not be registered yet.
              remove(xid);
              request.future.completeExceptionally(
                  new TimeoutException("no answer from the switch in time"));
            });
  }

  private void fail(int xid, Exception cause) {
    remove(xid).ifPresent(request -> request.future.completeExceptionally(cause));
  }

  private Optional<PendingRequest<?>> remove(int xid) {
    Optional<PendingRequest<?>> request = Optional.ofNullable(pending.remove(xid));
    if (request.isPresent()) {
      pendingCount.decrementAndGet();
      request.get().timer.cancel();
    }
    return request;
  }

  /**
   * Returns whether a message proves that the switch is reading. That is the case if it continues a
   * multipart reply, or answers a newer request than any before, even after the request's timeout.
   * Call it once per message.
   */
  boolean isProgress(ByteBuf message) {
    int xid = MessageType.xid(message);
    // Compare differences, because transaction IDs wrap around.
    if (xid - newestAnswered > 0 && nextXid.get() - xid > 0) {
      errorHandlers.forgetBefore(newestAnswered);
      newestAnswered = xid;
      return true;
    }
    PendingRequest<?> request = pending.get(xid);
    return request != null
        && request.replyType == MessageType.of(message)
        && (request.replyType != MessageType.MULTIPART_REPLY
            || message.readableBytes() > MULTIPART_HEADER_BYTES);
  }

  /**
   * Passes a reply to its request. A reply without a request, for example a late one, is dropped.
   *
   * @throws RuntimeException if the reply is malformed. The request has then failed.
   */
  void reply(ByteBuf message) {
    int xid = MessageType.xid(message);
    PendingRequest<?> request = pending.get(xid);
    if (request == null || request.replyType != MessageType.of(message)) {
      return;
    }
    if (request instanceof Batch) {
      ignoresBarriers = false;
    }
    boolean last;
    try {
      last = request.accept(message);
    } catch (RuntimeException e) {
      fail(xid, e);
      throw e;
    }
    if (last) {
      remove(xid);
    } else if (message.readableBytes() > MULTIPART_HEADER_BYTES) {
      request.timer.cancel();
      startTimeout(xid, request);
    }
  }

  /**
   * Passes an error to the request or batch that caused it.
   *
   * @return false if there is no such request or batch
   */
  boolean error(int xid, SwitchError error) {
    Optional<PendingRequest<?>> refused = remove(xid);
    if (refused.isPresent()) {
      refused.get().refuse(error);
      return true;
    }
    // No other request has an ID between those of a batch and that of its barrier.
    Map.Entry<Integer, PendingRequest<?>> next = pending.higherEntry(xid);
    if (next != null
        && next.getValue() instanceof Batch batch
        && Integer.compareUnsigned(xid, batch.firstXid) >= 0) {
      batch.errors.putIfAbsent(xid - batch.firstXid, error);
      return true;
    }
    return false;
  }

  /** Fails all pending and future requests. */
  void close(String reason) {
    closeReason = Optional.of(reason);
    failAll(reason);
  }

  private void failAll(String reason) {
    pending.keySet().forEach(xid -> fail(xid, gone(reason)));
  }

  private static SwitchGoneException gone(String reason) {
    return new SwitchGoneException("connection ended: " + reason);
  }
}
