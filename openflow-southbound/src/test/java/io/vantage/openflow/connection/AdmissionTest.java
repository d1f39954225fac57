package io.vantage.openflow.connection;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AdmissionTest {
  private final Admission admission = new Admission();
  private final List<EmbeddedChannel> channels = new ArrayList<>();
  private final List<CompletableFuture<Void>> started = new ArrayList<>();

  @BeforeEach
  void connectTwoMoreThanTheLimit() {
    for (int i = 0; i < Admission.AT_ONCE + 2; i++) {
      EmbeddedChannel channel = new EmbeddedChannel();
      channel.freezeTime();
      channels.add(channel);
      admission.add(
          channel,
          () -> {
            started.add(new CompletableFuture<>());
            return Iterables.getLast(started);
          });
    }
  }

  private int startedCount() {
    channels.forEach(EmbeddedChannel::runPendingTasks);
    return started.size();
  }

  @Test
  void shouldStartTheNextWhenASwitchIsSetUpOrGone() {
    assertThat(startedCount()).isEqualTo(Admission.AT_ONCE);

    started.get(0).complete(null);
    assertThat(startedCount()).isEqualTo(Admission.AT_ONCE + 1);

    channels.get(1).close();
    assertThat(startedCount()).isEqualTo(Admission.AT_ONCE + 2);
    assertThat(admission.hasWaiting()).isFalse();
  }

  @Test
  void shouldNotLetASilentPeerKeepOthersOut() {
    assertThat(startedCount()).isEqualTo(Admission.AT_ONCE);

    channels.get(0).advanceTimeBy(3, TimeUnit.SECONDS);

    assertThat(startedCount()).isEqualTo(Admission.AT_ONCE + 1);
  }
}
