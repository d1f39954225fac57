package io.vantage.apps.policy;

import com.google.common.base.Suppliers;
import io.vantage.apps.facts.SwitchesFrames;
import io.vantage.apps.support.MacLearner;
import io.vantage.model.PortNumbers;
import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.Stage;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.Purpose;
import io.vantage.network.PolicyRegister;
import io.vantage.northbound.DesiredRules;
import io.vantage.northbound.Facts;
import io.vantage.northbound.InternalContext;
import io.vantage.northbound.PacketInterceptor;
import io.vantage.northbound.RuleReconciler;
import io.vantage.northbound.Switch;
import java.util.List;
import java.util.function.Supplier;

/**
 * Stands in for the action {@code normal}, whose floods cannot leave out a port. A policy sends
 * such frames to {@link Stage#SOURCES}, where the app "forwarding" switches them. If that app does
 * not run, this class acts as a learning switch for them. Thread-safe.
 */
public final class NormalPort implements PacketInterceptor {
  private static final long NORMAL_COOKIE = 0x6e6f_726d_616cL;
  private static final Match TO_NORMAL =
      Match.of(PolicyRegister.leavesBy(PortNumbers.NORMAL).field());

  private final Facts<SwitchesFrames> forwarding;
  private final Stage policy;
  private final Supplier<MacLearner> learner;

  /**
   * Starts to switch the frames.
   *
   * @param policy gives the rules of each policy their own priority
   */
  public NormalPort(InternalContext context, RuleReconciler reconciler, Stage policy) {
    this.forwarding = new Facts<>(context, SwitchesFrames.class);
    this.policy = policy;
    this.learner = Suppliers.memoize(() -> new MacLearner(context, Stage.SOURCES, TO_NORMAL));
    reconciler.dependsOn(forwarding);
    context.intercept(this);
  }

  /** Returns whether the switches need no controller for these frames. */
  public boolean isInSwitches() {
    return !forwarding.all().isEmpty();
  }

  /** Returns the rules that fetch the frames from a switch. */
  public List<FlowRule> rulesFor(SwitchInfo sw) {
    return isInSwitches() || !sw.hasAllTables()
        ? List.of()
        : List.of(
            DesiredRules.rule(
                    sw,
                    Stage.SOURCES,
                    1 + policy.number(),
                    TO_NORMAL,
                    Purpose.plumbing("frames for the action normal"))
                .output(PortNumbers.CONTROLLER)
                .cookie(NORMAL_COOKIE)
                .build());
  }

  @Override
  public boolean onPacketIn(PacketIn packet, Switch from) {
    return packet.cookie() == NORMAL_COOKIE && learner.get().handle(packet, from);
  }
}
