package io.vantage.server.remote;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import io.vantage.model.DatapathId;
import io.vantage.model.packet.PacketIn;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a remote app is sent after it has missed the deadlines of packets 1 to 3. */
class SubscriberTest {
  private static final PacketIn PACKET =
      new PacketIn(new DatapathId(1), 1, PacketIn.NO_BUFFER, PacketIn.NO_MATCH, 0, 0, new byte[60]);
  private static final Verdict DROP = new Verdict(Verdict.Outcome.CLAIMED, List.of());
  private static final long DEADLINE_NANOS = Duration.ofHours(1).toNanos();

  private final List<Long> sent = new ArrayList<>();
  private final Subscriber subscriber =
      new Subscriber(
          /* remoteApps= */ null,
          /* lease= */ null,
          Reflection.newProxy(
              Subscriber.Outlet.class, (outlet, method, args) -> sent.add((Long) args[0])));

  private void offer(int packets) {
    for (int i = 0; i < packets; i++) {
      var _ = subscriber.offer(PACKET, DEADLINE_NANOS);
    }
  }

  @BeforeEach
  void missThreeDeadlines() {
    offer(3);
    subscriber.expire(System.nanoTime() + DEADLINE_NANOS);
    sent.clear();
  }

  /** Otherwise, an overloaded app would never catch up, and all its answers would be late. */
  @Test
  void shouldSendOnePacketAtATimeWhileTheAppWorksOnLateOnes() {
    subscriber.answer(1, DROP);
    offer(5);
    subscriber.answer(2, DROP);
    offer(5);

    assertThat(sent).containsExactly(4L);
  }

  @Test
  void shouldSendAllPacketsOnceTheAppHasAnsweredInTime() {
    offer(1);
    subscriber.answer(4, DROP);
    offer(2);

    assertThat(sent).containsExactly(4L, 5L, 6L);
  }

  @Test
  void shouldSendAllPacketsOnceTheAppHasAnsweredTheLastLateOne() {
    subscriber.answer(3, DROP);
    offer(2);

    assertThat(sent).containsExactly(4L, 5L);
  }
}
