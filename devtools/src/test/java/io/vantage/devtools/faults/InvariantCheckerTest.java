package io.vantage.devtools.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.network.NetworkEvent;
import io.vantage.network.StateEntry;
import io.vantage.network.StateKey;
import io.vantage.simulator.Simulation;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class InvariantCheckerTest {
  private static final StateKey KEY =
      new StateKey(InvariantChecker.APP, StateKey.ofMap(ApiClients.MAP), "r1-1-0");

  private final Simulation simulation = new Simulation(1);
  private final RunHistory history = new RunHistory(simulation);
  private final InvariantChecker checker = new InvariantChecker(simulation, history, Duration.ZERO);
  private final InvariantChecker.Log one =
      checker.new Log(new ReplicaId("r1"), partition -> Map.of(KEY, 1L));
  private final InvariantChecker.Log other =
      checker.new Log(new ReplicaId("r2"), partition -> Map.of());

  @AfterEach
  void close() {
    simulation.close();
  }

  private static void apply(InvariantChecker.Log log, long index, long value) {
    StateEntry entry = new StateEntry(KEY, value + " ", index);
    log.onEvent(
        PartitionId.data(1), index, new NetworkEvent.StateChanged(NetworkEvent.Change.PUT, entry));
  }

  private void ask(long upTo) {
    for (long value = 1; value <= upTo; value++) {
      checker.requested(KEY, value);
    }
  }

  @Test
  void shouldFindALostUpdateThatNewerOnesHide() {
    ask(3);
    apply(one, 1, 1);
    apply(one, 2, 2);
    checker.acknowledged(KEY, 2);
    apply(other, 1, 1);
    assertThat(history.violations()).isEmpty();

    apply(other, 2, 3);

    assertThat(history.violations()).singleElement().asString().endsWith("= 3, but not 2");
  }

  @Test
  void shouldFindALostUpdateBehindARestoredSnapshot() {
    ask(3);
    apply(other, 1, 1);
    apply(other, 2, 2);
    checker.acknowledged(KEY, 2);

    one.onEvent(PartitionId.data(1), 1, new NetworkEvent.PartitionRestored(PartitionId.data(1)));
    apply(one, 2, 3);

    assertThat(history.violations()).singleElement().asString().endsWith("= 3, but not 2");
  }

  @Test
  void shouldAllowThatUnansweredUpdatesAreLost() {
    ask(3);
    apply(one, 1, 1);
    apply(one, 2, 3);

    assertThat(history.violations()).isEmpty();
  }

  @Test
  void shouldFindAnUpdateThatNobodyHasAskedFor() {
    apply(one, 1, 1);

    assertThat(history.violations()).singleElement().asString().contains("no client has requested");
  }
}
