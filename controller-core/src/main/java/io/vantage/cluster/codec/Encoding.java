package io.vantage.cluster.codec;

import static com.google.common.base.Preconditions.checkArgument;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.google.common.base.MoreObjects;
import com.google.common.base.Throwables;
import com.google.common.primitives.Primitives;
import io.vantage.model.IpPrefix;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Writes and reads a record, or a record component of a given declared type. Integers have variable
 * length, so small ones take one byte. Every length is checked against the remaining input before
 * any memory is allocated.
 */
record Encoding(Writer writer, Reader reader) {
  /**
   * Writes a value. {@code depth} is the number of enclosing values that were written with a type
   * ID.
   */
  interface Writer {
    void write(Output out, Object value, int depth);
  }

  /** Reads a value. See {@link Writer} for the meaning of {@code depth}. */
  interface Reader {
    Object read(Input in, int depth);
  }

  private static final Map<Class<?>, Encoding> BASIC =
      Map.of(
          double.class,
          basic((out, value) -> out.writeDouble((Double) value), Input::readDouble),
          int.class,
          basic(
              (out, value) -> out.writeVarInt((Integer) value, false), in -> in.readVarInt(false)),
          long.class,
          basic((out, value) -> out.writeVarLong((Long) value, false), in -> in.readVarLong(false)),
          boolean.class,
          basic((out, value) -> out.writeBoolean((Boolean) value), Encoding::readFlag),
          String.class,
          basic(
              (out, value) -> writeBytes(out, ((String) value).getBytes(UTF_8)),
              Encoding::readString),
          byte[].class,
          basic((out, value) -> writeBytes(out, (byte[]) value), Encoding::readBytes),
          InetAddress.class,
          basic(
              (out, value) -> writeBytes(out, ((InetAddress) value).getAddress()),
              in -> IpPrefix.address(readBytes(in))),
          OptionalInt.class,
          basic(
              (out, value) -> {
                out.writeBoolean(((OptionalInt) value).isPresent());
                ((OptionalInt) value).ifPresent(number -> out.writeVarInt(number, false));
              },
              in -> readFlag(in) ? OptionalInt.of(in.readVarInt(false)) : OptionalInt.empty()));

  void write(Output out, Object value, int depth) {
    writer.write(out, value, depth);
  }

  Object read(Input in, int depth) {
    return reader.read(in, depth);
  }

  /**
   * Returns the encoding of a declared type, or throws if the type is not supported.
   *
   * @param nested returns the encoding for a record class, or for an interface with several
   *     implementations
   */
  static Encoding of(Type declared, Function<Class<?>, Encoding> nested) {
    if (declared instanceof ParameterizedType generic) {
      return ofGeneric(generic, nested);
    } else if (!(declared instanceof Class<?> type)) {
      return nested.apply(Object.class); // a type variable
    } else if (BASIC.containsKey(Primitives.unwrap(type))) {
      return BASIC.get(Primitives.unwrap(type));
    } else if (type.isEnum()) {
      return ofEnum(type.getEnumConstants());
    } else if (type.isRecord() || type.isInterface()) {
      return nested.apply(type);
    }
    throw new IllegalArgumentException("unsupported type " + declared.getTypeName());
  }

  private static Encoding ofGeneric(
      ParameterizedType generic, Function<Class<?>, Encoding> nested) {
    Class<?> raw = (Class<?>) generic.getRawType();
    if (raw.isRecord()) {
      return of(raw, nested);
    } else if (raw == Optional.class) {
      return ofOptional(of(generic.getActualTypeArguments()[0], nested));
    } else if (raw == List.class || raw == Set.class) {
      return ofCollection(of(generic.getActualTypeArguments()[0], nested), raw == Set.class);
    } else if (raw == Map.class) {
      Type[] parts = generic.getActualTypeArguments();
      return ofMap(of(parts[0], nested), of(parts[1], nested));
    }
    throw new IllegalArgumentException("unsupported type " + generic.getTypeName());
  }

  private static Encoding basic(BiConsumer<Output, Object> writer, Function<Input, ?> reader) {
    return new Encoding(
        (out, value, depth) -> writer.accept(out, value), (in, depth) -> reader.apply(in));
  }

  /**
   * Returns the encoding of a record, which writes its components in declared order. Reading calls
   * the canonical constructor, so the record's own checks also apply to decoded values. This uses
   * reflection, because method handles would generate hundreds of classes at every start.
   */
  static Encoding ofRecord(Class<?> type, Function<Class<?>, Encoding> nested) {
    checkArgument(type.isRecord(), "%s is not a record", type.getName());
    RecordComponent[] components = type.getRecordComponents();
    Encoding[] encodings = new Encoding[components.length];
    Field[] fields = new Field[components.length];
    Class<?>[] parameters = new Class<?>[components.length];
    Constructor<?> constructor;
    try {
      for (int i = 0; i < components.length; i++) {
        encodings[i] = of(components[i].getGenericType(), nested);
        fields[i] = type.getDeclaredField(components[i].getName());
        parameters[i] = components[i].getType();
      }
      AccessibleObject.setAccessible(fields, true);
      constructor = type.getDeclaredConstructor(parameters);
      constructor.setAccessible(true);
    } catch (ReflectiveOperationException e) {
      throw new IllegalArgumentException("cannot access the components of " + type.getName(), e);
    }
    return new Encoding(
        (out, value, depth) -> {
          for (int i = 0; i < encodings.length; i++) {
            Object content = get(fields[i], value);
            if (content == null) {
              throw new IllegalArgumentException(
                  type.getSimpleName() + "." + components[i].getName() + " is null");
            }
            encodings[i].write(out, content, depth);
          }
        },
        (in, depth) -> {
          Object[] contents = new Object[encodings.length];
          for (int i = 0; i < contents.length; i++) {
            contents[i] = encodings[i].reader.read(in, depth);
          }
          return create(constructor, contents);
        });
  }

  private static Object get(Field component, Object record) {
    try {
      return component.get(record);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  private static Object create(Constructor<?> constructor, Object[] contents) {
    try {
      return constructor.newInstance(contents);
    } catch (ReflectiveOperationException e) {
      Throwables.throwIfUnchecked(MoreObjects.firstNonNull(e.getCause(), e));
      throw new IllegalStateException(e);
    }
  }

  /**
   * Encodes an enum constant as its ordinal. New constants must go last, and need a new format
   * version.
   */
  private static Encoding ofEnum(Object[] constants) {
    return basic(
        (out, value) -> out.writeVarInt(((Enum<?>) value).ordinal(), true),
        in -> constants[in.readVarInt(true)]);
  }

  private static void writeBytes(Output out, byte[] bytes) {
    out.writeVarInt(bytes.length, true);
    out.writeBytes(bytes);
  }

  private static String readString(Input in) {
    int length = readLength(in);
    in.setPosition(in.position() + length);
    return length == 0 ? "" : new String(in.getBuffer(), in.position() - length, length, UTF_8);
  }

  private static byte[] readBytes(Input in) {
    return in.readBytes(readLength(in));
  }

  /**
   * Reads a length, and checks it against the remaining input. Each element takes at least one
   * byte.
   */
  private static int readLength(Input in) {
    int length = in.readVarInt(true);
    int remaining = in.limit() - in.position();
    if (length < 0 || length > remaining) {
      throw new KryoException(
          "length " + Integer.toUnsignedString(length) + " with " + remaining + " bytes left");
    }
    return length;
  }

  private static boolean readFlag(Input in) {
    int flag = in.readByte();
    if (flag != 0 && flag != 1) {
      throw new KryoException("invalid boolean: " + flag);
    }
    return flag == 1;
  }

  private static Encoding ofOptional(Encoding content) {
    return new Encoding(
        (out, value, depth) -> {
          Optional<?> optional = (Optional<?>) value;
          out.writeBoolean(optional.isPresent());
          optional.ifPresent(present -> content.write(out, present, depth));
        },
        (in, depth) -> readFlag(in) ? Optional.of(content.read(in, depth)) : Optional.empty());
  }

  /**
   * Encodes a list or a set. A set's elements are sorted, so that equal sets produce equal bytes.
   */
  private static Encoding ofCollection(Encoding element, boolean isSet) {
    return new Encoding(
        (out, value, depth) -> {
          Collection<?> values = (Collection<?>) value;
          out.writeVarInt(values.size(), true);
          if (isSet && values.size() > 1) {
            values.stream()
                .map(each -> encode(element, each, depth))
                .sorted(Arrays::compareUnsigned)
                .forEach(out::writeBytes);
          } else {
            values.forEach(each -> element.write(out, each, depth));
          }
        },
        (in, depth) -> {
          Object[] values = new Object[readLength(in)];
          for (int i = 0; i < values.length; i++) {
            values[i] = element.reader.read(in, depth);
          }
          return isSet ? Set.of(values) : List.of(values); // a set fails on duplicates
        });
  }

  /**
   * Encodes a map. Use maps only in messages, not in stored state, because the order of the entries
   * is not deterministic.
   */
  private static Encoding ofMap(Encoding keys, Encoding values) {
    return new Encoding(
        (out, value, depth) -> {
          out.writeVarInt(((Map<?, ?>) value).size(), true);
          ((Map<?, ?>) value)
              .forEach((key, each) -> {
                keys.write(out, key, depth);
                values.write(out, each, depth);
              });
        },
        (in, depth) -> {
          Map<Object, Object> map = new HashMap<>();
          for (int remaining = readLength(in); remaining > 0; remaining--) {
            map.put(keys.read(in, depth), values.read(in, depth));
          }
          return map;
        });
  }

  private static byte[] encode(Encoding encoding, Object value, int depth) {
    Output buffer = new Output(64, RecordCodec.MAX_BYTES);
    encoding.write(buffer, value, depth);
    return buffer.toBytes();
  }
}
