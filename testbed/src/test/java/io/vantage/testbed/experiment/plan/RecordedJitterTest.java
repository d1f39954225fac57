package io.vantage.testbed.experiment.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Streams;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class RecordedJitterTest {
  @Test
  void shouldTakeHalfOfWhatEachPingTookLongerThanTheFastest() {
    String output =
        """
        PING r2 (192.0.2.2) 56(84) bytes of data.
        64 bytes from 192.0.2.2: icmp_seq=1 ttl=57 time=99.5 ms
        From 192.0.2.1 icmp_seq=2 Destination Host Unreachable
        64 bytes from 192.0.2.2: icmp_seq=3 ttl=57 time=96.5 ms
        64 bytes from 192.0.2.2: icmp_seq=4 ttl=57 time=120 ms

        4 packets transmitted, 3 received, +1 errors, 25% packet loss, time 603ms
        """;

    assertThat(RecordedJitter.parse("f", output).extraMillis()).containsExactly(1.5, 0.0, 11.75);
  }

  @Test
  void shouldRefuseWhatIsNotTheOutputOfPing() {
    assertThatThrownBy(() -> RecordedJitter.parse("f", "12.3\n14.1\n"))
        .hasMessageContaining("jitter file 'f' must be the output of ping");
  }

  @Test
  void shouldReplayInOrderAndBeginAgainAtTheEnd() {
    RecordedJitter jitter = new RecordedJitter(List.of(0.0, 1.0, 2.0));

    assertThat(Streams.stream(jitter.replay(new SplittableRandom(1))).limit(6))
        .containsSequence(2.0, 0.0, 1.0);
  }
}
