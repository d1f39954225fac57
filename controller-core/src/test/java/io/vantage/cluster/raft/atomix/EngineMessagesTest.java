package io.vantage.cluster.raft.atomix;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.common.collect.Lists;
import com.google.common.primitives.Bytes;
import com.sun.management.ThreadMXBean;
import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.partition.impl.RaftNamespaces;
import io.atomix.protocols.raft.protocol.AppendRequest;
import io.atomix.protocols.raft.protocol.AppendResponse;
import io.atomix.protocols.raft.protocol.CloseSessionRequest;
import io.atomix.protocols.raft.protocol.ConfigureResponse;
import io.atomix.protocols.raft.protocol.InstallRequest;
import io.atomix.protocols.raft.protocol.InstallResponse;
import io.atomix.protocols.raft.protocol.PollRequest;
import io.atomix.protocols.raft.protocol.PollResponse;
import io.atomix.protocols.raft.protocol.RaftResponse;
import io.atomix.protocols.raft.protocol.VoteRequest;
import io.atomix.protocols.raft.protocol.VoteResponse;
import io.atomix.protocols.raft.storage.log.entry.InitializeEntry;
import io.vantage.cluster.raft.atomix.storage.LogEntries;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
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
                  new InitializeEntry(1, 2), new LogEntries.BatchEntry(1, 2, new byte[9])),
              2));

  @Test
  void shouldReadWhatItWrites() {
    RaftResponse.Status ok = RaftResponse.Status.OK;
    for (Object message :
        List.of(
            new AppendRequest(
                1,
                "r1",
                2,
                3,
                List.of(new InitializeEntry(4, 5), new LogEntries.BatchEntry(6, 7, new byte[] {8})),
                9),
            new VoteRequest(1, "r1", 2, 3),
            new PollRequest(1, "r1", 2, 3),
            new InstallRequest(1, MemberId.from("r1"), 2, 3, 4, 5, new byte[] {6}, true),
            new AppendResponse(ok, null, 1, true, 2),
            new VoteResponse(ok, null, 1, false),
            new PollResponse(ok, null, 1, true),
            new InstallResponse(ok, null),
            new ConfigureResponse(ok, null))) {
      assertThat(codec.<Object>decode(codec.encode(message)))
          .hasSameClassAs(message)
          .usingRecursiveComparison()
          .isEqualTo(message);
    }
  }

  @Test
  void shouldRefuseTheOtherRequestsOfTheEngine() {
    byte[] request = RaftNamespaces.RAFT_PROTOCOL.serialize(new CloseSessionRequest(2, true));

    assertThatThrownBy(() -> codec.decode(request)).hasMessageContaining("no replica sends");
  }

  @Test
  void shouldNotAllocateALengthThatIsDeclaredAnywhereInAMessage() {
    for (int at = 0; at < append.length; at++) {
      declareAfter(Arrays.copyOf(append, at));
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
