package io.vantage.seer.elector;

import static io.vantage.seer.elector.SeerCluster.P1;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.cluster.Leadership;
import io.vantage.network.NetworkCommand;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ManualTransfersTest {
  private static final double PIN_DURATION = ManualTransfers.PIN_DURATION.toMillis();

  private final ManualTransfers transfers = new ManualTransfers();

  @Test
  void shouldKeepALeaderForAWhileWhateverTheClockOfTheSender() {
    learn(7, Instant.EPOCH, 1_000);
    learn(7, Instant.EPOCH, 2_000);

    assertThat(transfers.keeps(term(7), 999 + PIN_DURATION)).isTrue();
    assertThat(transfers.keeps(term(7), 1_000 + PIN_DURATION)).isFalse();
    assertThat(transfers.keeps(term(8), 2_000)).isFalse();
    assertThat(transfers.keeps(term(70), 2_000)).isFalse();
  }

  @Test
  void shouldBeginAgainWithTheNextTransferToTheSameLeader() {
    learn(7, Instant.EPOCH, 0);
    learn(7, Instant.EPOCH.minusSeconds(60), PIN_DURATION);

    assertThat(transfers.keeps(term(7), PIN_DURATION)).isTrue();
  }

  @Test
  void shouldKnowTheAgeOfATransferBeforeItsOwnStart() {
    ManualTransfers restarted = new ManualTransfers();
    Instant now = Instant.EPOCH.plus(ManualTransfers.PIN_DURATION);
    restarted.learn(configuration(7, Instant.EPOCH), true, 1_000, now);
    assertThat(restarted.keeps(term(7), 1_000)).isFalse();

    restarted.learn(configuration(8, Instant.EPOCH), true, 2_000, now);
    assertThat(restarted.keeps(term(8), 2_000)).isTrue();
  }

  @BeforeEach
  void start() {
    transfers.learn(Map.of(), true, 0, Instant.EPOCH);
  }

  private void learn(long term, Instant sent, double nowMillis) {
    transfers.learn(configuration(term, sent), true, nowMillis, Instant.EPOCH);
  }

  private static Map<String, String> configuration(long term, Instant sent) {
    var command = (NetworkCommand.SetConfiguration) ManualTransfers.command(P1, term, sent);
    return Map.of(command.key(), command.value());
  }

  private static Leadership term(long term) {
    return new Leadership(P1, term, Optional.of(SeerCluster.id(1)));
  }
}
