package io.vantage.cluster.raft.engine;

import static com.google.common.base.Preconditions.checkArgument;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Registration;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.pool.KryoPool;
import com.esotericsoftware.kryo.serializers.CollectionSerializer;
import com.esotericsoftware.kryo.serializers.FieldSerializer;
import com.esotericsoftware.kryo.serializers.MapSerializer;
import com.esotericsoftware.kryo.util.IntArray;
import com.esotericsoftware.kryo.util.MapReferenceResolver;
import io.atomix.primitive.service.ServiceConfig;
import io.atomix.protocols.raft.partition.impl.RaftNamespaces;
import io.atomix.protocols.raft.protocol.AppendRequest;
import io.atomix.protocols.raft.protocol.AppendResponse;
import io.atomix.protocols.raft.protocol.CloseSessionRequest;
import io.atomix.protocols.raft.protocol.ConfigureRequest;
import io.atomix.protocols.raft.protocol.InstallRequest;
import io.atomix.protocols.raft.protocol.KeepAliveRequest;
import io.atomix.protocols.raft.protocol.OpenSessionRequest;
import io.atomix.protocols.raft.protocol.PollRequest;
import io.atomix.protocols.raft.protocol.PollResponse;
import io.atomix.protocols.raft.protocol.QueryRequest;
import io.atomix.protocols.raft.protocol.VoteRequest;
import io.atomix.protocols.raft.protocol.VoteResponse;
import io.atomix.utils.serializer.Serializer;
import io.atomix.utils.serializer.serializers.ImmutableListSerializer;
import java.util.Arrays;
import java.util.function.LongSupplier;

/**
 * Encodes the engine's messages, and decodes them without trusting the sender. The decoder never
 * allocates more than the input can hold. It rejects cyclic objects, implausible terms, and kinds
 * of requests that no replica sends. Thread-safe.
 */
final class EngineMessages implements Serializer {
  /**
   * The maximum amount by which a message's term may exceed this replica's term. Terms never
   * decrease, so a forged term near the largest number would prevent all later elections. A
   * starting replica can still learn any term, through {@link NonVotingRejoin}.
   */
  static final long MAX_TERM_JUMP = 1 << 20;

  private static final int MAX_DEPTH = 16;
  private static final int TYPE_IDS = 1000;
  private static final KryoPool DECODERS = new KryoPool.Builder(EngineMessages::decoder).build();

  /** Returns this replica's term. */
  volatile LongSupplier term = () -> 0;

  @Override
  public <T> byte[] encode(T message) {
    return RaftNamespaces.RAFT_PROTOCOL.serialize(message);
  }

  @Override
  @SuppressWarnings("unchecked") // the engine knows what it expects
  public <T> T decode(byte[] bytes) {
    Object message = DECODERS.run(kryo -> kryo.readClassAndObject(new BoundedInput(bytes)));
    long messageTerm = termOf(message);
    long localTerm = term.getAsLong();
    checkArgument(
        messageTerm >= 0 && messageTerm - localTerm <= MAX_TERM_JUMP,
        "implausible term %s, the local term is %s",
        messageTerm,
        localTerm);
    checkArgument(
        isSentByReplicas(message), "no replica sends this %s", message.getClass().getSimpleName());
    return (T) message;
  }

  private static long termOf(Object message) {
    if (message instanceof AppendRequest append) {
      return append.term();
    } else if (message instanceof AppendResponse response) {
      return response.term();
    } else if (message instanceof VoteRequest vote) {
      return vote.term();
    } else if (message instanceof VoteResponse response) {
      return response.term();
    } else if (message instanceof PollRequest poll) {
      return poll.term();
    } else if (message instanceof PollResponse response) {
      return response.term();
    } else if (message instanceof InstallRequest install) {
      return install.term();
    }
    return message instanceof ConfigureRequest configure ? configure.term() : 0;
  }

  /**
   * Returns whether replicas ever send such a message. Other requests would enter the log, and
   * could delete the service or create a second one.
   */
  private static boolean isSentByReplicas(Object message) {
    if (message instanceof OpenSessionRequest open) {
      return ServiceType.NAME.equals(open.serviceName())
          && ServiceType.NAME.equals(open.serviceType())
          && Arrays.equals(
              open.serviceConfig(), ServiceType.SERIALIZER.encode(new ServiceConfig()));
    } else if (message instanceof KeepAliveRequest alive) {
      return alive.sessionIds().length == alive.commandSequenceNumbers().length
          && alive.sessionIds().length == alive.eventIndexes().length;
    }
    return !(message instanceof CloseSessionRequest || message instanceof QueryRequest);
  }

  private static Kryo decoder() {
    Kryo kryo = RaftNamespaces.RAFT_PROTOCOL.create();
    kryo.setMaxDepth(MAX_DEPTH);
    kryo.setReferenceResolver(new SmallReferences(kryo));
    for (int id = 0; id < TYPE_IDS; id++) {
      Registration type = kryo.getRegistration(id);
      if (type != null && type.getSerializer() instanceof FieldSerializer<?> fields) {
        fields.setUseAsm(true); // instead of Unsafe, which stores any object in any field
      }
      if (type != null
          && !(type.getSerializer() instanceof LengthCheckingSerializer)
          && hasLength(type)) {
        type.setSerializer(new LengthCheckingSerializer(type));
      }
    }
    return kryo;
  }

  private static boolean hasLength(Registration type) {
    return type.getType().isArray()
        || type.getSerializer() instanceof CollectionSerializer
        || type.getSerializer() instanceof MapSerializer
        || LengthCheckingSerializer.hasFixedLength(type);
  }

  /** Checks the declared length of an array or a collection before it is read. */
  private static final class LengthCheckingSerializer
      extends com.esotericsoftware.kryo.Serializer<Object> {
    private final com.esotericsoftware.kryo.Serializer<Object> delegate;
    private final boolean fixed;

    @SuppressWarnings("unchecked")
    LengthCheckingSerializer(Registration type) {
      delegate = type.getSerializer();
      fixed = hasFixedLength(type);
      setAcceptsNull(delegate.getAcceptsNull());
    }

    /**
     * Returns whether the type uses one of the engine's own serializers, which write a four-byte
     * length.
     */
    static boolean hasFixedLength(Registration type) {
      return type.getSerializer().getClass().getPackage()
          == ImmutableListSerializer.class.getPackage();
    }

    @Override
    public Object read(Kryo kryo, Input in, Class<Object> type) {
      int start = in.position();
      checkLength(in, (fixed ? in.readInt() : in.readVarInt(true)) & 0xffff_ffffL);
      in.setPosition(start);
      return delegate.read(kryo, in, type);
    }

    @Override
    public void write(Kryo kryo, Output out, Object value) {
      throw new UnsupportedOperationException();
    }
  }

  /**
   * Allows references only to earlier objects that are complete and small. Hashing or printing a
   * cycle would never end, and nested references can double the work at each level.
   */
  private static final class SmallReferences extends MapReferenceResolver {
    private static final int MAX_OBJECTS = 256;

    /** The ID of the object that is being read at each depth. */
    private final int[] open = new int[MAX_DEPTH + 1];

    /** For each ID, the number of objects that the object contains or refers to. */
    private final IntArray sizes = new IntArray();

    SmallReferences(Kryo kryo) {
      setKryo(kryo);
    }

    @Override
    @SuppressWarnings("rawtypes")
    public int nextReadId(Class type) {
      int id = super.nextReadId(type);
      open[kryo.getDepth()] = id;
      sizes.add(1);
      addToOuter(id);
      return id;
    }

    @Override
    @SuppressWarnings("rawtypes")
    public Object getReadObject(Class type, int id) {
      checkArgument(sizes.get(id) <= MAX_OBJECTS, "a reference to %s objects", sizes.get(id));
      addToOuter(id);
      return super.getReadObject(type, id);
    }

    private void addToOuter(int id) {
      for (int depth = 1; depth < kryo.getDepth(); depth++) {
        checkArgument(open[depth] != id, "an object contains itself");
        sizes.set(open[depth], sizes.get(open[depth]) + sizes.get(id));
      }
    }

    @Override
    public void reset() {
      super.reset();
      sizes.clear();
    }
  }

  /** Checks the lengths of strings, which Kryo reads without a serializer. */
  private static final class BoundedInput extends Input {
    BoundedInput(byte[] bytes) {
      super(bytes);
    }

    /**
     * Reads a string. Its first byte has one flag for "has a length", one for "the length
     * continues", and six bits of the length.
     */
    @Override
    public String readString() {
      int start = position();
      int first = readByte();
      if ((first & 0xc0) == 0xc0) {
        checkLength(this, (readVarInt(true) & 0xffff_ffffL) << 6);
      }
      setPosition(start);
      return super.readString();
    }
  }

  /**
   * Checks that the input can hold this length. Some lengths are stored plus one, so that zero can
   * mean null.
   */
  private static void checkLength(Input in, long length) {
    int remaining = in.limit() - in.position();
    checkArgument(
        length - 1 <= remaining,
        "a length of %s is declared, but only %s bytes follow",
        length,
        remaining);
  }
}
