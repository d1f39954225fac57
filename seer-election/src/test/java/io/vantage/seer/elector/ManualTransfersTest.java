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
    readConfiguration(7, Instant.EPOCH, 1_000);
    readConfiguration(7, Instant.EPOCH, 2_000);

    assertThat(transfers.isPinned(term(7), 999 + PIN_DURATION)).isTrue();
    assertThat(transfers.isPinned(term(7), 1_000 + PIN_DURATION)).isFalse();
    assertThat(transfers.isPinned(term(8), 2_000)).isFalse();
    assertThat(transfers.isPinned(term(70), 2_000)).isFalse();
  }

  @Test
  void shouldBeginAgainWithTheNextTransferToTheSameLeader() {
    readConfiguration(7, Instant.EPOCH, 0);
    readConfiguration(7, Instant.EPOCH.minusSeconds(60), PIN_DURATION);

    assertThat(transfers.isPinned(term(7), PIN_DURATION)).isTrue();
  }

  @Test
  void shouldKnowTheAgeOfATransferBeforeItsOwnStart() {
    ManualTransfers restarted = new ManualTransfers();
    Instant now = Instant.EPOCH.plus(ManualTransfers.PIN_DURATION);
    restarted.readConfiguration(configuration(7, Instant.EPOCH), true, 1_000, now);
    assertThat(restarted.isPinned(term(7), 1_000)).isFalse();

    restarted.readConfiguration(configuration(8, Instant.EPOCH), true, 2_000, now);
    assertThat(restarted.isPinned(term(8), 2_000)).isTrue();
  }

  @BeforeEach
  void start() {
    transfers.readConfiguration(Map.of(), true, 0, Instant.EPOCH);
  }

  private void readConfiguration(long term, Instant sent, double nowMillis) {
    transfers.readConfiguration(configuration(term, sent), true, nowMillis, Instant.EPOCH);
  }

  private static Map<String, String> configuration(long term, Instant sent) {
    var command = (NetworkCommand.SetConfiguration) ManualTransfers.command(P1, term, sent);
    return Map.of(command.key(), command.value());
  }

  private static Leadership term(long term) {
    return new Leadership(P1, term, Optional.of(SeerCluster.id(1)));
  }
}
