package io.vantage.cluster.codec;

import com.google.common.base.Suppliers;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;

/** Converts one type of message between replicas to bytes and back. Thread-safe. */
public record WireFormat<T>(
    Class<T> type, Function<T, byte[]> encoder, Function<byte[], T> decoder) {
  /**
   * Returns the format of {@link RecordCodec}.
   *
   * @param type a record, a sealed interface of records, an enum, a boxed number or boolean, a
   *     string or a byte array
   */
  public static <T> WireFormat<T> binary(Class<T> type) {
    // Most messages are rare, so creating all codecs at once would only slow down the start.
    Supplier<RecordCodec> codec = Suppliers.memoize(() -> RecordCodec.forMessage(type));
    return new WireFormat<>(
        type, message -> codec.get().encode(message), bytes -> codec.get().decode(bytes, type));
  }

  /**
   * Returns this format for a message that is repeated more often than it changes. It remembers the
   * last message and its bytes, so neither may be modified afterwards.
   */
  public WireFormat<T> caching() {
    record Known<T>(T message, byte[] bytes) {}
    AtomicReference<Known<T>> last = new AtomicReference<>();
    return new WireFormat<>(
        type,
        message ->
            last.updateAndGet(known ->
                    known != null && known.message.equals(message)
                        ? known
                        : new Known<>(message, encode(message)))
                .bytes,
        bytes ->
            last.updateAndGet(known ->
                    known != null && Arrays.equals(known.bytes, bytes)
                        ? known
                        : new Known<>(decode(bytes), bytes))
                .message);
  }

  public byte[] encode(T message) {
    return encoder.apply(message);
  }

  /** Decodes a message, or throws an unchecked exception if it is malformed. */
  public T decode(byte[] bytes) {
    return decoder.apply(bytes);
  }
}
