package io.vantage.openflow.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ProbeTimerTest {
  private static final long LATENCY = 5_000;

  /**
   * One end of a link, with the error of its master's clock and the delay from the switch to it.
   */
  private record End(ProbeTimer timer, long clockOffset, long controlDelay) {
    long stamp(long trueMicros) {
      return trueMicros + controlDelay + clockOffset;
    }
  }

  private final End near = new End(new ProbeTimer(), 0, 100);
  private final End far = new End(new ProbeTimer(), -7_000_000, 40_000);
  private long nowMicros;
  private long copyDelayMicros;

  private Probe depart(End from) {
    nowMicros += 1_000_000;
    Probe probe =
        new Probe(
            new ConnectPoint(new DatapathId(1), 1),
            Probe.Kind.DIRECT,
            nowMicros / 1_000,
            Optional.of(from.timer.timing()));
    nowMicros += 200_000; // The packet-out waits in the replica and in the switch.
    from.timer.departed(probe, from.stamp(nowMicros + copyDelayMicros));
    return probe;
  }

  private OptionalLong send(End from, End to) {
    Probe probe = depart(from);
    return to.timer.arrived(probe, probe.timing().orElseThrow(), to.stamp(nowMicros + LATENCY));
  }

  @BeforeEach
  void exchangeTheFirstProbes() {
    assertThat(send(near, far)).isEmpty();
    assertThat(send(far, near)).isEmpty();
    assertThat(send(near, far)).isEmpty();
  }

  @Test
  void shouldMeasureNeitherWaitingNorClocksNorControlChannels() {
    assertThat(send(far, near)).hasValue(LATENCY);
    assertThat(send(near, far)).hasValue(LATENCY);
  }

  @Test
  void shouldTakeNoSampleAcrossALostProbe() {
    var _ = depart(far);

    assertThat(send(far, near)).isEmpty();
    assertThat(send(far, near)).hasValue(LATENCY);
  }

  @Test
  void shouldTakeNoSampleFromALateCopy() {
    copyDelayMicros = 4_000;
    assertThat(send(far, near)).hasValue(LATENCY);
    copyDelayMicros = 0;

    assertThat(send(far, near)).isEmpty();
  }
}
