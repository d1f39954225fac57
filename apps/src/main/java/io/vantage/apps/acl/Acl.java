package io.vantage.apps.acl;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.auto.service.AutoService;
import io.vantage.apps.fragments.FragmentRules;
import io.vantage.apps.policy.DesiredRules;
import io.vantage.apps.policy.PolicyLine;
import io.vantage.apps.policy.RuleReconciler;
import io.vantage.apps.policy.TrafficSelector;
import io.vantage.model.Device;
import io.vantage.model.FlowRule;
import io.vantage.model.Match;
import io.vantage.model.Stage;
import io.vantage.northbound.App;
import io.vantage.northbound.AppContext;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Drops IP traffic on the switches according to an ordered list of rules. The first matching rule
 * decides; traffic that matches none passes, and so does everything that is not IP, such as ARP.
 * Denied packets reach no controller: the first stage of the switch drops them.
 *
 * <p>A switch with a single table cannot continue after an allow. There, only the denials before
 * the first allow are in force; the switch rejects that allow, which shows as failed.
 */
@AutoService(App.class)
public final class Acl implements App {
  /** Priority of the first rule: above manually added rules, below those that catch probes. */
  static final int FIRST_PRIORITY = 30_000;

  private static final int MAX_RULES = 1000;
  private static final String EDGE = "edge";
  private static final String ALL = "all";

  /**
   * The settings.
   *
   * @param rules in order, such as {@code deny src=10.0.0.1 dst=10.0.1.0/24 proto=tcp dport=80}
   * @param switches {@code edge} for switches with ports to hosts, or {@code all}
   */
  public record Settings(List<String> rules, String switches) {
    public static final Settings DEFAULT = new Settings(List.of(), EDGE);

    public Settings {
      PolicyLine.each("rules", rules, MAX_RULES, AccessRule::parse);
      checkArgument(
          EDGE.equals(switches) || ALL.equals(switches),
          "switches: must be edge or all, not %s",
          switches);
      rules = List.copyOf(rules);
    }
  }

  /** Allows or denies the traffic of some matches. */
  private record AccessRule(boolean allow, List<Match> matches) {
    /**
     * Parses {@code allow} or {@code deny} and a traffic selector, in any order.
     *
     * @throws IllegalArgumentException naming the invalid part
     */
    static AccessRule parse(String text) {
      PolicyLine line = PolicyLine.parse(text, TrafficSelector.KEYS);
      String word = String.join(" ", line.words());
      checkArgument(
          word.equals("allow") || word.equals("deny"), "must say allow or deny, not '%s'", word);
      return new AccessRule(word.equals("allow"), TrafficSelector.of(line).matches());
    }
  }

  @Override
  public String name() {
    return "acl";
  }

  @Override
  public void start(AppContext context) {
    RuleReconciler reconciler = new RuleReconciler(context, name());
    context.configure(
        Settings.DEFAULT,
        settings -> {
          var rules = PolicyLine.each("rules", settings.rules, MAX_RULES, AccessRule::parse);
          boolean everywhere = settings.switches.equals(ALL);
          // Also where ports are down: rules must be there before the first packet of a host.
          reconciler.want(
              (device, topology) ->
                  everywhere || RuleReconciler.isAtEdge(context, device, topology, port -> true)
                      ? DesiredRules.of(flows(device, rules))
                      : DesiredRules.NOTHING);
        });
  }

  private List<FlowRule> flows(Device device, List<AccessRule> rules) {
    List<FlowRule> flows = new ArrayList<>();
    FragmentRules fragments = new FragmentRules(device, name());
    Set<Match> closed = new HashSet<>();
    int priority = FIRST_PRIORITY;
    for (AccessRule rule : rules) {
      for (Match match : rule.matches()) {
        FlowRule.Builder builder = DesiredRules.rule(device, Stage.ACCESS, priority, match, name());
        FlowRule flow =
            (rule.allow() ? builder.gotoTable(device.tableAfter(Stage.ACCESS)) : builder).build();
        flows.add(flow);
        fragments.closing(flow).filter(each -> closed.add(each.match())).ifPresent(flows::add);
      }
      if (rule.allow() && !device.hasStages()) {
        return flows;
      }
      priority--;
    }
    return flows;
  }
}
