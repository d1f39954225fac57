package io.vantage.openflow.connection;

import static com.google.common.base.Preconditions.checkState;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.vantage.model.DatapathId;
import io.vantage.model.OpenFlowVersion;
import io.vantage.openflow.protocol.MessageType;
import io.vantage.openflow.protocol.MultipartType;
import io.vantage.openflow.session.MemoryLimit;
import io.vantage.southbound.SwitchChannel;
import io.vantage.southbound.SwitchError;
import io.vantage.southbound.SwitchRefusedException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** A request that is waiting for its reply. Confined to the event loop once it is sent. */
abstract class PendingRequest<T> {

  // The limits of a whole multipart reply. One item may have up to 64 kB.
  static final int MAX_REPLY_ITEMS = 250_000;

  private static final int MAX_REPLY_BYTES = 48 << 20;

  /** The maximum memory of a parsed reply, as a multiple of its length on the wire. */
  private static final int MEMORY_PER_BYTE = 4;

  final CompletableFuture<T> future = new CompletableFuture<>();
  final int replyType;
  final long beganNanos = System.nanoTime();
  Deadline timer;

  PendingRequest(int replyType) {
    this.replyType = replyType;
  }

  /**
   * Processes a reply, or one part of it.
   *
   * @return whether this was the last part. The future is then complete.
   * @throws RuntimeException if the message is malformed
   */
  abstract boolean accept(ByteBuf message);

  void refuse(SwitchError error) {
    future.completeExceptionally(new SwitchRefusedException(error));
  }

  /** A batch of messages that ends with a barrier. Its transaction IDs are consecutive. */
  static final class Batch extends PendingRequest<Map<Integer, SwitchError>> {
    final int firstXid;
    final OpenFlowVersion version;

    /** The errors, by the position of the message in the batch. */
    final Map<Integer, SwitchError> errors = new HashMap<>();

    Batch(int firstXid, OpenFlowVersion version) {
      super(MessageType.BARRIER_REPLY);
      this.version = version;
      this.firstXid = firstXid;
    }

    @Override
    boolean accept(ByteBuf message) {
      confirm();
      return true;
    }

    void confirm() {
      future.complete(Map.copyOf(errors));
    }

    /**
     * Treats a refused barrier as a confirmation. Some switches do not support barriers, but
     * process messages in order, so the error comes after all messages of the batch.
     */
    @Override
    void refuse(SwitchError error) {
      confirm();
    }
  }

  /**
   * Messages of an external controller, whose answers are kept as bytes. They end with a barrier,
   * like a {@link Batch}.
   */
  static final class Exchange extends PendingRequest<List<SwitchChannel.Answer>> {
    final int firstXid;
    private final List<byte[]> requests;
    private final List<SwitchChannel.Answer> answers = new ArrayList<>();
    int bytes;

    Exchange(int firstXid, List<byte[]> requests) {
      super(MessageType.BARRIER_REPLY);
      this.firstXid = firstXid;
      this.requests = requests;
    }

    @Override
    boolean accept(ByteBuf barrierReply) {
      future.complete(answers);
      return true;
    }

    void add(ByteBuf answer) {
      ByteBuf copy = Unpooled.wrappedBuffer(ByteBufUtil.getBytes(answer));
      int xid =
          MessageType.xid(Unpooled.wrappedBuffer(requests.get(MessageType.xid(answer) - firstXid)));
      MessageType.setXid(copy, xid);
      answers.add(new SwitchChannel.Answer(MessageType.xid(answer) - firstXid, copy.array()));
      bytes += copy.readableBytes();
    }
  }

  /** Collects the parts of a multipart reply. */
  static final class Parts<T> extends PendingRequest<List<T>> {
    private final MultipartType<T> type;
    private final DatapathId dpid;
    private final MemoryLimit.Allocation memoryUse;
    private final List<T> items = new ArrayList<>();
    private int bytes;

    Parts(MultipartType<T> type, DatapathId dpid, MemoryLimit.Allocation memoryUse) {
      super(MessageType.MULTIPART_REPLY);
      this.type = type;
      this.dpid = dpid;
      this.memoryUse = memoryUse;
      var _ = future.whenComplete((all, error) -> memoryUse.setBytes(0));
    }

    @Override
    boolean accept(ByteBuf message) {
      bytes += message.readableBytes();
      checkState(bytes <= MAX_REPLY_BYTES, "a reply of more than %s MB", MAX_REPLY_BYTES >> 20);
      items.addAll(type.read(message, dpid));
      checkState(items.size() <= MAX_REPLY_ITEMS, "a reply of more than %s items", MAX_REPLY_ITEMS);
      if (MultipartType.hasMore(message)) {
        memoryUse.setBytes((long) MEMORY_PER_BYTE * bytes);
        return false;
      }
      future.complete(List.copyOf(items));
      return true;
    }
  }
}
