package io.vantage.apps.reactive;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.MacAddress;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.Frames;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LoadSheddingTest {
  private static final MacAddress MAC = new MacAddress(1);
  private static final DatapathId SWITCH = new DatapathId(1);
  private static final Duration DELAY = Duration.ofMillis(175);

  private final AtomicLong nanos = new AtomicLong();
  private final LoadShedding shedding = new LoadShedding(nanos::get, () -> Instant.EPOCH);

  private int pairs;

  private static HostPair pair(int number) {
    return new HostPair(MAC, new MacAddress(number), 0);
  }

  private static EthernetFrame reply(int from, int to) {
    return EthernetFrame.parse(
            Frames.arpReply(
                MAC, InetAddresses.fromInteger(from), MAC, InetAddresses.fromInteger(to), 0))
        .orElseThrow();
  }

  @Test
  void shouldDropBothDirectionsOfAboutHalfThePairsButNothingOnItsWay() {
    int dropped = 0;
    for (int other = 2; other < 1002; other++) {
      boolean drops = shedding.drops(SWITCH, reply(1, other), true, DELAY);
      assertThat(shedding.drops(SWITCH, reply(other, 1), true, DELAY)).isEqualTo(drops);
      assertThat(shedding.drops(SWITCH, reply(1, other), false, DELAY)).isFalse();
      dropped += drops ? 1 : 0;
    }
    assertThat(dropped).isBetween(450, 550);
  }

  @Test
  void shouldLimitRulesOnlyDuringAnOverload() {
    assertThat(admittedWithinASecond(1000)).isEqualTo(1000);
    shedding.drops(SWITCH, reply(1, 2), true, DELAY);
    assertThat(admittedWithinASecond(1000)).isEqualTo(10);
    assertThat(admittedWithinASecond(1000)).isEqualTo(1000);
  }

  @Test
  void shouldNotLetOnePortTakeAllRules() {
    shedding.drops(SWITCH, reply(1, 2), true, DELAY);

    assertThat(admittedWithinASecond(1)).isEqualTo(1);
  }

  @Test
  void shouldAdmitEveryPairThatKeepsSending() {
    shedding.drops(SWITCH, reply(1, 2), true, DELAY);
    ConnectPoint port = new ConnectPoint(SWITCH, 1);

    List<Long> admittedByRound =
        Stream.generate(() ->
                IntStream.range(0, 500).filter(i -> shedding.admitsRules(pair(i), port)).count())
            .limit(4)
            .toList();

    assertThat(admittedByRound).containsExactly(1L, 0L, 0L, 500L);
  }

  private int admittedWithinASecond(int ports) {
    int admitted = 0;
    for (int millis = 0; millis < 1000; millis++) {
      admitted +=
          shedding.admitsRules(pair(++pairs), new ConnectPoint(SWITCH, 1 + millis % ports)) ? 1 : 0;
      nanos.addAndGet(1_000_000);
    }
    return admitted;
  }
}
