package io.vantage.apps.acl;

import static io.vantage.northbound.InvalidSettingException.checkSetting;

import com.google.auto.service.AutoService;
import com.google.common.collect.Iterables;
import io.vantage.apps.policy.Findings;
import io.vantage.apps.policy.NamedHosts;
import io.vantage.apps.policy.RuleList;
import io.vantage.apps.support.SettingLine;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.layout.Stage;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkView;
import io.vantage.northbound.App;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.CheckedSettings;
import io.vantage.northbound.CheckedSettings.Finding;
import io.vantage.northbound.DesiredRules;
import io.vantage.northbound.RuleReconciler;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Drops IP traffic on the switches according to an access control list (ACL). The first matching
 * ACL rule decides. Traffic that matches no ACL rule passes, and so does all traffic that is not
 * IP, such as ARP, and neighbour discovery. Denied packets are dropped in the first table, and
 * never reach the controller.
 *
 * <p>The rule {@code allow reply} lets the replies to allowed connections pass (ADR 56). A list
 * with such a rule is applied only where a packet enters the network. Later switches just remember
 * the connection, so the two directions may take different paths.
 *
 * <p>A switch with a single flow table cannot pass an allowed packet on to a next table. On such a
 * switch, a packet that matches an allow rule and also a later deny rule is forwarded by the
 * controller.
 */
@AutoService(App.class)
public final class Acl implements App {
  public static final String NAME = "acl";
  private static final int MAX_RULES = 1000;
  private static final String EDGE = "edge";
  private static final String ALL = "all";

  /**
   * The settings of the app.
   *
   * @param rules the ACL rules in order, one line of text each, such as {@code deny src=10.0.0.1
   *     dst=10.0.1.0/24 proto=tcp dport=80}
   * @param switches where the list is enforced: "edge" for the switches with edge ports, or "all"
   */
  public record Settings(List<String> rules, String switches) implements CheckedSettings {
    public static final Settings DEFAULT = new Settings(List.of(), EDGE);

    public Settings {
      var unused = parse(rules);
      checkSetting(
          EDGE.equals(switches) || ALL.equals(switches),
          "switches",
          "must be edge or all, not %s",
          switches);
      rules = List.copyOf(rules);
    }

    /** Returns the number of each line, counted from 1, by the cookie of its flow rules. */
    public Map<Long, Integer> lineNumbers() {
      Map<Long, Integer> byCookie = new HashMap<>();
      int number = 1;
      for (AccessRule rule : parse(rules)) {
        byCookie.putIfAbsent(rule.cookie(), number++);
      }
      return byCookie;
    }

    private static List<AccessRule> parse(List<String> rules) {
      return SettingLine.parseAll("rules", rules, MAX_RULES, AccessRule::parse);
    }

    @Override
    public List<Finding> check(NetworkView network) {
      if (rules.isEmpty()) {
        return List.of();
      }
      Findings findings = new Findings(network, "rules");
      List<AccessRule> earlier = new ArrayList<>();
      findings.forEachLine(
          rules,
          AccessRule::parse,
          rule -> {
            findings.checkSelector(rule.traffic(), "the line covers only that address");
            int shadow = Iterables.indexOf(earlier, each -> each.shadows(rule));
            if (shadow >= 0) {
              findings.warn(
                  "never matches these addresses, because '"
                      + rules.get(shadow)
                      + "' comes first. Move the line up, or remove it");
            }
            earlier.add(rule);
          });
      if (parse(rules).stream().dropWhile(rule -> !rule.allow()).anyMatch(rule -> !rule.allow())) {
        findings.checkSwitches(
            sw -> !sw.supportsPolicyTables(),
            "allowed packets that a later deny matches go through the controller, which is slow");
      }
      findings.checkSwitches(
          sw -> sw.version() == OpenFlowVersion.OF_1_0,
          "a deny ignores the addresses, protocol and ports of IPv6 packets, so it may drop all of them");
      if (parse(rules).stream().anyMatch(AccessRule::onlyReplies)) {
        findings.requireConnectionTracking("allow reply");
      }
      findings.checkBypasses(Stage.ACCESS);
      return findings.finish(NAME);
    }
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Optional<Record> defaultSettings() {
    return Optional.of(Settings.DEFAULT);
  }

  @Override
  public void start(AppContext context) {
    RuleReconciler reconciler = RuleReconciler.onLeader(context, RuleList::isAffectedBy);
    NamedHosts hosts = new NamedHosts(context, reconciler::request);
    AtomicReference<List<AccessRule>> current = new AtomicReference<>(List.of());
    context.onEvent(
        (partition, index, event) -> {
          if (event instanceof NetworkEvent.HostChanged changed
              && current.get().stream()
                  .flatMap(AccessRule::deniedReceivers)
                  .anyMatch(to -> to.includes(changed.host()))) {
            reconciler.request();
          }
        });
    context.intercept(new ReceiverGuard(context));
    context.configure(
        Settings.DEFAULT,
        settings -> {
          List<AccessRule> rules = Settings.parse(settings.rules);
          current.set(rules);
          hosts.track(rules.stream().map(AccessRule::traffic));
          boolean everywhere = settings.switches.equals(ALL);
          // A switch also counts as an edge switch if its edge ports are down, because the rules
          // must be in place before a host sends its first packet.
          reconciler.setDesired(
              (sw, topology) ->
                  everywhere || RuleReconciler.isAtEdge(context, sw, topology, port -> true)
                      ? new AclRules(context.network(), sw, rules, hosts).all()
                      : DesiredRules.NOTHING);
        });
  }
}
