package io.vantage.apps.fragments;

import com.google.auto.service.AutoService;
import io.vantage.apps.acl.Acl;
import io.vantage.apps.policy.FragmentRules;
import io.vantage.apps.policy.RuleList;
import io.vantage.apps.portsecurity.PortSecurity;
import io.vantage.model.PortNumbers;
import io.vantage.model.layout.AppStage;
import io.vantage.model.layout.Stage;
import io.vantage.model.packet.FragmentLabel;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.network.NetworkEvent;
import io.vantage.northbound.App;
import io.vantage.northbound.DesiredRules;
import io.vantage.northbound.Input;
import io.vantage.northbound.InternalApp;
import io.vantage.northbound.InternalContext;
import io.vantage.northbound.PacketInterceptor;
import io.vantage.northbound.PacketKind;
import io.vantage.northbound.RuleReconciler;
import io.vantage.northbound.Switch;
import java.util.List;

/**
 * Makes flow rules that match TCP or UDP ports apply to IP fragments too, whichever app owns the
 * rule. The switch sends the fragments that such a rule might match to the controller. The
 * controller reads the ports from the first fragment, and sends each fragment back to the switch's
 * first table with a {@link FragmentLabel}. There it matches a <em>fragment rule</em>, which is a
 * copy of the rule that matches the label (see {@link FragmentRules}).
 *
 * <p>This app does not add the fragment rules for the access list, the rate limits and the mirrors.
 * Those apps add them, so that a rule and its fragment rule change together.
 */
@AutoService(App.class)
public final class Fragments implements InternalApp {
  public static final String NAME = "fragments";

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public String description() {
    return "Applies rules for TCP and UDP ports to IP fragments.";
  }

  @Override
  public void start(InternalContext context) {
    RuleReconciler.onLeader(context)
        .dependsOn(
            Input.events((event, rules) -> {
              if (event instanceof NetworkEvent.FlowChanged changed
                  && needsFragmentRule(changed.entry())) {
                rules.request(changed.entry().rule().dpid());
              }
            }))
        .setDesired((sw, topology) -> {
          if (context.network().flows(sw.id(), Fragments::needsFragmentRule).isEmpty()) {
            return DesiredRules.of(List.of());
          }
          List<FlowRule> others =
              context.network().flows(sw.id(), Fragments::isAddedOrPending).stream()
                  .map(FlowEntry::rule)
                  .filter(rule -> !rule.owner().equals(NAME) && isCovered(rule))
                  .toList();
          return DesiredRules.of(new FragmentRules(sw, Stage.FORWARDING).forRules(others));
        });
    FragmentTracker datagrams = new FragmentTracker(context::nanoTime);
    context.intercept((packet, from) -> labelAndSendBack(packet, from, datagrams));
  }

  /**
   * Returns whether a rule is installed or pending. A rule that the switch has rejected gets no
   * fragment rule, because the switch would reject the fragment rule too.
   */
  private static boolean isAddedOrPending(FlowEntry entry) {
    return entry.state() == FlowState.ADDED || entry.state() == FlowState.PENDING_ADD;
  }

  private static boolean needsFragmentRule(FlowEntry entry) {
    return FragmentRules.needsFragmentRule(entry.rule()) && isCovered(entry.rule());
  }

  /**
   * Policies bring their own fragment rules. The other checks of the firewall and of port security
   * need none, and neither do the requests of built-in apps.
   */
  private static boolean isCovered(FlowRule rule) {
    return !RuleList.isPolicyRule(rule)
        && !rule.owner().equals(Acl.NAME)
        && !rule.owner().equals(PortSecurity.NAME)
        && !AppStage.combines(rule.table())
        && (rule.cookie() != PacketKind.REQUEST_COOKIE || AppStage.isOwn(rule.table()));
  }

  /**
   * Labels a fragment and sends it back to the switch. No app sees the fragment before the switch
   * has applied its policies to it.
   */
  private static boolean labelAndSendBack(PacketIn packet, Switch from, FragmentTracker datagrams) {
    if (packet.cookie() != PacketInterceptor.COOKIE) {
      return false;
    }
    for (FragmentTracker.Labelled ready : datagrams.arrive(packet)) {
      from.packetOut(
          ready.packet(),
          List.of(new Action.SetField(ready.label()), new Action.Output(PortNumbers.TABLE)));
    }
    return true;
  }
}
