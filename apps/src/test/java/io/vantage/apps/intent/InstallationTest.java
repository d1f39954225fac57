package io.vantage.apps.intent;

import static io.vantage.apps.intent.Samples.SELECTOR;
import static io.vantage.apps.intent.Samples.id;
import static io.vantage.apps.intent.Samples.installed;
import static io.vantage.kit.Fabric.at;
import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.apps.intent.Compilation.Installable;
import io.vantage.apps.intent.Installation.Progress;
import io.vantage.kit.Fabric;
import io.vantage.model.DatapathId;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowState;
import io.vantage.network.NetworkCommand.Report;
import io.vantage.network.NetworkCommand.ReportFlows;
import io.vantage.northbound.DesiredRules;
import io.vantage.northbound.InternalApp;
import io.vantage.northbound.InternalContext;
import io.vantage.northbound.RuleReconciler;
import io.vantage.path.Constraints;
import io.vantage.path.TestConstraints;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** On a ring of four switches, which confirm rules only when told. */
class InstallationTest {
  private final AtomicReference<InternalContext> context = new AtomicReference<>();

  private final Fabric fabric =
      new Fabric(
          new InternalApp() {
            @Override
            public String name() {
              return Intent.OWNER;
            }

            @Override
            public void start(InternalContext given) {
              context.set(given);
            }
          });

  private Installation installation;
  private RuleReconciler reconciler;

  @BeforeEach
  void buildRing() {
    fabric.confirm(false);
    fabric.ring(4);
    IntentRules rules = new IntentRules();
    reconciler = RuleReconciler.onLeader(context.get());
    reconciler.setPlanner((_, outdated) -> rules.asSteps(Set.of(), outdated));
    installation = new Installation(context.get().paths(), rules, DesiredRules.NOTHING);
  }

  @AfterEach
  void close() {
    fabric.close();
  }

  /** The rules from the first switch to the third that do not take another one. */
  private Installable avoiding(long dpid) {
    Constraints constraints = TestConstraints.avoiding(Constraints.NONE, new DatapathId(dpid));
    int port = Fabric.HOST_PORT;
    return installed(
        new Intent.PointToPoint(id(1), at(1, port), at(3, port), SELECTOR, constraints, false),
        fabric.network().view().topology());
  }

  private Progress advance() {
    Progress progress =
        installation.advance(context.get().rules(), context.get().nanoTime()).value();
    reconciler.replan();
    fabric.rest();
    return progress;
  }

  private void confirm(long... switches) {
    for (long dpid : switches) {
      DatapathId id = new DatapathId(dpid);
      for (FlowEntry entry : fabric.network().view().flows(id)) {
        if (entry.state() == FlowState.PENDING_ADD) {
          fabric
              .network()
              .apply(
                  new ReportFlows(id, List.of(Report.added(entry.rule().key(), entry.revision()))));
        }
      }
    }
  }

  private void installOverSwitch2() {
    installation.setTarget(avoiding(4));
    advance();
    confirm(2, 3);
    advance();
    confirm(1);
    assertThat(advance()).isEqualTo(Progress.DONE);
  }

  /** The port by which the first switch sends the packets. */
  private int exit() {
    Action action = fabric.rules(1).iterator().next().actions().get(0);
    return ((Action.Output) action).port();
  }

  @Test
  void shouldMoveNoTrafficToRulesThatASlowSwitchHasNotConfirmed() {
    installOverSwitch2();
    assertThat(exit()).isEqualTo(2);

    installation.setTarget(avoiding(2));
    advance();
    confirm(3);
    installation.setTarget(avoiding(2)); // as after a change elsewhere
    advance();
    assertThat(exit()).as("while switch 4 is silent").isEqualTo(2);

    confirm(4);
    advance();
    assertThat(exit()).isEqualTo(1);
  }
}
