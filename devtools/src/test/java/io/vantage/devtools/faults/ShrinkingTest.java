package io.vantage.devtools.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ShrinkingTest {
  private static final Fault FIRST = new Fault(10, Fault.Kind.CUT, 1, 2, 0);
  private static final Fault SECOND = new Fault(20, Fault.Kind.KILL, 1, 0, 500);

  /** Fails if both faults happen. */
  private static FaultRun.Outcome live(Plan plan) {
    return outcome(plan, plan.faults().containsAll(List.of(FIRST, SECOND)));
  }

  private static FaultRun.Outcome outcome(Plan plan, boolean fails) {
    List<String> violations = fails ? List.of("two leaders") : List.of();
    return new FaultRun.Outcome(
        plan, violations, List.of(), Map.of(), Map.of(), new Workload.Requests(0, 0), 0, 0);
  }

  @Test
  void shouldLeaveOnlyTheFaultsThatShowTheViolation() throws Exception {
    List<Fault> faults = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      faults.add(new Fault(i, Fault.Kind.DRIFT, 0, 0, 0));
    }
    faults.add(3, FIRST);
    faults.add(8, SECOND);

    Plan least =
        Shrinking.shrink(
                live(new Plan(1, Plan.Layer.RAFT, 3, 1, true, faults)), ShrinkingTest::live)
            .plan();

    assertThat(least.faults()).containsExactly(FIRST, SECOND);
    assertThat(least.noisy()).isFalse();
  }

  /** The first fault is needed only until the one that it makes harmless is removed. */
  @Test
  void shouldTryAgainToRemoveWhatWasNeededAtFirst() throws Exception {
    Fault drift = new Fault(15, Fault.Kind.DRIFT, 0, 0, 0);
    Shrinking.Trial trial =
        plan -> {
          List<Fault> faults = plan.faults();
          return outcome(
              plan, faults.contains(SECOND) && (faults.contains(FIRST) || !faults.contains(drift)));
        };

    Plan all = new Plan(1, Plan.Layer.RAFT, 3, 1, false, List.of(FIRST, drift, SECOND));

    assertThat(Shrinking.shrink(trial.run(all), trial).plan().faults()).containsExactly(SECOND);
  }
}
