package io.vantage.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.vantage.cluster.raft.Heartbeat.Echo;
import io.vantage.cluster.raft.Heartbeat.Stamp;
import io.vantage.simulator.junit.InVirtualTime;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@InVirtualTime
class EchoesTest {
  private static final Duration INTERVAL = Duration.ofMillis(100);

  private final Echoes local = new Echoes(1, INTERVAL);
  private final Echoes remote = new Echoes(2, INTERVAL);

  private static void pause(int millis) {
    Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(millis));
  }

  private List<Long> measuredMillis() {
    return local.take().measured().stream().map(trip -> Math.round(trip.nanos() / 1e6)).toList();
  }

  @Test
  void shouldCountOnlyTheTimeForWhichTheOtherReplicaWasLate() {
    remote.hold(local.nextStamp());
    pause(60);
    long due = System.nanoTime();
    pause(25);

    local.onEcho(remote.nextEcho(due).orElseThrow());

    assertThat(measuredMillis()).containsExactly(25L);
  }

  @Test
  void shouldSeeThatHeartbeatsWereLateWhichAPausedReplicaHasReadTogether() {
    Stamp last = null;
    for (int i = 0; i < 3; i++) {
      last = local.nextStamp();
      pause(100);
    }
    assertThat(local.take().waitingNanos())
        .map(nanos -> Math.round(nanos / 1e6))
        .containsExactly(200L, 100L, 0L);

    local.onEcho(new Echo(last, 0, 0));

    assertThat(measuredMillis()).containsExactly(300L, 200L, 100L);
    assertThat(local.take().waitingNanos()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldCallASkippedHeartbeatLateOnlyIfItWas(boolean isRetransmitted) {
    Stamp first = local.nextStamp();
    pause(isRetransmitted ? 99 : 0);
    remote.hold(first);
    pause(isRetransmitted ? 0 : 99);
    remote.hold(local.nextStamp());
    pause(1);

    local.onEcho(remote.nextEcho(System.nanoTime()).orElseThrow());

    assertThat(measuredMillis()).isEqualTo(isRetransmitted ? List.of(99L, 0L) : List.of(0L));
  }

  @Test
  void shouldIgnoreAnEchoThatIsRepeatedOrMeantForAnEarlierProcess() {
    Stamp stamp = local.nextStamp();

    assertThat(local.onEcho(new Echo(new Stamp(0, stamp.nanos()), 0, 0))).isEmpty();
    assertThat(local.onEcho(new Echo(stamp, 0, 0))).isPresent();
    assertThat(local.onEcho(new Echo(stamp, 0, 0))).isEmpty();
  }
}
