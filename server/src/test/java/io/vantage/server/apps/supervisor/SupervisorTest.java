package io.vantage.server.apps.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.cluster.ReplicaId;
import io.vantage.network.NetworkCommand;
import io.vantage.server.api.apps.AppOnReplica.State;
import io.vantage.server.apps.supervisor.Instance.Phase;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SupervisorTest {
  private static final Release V1 = new Release("1", "a", 1);
  private static final Release V2 = new Release("2", "b", 1);
  private static final Release V3 = new Release("3", "c", 1);

  private final List<FakeInstance> started = new ArrayList<>();
  private DesiredApp desired = DesiredApp.builtIn(false);
  private Supervisor supervisor = newSupervisor();
  private int now;

  private final class FakeInstance implements Instance {
    final Release release;
    final int startedAt = now;
    Phase phase = Phase.STARTING;
    Optional<String> failure = Optional.empty();
    boolean isStopped;

    FakeInstance(Release release) {
      this.release = release;
    }

    @Override
    public Phase phase() {
      return phase;
    }

    @Override
    public Optional<String> check(int seconds) {
      return failure;
    }

    @Override
    public void stop() {
      isStopped = true;
    }
  }

  private Supervisor newSupervisor() {
    return new Supervisor(
        "mine",
        new ReplicaId("r1"),
        (release, onChange) -> {
          started.add(new FakeInstance(release));
          return Optional.of(newest());
        },
        () -> {},
        command -> {
          var replace = (NetworkCommand.ReplaceConfiguration) command;
          desired = replace.value().flatMap(DesiredApp::parse).orElseThrow();
        });
  }

  private FakeInstance newest() {
    return started.get(started.size() - 1);
  }

  private List<Release> alive() {
    return started.stream().filter(each -> !each.isStopped).map(each -> each.release).toList();
  }

  /** Does the checks that changes would cause within one moment. */
  private void settle() {
    for (int i = 0; i < 3; i++) {
      supervisor.check(desired, 0);
    }
  }

  private void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      now++;
      supervisor.check(desired, 1);
    }
  }

  private void install(Release release) {
    desired = desired.withRelease(release);
    settle();
  }

  private void reach(Phase phase) {
    newest().phase = phase;
    settle();
  }

  private void crash() {
    newest().failure = Optional.of("it has crashed");
    settle();
  }

  private void runs(Release release) {
    install(release);
    reach(Phase.PROVEN);
  }

  @Test
  void shouldRestartForEverWithABackOffThatEndsAfterAGoodMinute() {
    runs(V1);
    List<Integer> delays = new ArrayList<>();
    for (int i = 0; i < 9; i++) {
      int crashedAt = now;
      crash();
      while (alive().isEmpty()) {
        pass(1);
      }
      delays.add(newest().startedAt - crashedAt);
    }
    assertThat(delays).containsExactly(0, 1, 2, 4, 8, 16, 30, 30, 30);
    assertThat(supervisor.status.orElseThrow().state()).isEqualTo(State.FAILED);

    reach(Phase.READY);
    pass(60);
    crash();

    assertThat(alive()).containsExactly(V1);
  }

  @Test
  void shouldRunTheOldVersionUntilTheNewOneCanTakeOver() {
    runs(V1);

    install(V2);
    assertThat(alive()).containsExactly(V1, V2);
    reach(Phase.READY);
    assertThat(alive()).containsExactly(V2);
    assertThat(desired.isOnTrial()).isTrue();
    reach(Phase.PROVEN);

    assertThat(desired.isOnTrial()).isFalse();
    assertThat(desired.releases()).containsExactly(V2, V1);
  }

  @Test
  void shouldKeepTheOldProcessAndItsVersionIfAnUpgradeFails() {
    runs(V1);

    install(V2);
    crash();

    assertThat(started).hasSize(2);
    assertThat(alive()).containsExactly(V1);
    assertThat(desired.releases()).containsExactly(V1);
    assertThat(desired.refusal()).isEqualTo("it has failed on r1: it has crashed");
  }

  @Test
  void shouldStartTheOldVersionAgainIfTheNewOneFailsWhileItTakesOver() {
    runs(V1);
    install(V2);
    reach(Phase.READY);

    crash();

    assertThat(alive()).containsExactly(V1);
    assertThat(desired.release()).isEqualTo(V1);
  }

  @Test
  void shouldNeverFallBackToAVersionThatHasNotWorked() {
    runs(V1);
    install(V2);

    install(V3);
    assertThat(alive()).containsExactly(V1, V3);
    crash();

    assertThat(alive()).containsExactly(V1);
    assertThat(desired.releases()).containsExactly(V1);
  }

  @Test
  void shouldKeepTwoVersionsAndRollBackPastARefusedOne() {
    runs(V1);
    runs(V2);
    install(V3);
    crash();
    assertThat(desired.releases()).containsExactly(V2, V1);

    runs(desired.earlier().get(0));
    assertThat(desired.releases()).containsExactly(V1, V2);
    runs(V3);

    assertThat(desired.releases()).containsExactly(V3, V1);
  }

  @Test
  void shouldRunTheLastGoodVersionOnAReplicaThatStartsDuringAnUpgrade() {
    runs(V1);
    desired = desired.withRelease(V2);
    started.clear();

    supervisor = newSupervisor();
    settle();

    assertThat(alive()).containsExactly(V1, V2);
  }

  @Test
  void shouldStopBothVersionsDuringAnUpgrade() {
    runs(V1);
    install(V2);

    desired = desired.next(/* shouldRun= */ false, "");
    pass(100);

    assertThat(alive()).isEmpty();
    assertThat(supervisor.status.orElseThrow().state()).isEqualTo(State.STOPPED);
  }
}
