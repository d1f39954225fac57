package io.vantage.cluster.raft.engine;

import static io.atomix.primitive.operation.PrimitiveOperation.operation;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.esotericsoftware.kryo.io.Output;
import com.google.common.collect.Lists;
import com.google.common.primitives.Bytes;
import com.sun.management.ThreadMXBean;
import io.atomix.protocols.raft.protocol.AppendRequest;
import io.atomix.protocols.raft.storage.log.entry.CommandEntry;
import io.atomix.protocols.raft.storage.log.entry.KeepAliveEntry;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class EngineMessagesTest {
  /** Two thousand million, in each of the ways in which Kryo writes a length. */
  private static final List<String> LENGTHS = List.of("80a8d6b907", "77359400", "c0d0acf30e");

  private final EngineMessages codec = new EngineMessages();
  private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private final byte[] append =
      codec.encode(
          new AppendRequest(
              1,
              "räplica",
              2,
              1,
              Lists.newArrayList(
                  new KeepAliveEntry(1, 2, new long[3], new long[3], new long[3]),
                  new CommandEntry(1, 2, 3, 4, operation(ReplicatedService.BATCH, new byte[9]))),
              2));

  @Test
  void shouldReadWhatTheEngineWrites() {
    assertThat(codec.encode(codec.decode(append))).isEqualTo(append);
  }

  @Test
  void shouldReadAnObjectThatOccursTwice() {
    var shared = operation(ReplicatedService.BATCH, new byte[9]);
    List<CommandEntry> entries =
        Lists.newArrayList(
            new CommandEntry(1, 2, 3, 4, shared), new CommandEntry(1, 2, 3, 5, shared));
    byte[] message = codec.encode(entries);

    assertThat(codec.encode(codec.decode(message))).isEqualTo(message);
  }

  @Test
  void shouldRefuseACycle() {
    List<Object> list = new ArrayList<>();
    list.add(Lists.newArrayList(1, list));

    assertThatThrownBy(() -> codec.decode(codec.encode(list))).hasMessageContaining("itself");
  }

  @Test
  void shouldRefuseReferencesThatDoubleAtEachStep() {
    List<Object> steps = Lists.newArrayList("first");
    for (int i = 0; i < 64; i++) {
      steps.add(Lists.newArrayList(steps.get(i), steps.get(i)));
    }

    assertThatThrownBy(() -> codec.decode(codec.encode(steps))).hasMessageContaining("reference");
  }

  @Test
  void shouldRefuseAFieldOfTheWrongType() {
    byte[] list = codec.encode(new ArrayList<>());
    byte[] message = codec.encode(new AppendRequest(1, "r", 2, 1, new ArrayList<>(), 2));
    int at = Bytes.indexOf(message, list);
    System.arraycopy(codec.encode(new HashSet<>()), 0, message, at, list.length);

    assertThatThrownBy(() -> codec.decode(message)).hasMessageContaining("HashSet");
  }

  @Test
  void shouldNotAllocateALengthThatIsDeclaredAnywhereInAMessage() {
    for (int at = 0; at < append.length; at++) {
      declareAfter(Arrays.copyOf(append, at));
    }
  }

  @Test
  void shouldNotAllocateALengthThatIsDeclaredForAnyType() {
    for (int id = 0; id < 700; id++) {
      Output head = new Output(8);
      head.writeVarInt(id, true);
      declareAfter(head.toBytes());
      head.writeByte(1); // no reference to an earlier object
      declareAfter(head.toBytes());
    }
  }

  private void declareAfter(byte[] head) {
    for (String length : LENGTHS) {
      byte[] message = Bytes.concat(head, HexFormat.of().parseHex(length), new byte[8]);
      long before = threads.getCurrentThreadAllocatedBytes();
      Throwable failure = catchThrowable(() -> codec.decode(message));
      assertThat(failure instanceof OutOfMemoryError).as(Arrays.toString(message)).isFalse();
      assertThat(threads.getCurrentThreadAllocatedBytes() - before)
          .as(Arrays.toString(message))
          .isLessThan(50 << 20); // the first call loads classes
    }
  }
}
