package io.vantage.cluster.codec;

import static com.google.common.base.Preconditions.checkArgument;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.lang.reflect.ParameterizedType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Converts records to bytes and back, for data that is replicated, stored or sent to other
 * replicas. Each message starts with the format version (one byte) and a type ID. Stored types have
 * explicit IDs, so that renaming or adding a type does not affect stored data.
 *
 * <p>The encoding follows the order of a record's components. Adding, removing or reordering
 * components or enum constants therefore requires a new format version. Decoding rejects malformed
 * input, and never allocates more than the input can hold. The codec is thread-safe and never
 * blocks.
 */
public final class RecordCodec {
  /** The maximum size of a message, in bytes. */
  public static final int MAX_BYTES = 1 << 20;

  private static final int FIRST_FREE_ID = 10;

  /** Every codec knows integers, which are the keys of groups and meters. */
  private static final Type INTEGER = new Type(0, Integer.class);

  /** The format stores each type ID plus this offset. */
  private static final int ID_OFFSET = 2;

  /** The maximum nesting depth. It keeps malformed input from causing a stack overflow. */
  private static final int MAX_DEPTH = 24;

  private final int version;
  private final List<Type> types;
  private final Map<Class<?>, Type> byClass = new HashMap<>();
  private final Map<Integer, Encoding> byId = new HashMap<>();
  private final Map<Class<?>, Encoding> records = new HashMap<>();
  private Optional<RecordCodec> previous = Optional.empty();

  /**
   * Creates a codec for stored data.
   *
   * @param version format version, 1..255
   * @param types every record that may appear, at top level or behind an interface, with unique IDs
   *     from 10
   */
  public RecordCodec(int version, List<Type> types) {
    this(version, types, Map.of());
  }

  /**
   * Creates a codec that also reads the previous version.
   *
   * @param added the value for components of its type, which the previous version did not have
   */
  public RecordCodec(int version, List<Type> types, Record added) {
    this(version, types);
    previous =
        Optional.of(
            new RecordCodec(
                version - 1,
                types,
                Map.of(
                    added.getClass(),
                    new Encoding((out, value, depth) -> {}, (in, depth) -> added))));
  }

  private RecordCodec(int version, List<Type> types, Map<Class<?>, Encoding> special) {
    records.putAll(special);
    checkArgument(version >= 1 && version <= 0xff, "format version %s not in 1..255", version);
    this.version = version;
    this.types = List.copyOf(types);
    byClass.put(Integer.class, INTEGER);
    byId.put(INTEGER.id, Encoding.of(int.class, this::nested));
    for (Type type : types) {
      boolean isFree = type.id >= FIRST_FREE_ID && !byId.containsKey(type.id);
      checkArgument(isFree, "type id %s of %s is taken", type.id, name(type.type));
      byClass.put(type.type, type);
      byId.put(type.id, Encoding.of(type.type, this::nested));
    }
  }

  /**
   * Returns a codec for a message between running replicas. It is never stored, so its type IDs are
   * simply counted.
   */
  static RecordCodec forMessage(Class<?> message) {
    Set<Class<?>> contained = new LinkedHashSet<>();
    collectClasses(message, contained);
    List<Type> types = new ArrayList<>();
    contained.stream()
        .filter(each -> each.isRecord() || (each == message && !each.isInterface()))
        .forEach(each -> types.add(new Type(FIRST_FREE_ID + types.size(), each)));
    return new RecordCodec(1, types);
  }

  /** Adds a type, and all that a value of it can contain. */
  private static void collectClasses(java.lang.reflect.Type declared, Set<Class<?>> found) {
    if (declared instanceof ParameterizedType generic) {
      collectClasses(generic.getRawType(), found);
      Stream.of(generic.getActualTypeArguments()).forEach(each -> collectClasses(each, found));
    } else if (declared instanceof Class<?> type && found.add(type)) {
      if (type.isRecord()) {
        Stream.of(type.getRecordComponents())
            .forEach(each -> collectClasses(each.getGenericType(), found));
      } else if (type.isSealed()) {
        Stream.of(type.getPermittedSubclasses())
            .sorted(Comparator.comparing(RecordCodec::name)) // compilers differ in their order
            .forEach(each -> collectClasses(each, found));
      }
    }
  }

  /** A record class and its type ID. */
  public record Type(int id, Class<?> type) {}

  /** Returns {@code AddFlows} rather than {@code io.vantage.network.NetworkCommand$AddFlows}. */
  private static String name(Class<?> type) {
    return type.getSimpleName();
  }

  /**
   * Encodes a value of a registered type.
   *
   * @throws IllegalArgumentException if the value's type is not registered, a component is null, or
   *     the result would exceed {@link #MAX_BYTES}
   */
  public byte[] encode(Object value) {
    Output output = new Output(512, MAX_BYTES);
    output.writeByte(version);
    try {
      write(output, value, 0);
    } catch (KryoException e) {
      throw new IllegalArgumentException(
          "cannot encode " + name(value.getClass()) + ": " + e.getMessage(), e);
    }
    return output.toBytes();
  }

  /**
   * Decodes the result of {@link #encode}.
   *
   * @throws IncompatibleUpdateException if the bytes have another format version or an unknown type
   *     ID, are truncated or too long, or are not a {@code kind}
   */
  public <T> T decode(byte[] bytes, Class<T> kind) {
    if (bytes.length > 0 && (bytes[0] & 0xff) != version) {
      if (previous.isPresent() && previous.get().version == (bytes[0] & 0xff)) {
        return previous.get().decode(bytes, kind);
      }
      throw new IncompatibleUpdateException(
          ("format version %d of a message of %d bytes is not supported, only version %d."
                  + " Use the release that wrote the data, or an empty data directory")
              .formatted(bytes[0] & 0xff, bytes.length, version));
    }
    try {
      checkArgument(bytes.length <= MAX_BYTES, "at most %s are allowed", MAX_BYTES);
      Input input = new Input(bytes, 0, bytes.length);
      input.readByte();
      T value = kind.cast(read(input, 0));
      if (input.position() != input.limit()) {
        throw new KryoException((input.limit() - input.position()) + " bytes too many");
      }
      return value;
    } catch (IncompatibleUpdateException e) {
      throw e;
    } catch (RuntimeException e) {
      throw new IncompatibleUpdateException(
          "a message of %d bytes is not a valid %s of format version %d: %s"
              .formatted(bytes.length, name(kind), version, e.getMessage()),
          e);
    }
  }

  /**
   * Returns the encoding of a record. For any other type, the encoding writes a type ID before the
   * value.
   */
  private Encoding nested(Class<?> type) {
    return type.isRecord()
        ? ofRecord(type)
        : new Encoding(this::write, (input, depth) -> type.cast(read(input, depth)));
  }

  private Encoding ofRecord(Class<?> type) {
    if (!records.containsKey(type)) {
      records.put(type, Encoding.ofRecord(type, this::nested));
    }
    return records.get(type);
  }

  private void write(Output output, Object value, int depth) {
    Type type = value == null ? null : byClass.get(value.getClass());
    if (type == null) {
      throw new IllegalArgumentException(
          (value == null ? "null" : name(value.getClass())) + " has no type id here");
    }
    output.writeVarInt(type.id + ID_OFFSET, true);
    byId.get(type.id).write(output, value, deeper(depth));
  }

  private Object read(Input input, int depth) {
    int id = input.readVarInt(true) - ID_OFFSET;
    Encoding encoding = byId.get(id);
    if (encoding == null) {
      String known =
          types.stream()
              .map(type -> type.id + " " + name(type.type))
              .collect(Collectors.joining(", "));
      throw new IncompatibleUpdateException(
          "type id %d is not known here. Known types: %s".formatted(id, known));
    }
    return encoding.read(input, deeper(depth));
  }

  private static int deeper(int depth) {
    if (depth == MAX_DEPTH) {
      throw new KryoException("a depth of more than " + MAX_DEPTH + " records");
    }
    return depth + 1;
  }
}
