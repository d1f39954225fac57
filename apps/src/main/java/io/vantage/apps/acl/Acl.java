package io.vantage.apps.acl;

import static io.vantage.northbound.InvalidSettingException.checkSetting;

import com.google.auto.service.AutoService;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.vantage.apps.policy.Endpoint;
import io.vantage.apps.policy.Findings;
import io.vantage.apps.policy.NormalPort;
import io.vantage.apps.policy.Policy;
import io.vantage.apps.support.SettingLine;
import io.vantage.model.Host;
import io.vantage.model.IpPrefix;
import io.vantage.model.layout.Stage;
import io.vantage.network.ClosedSwitch;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkView;
import io.vantage.northbound.App;
import io.vantage.northbound.CheckedSettings;
import io.vantage.northbound.CheckedSettings.Finding;
import io.vantage.northbound.DesiredRules;
import io.vantage.northbound.FactPublisher;
import io.vantage.northbound.Input;
import io.vantage.northbound.InternalApp;
import io.vantage.northbound.InternalContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Drops IP traffic on the switches according to an access control list (ACL). The first matching
 * ACL rule decides. Traffic that matches no ACL rule passes, and so does all traffic that is not
 * IP, such as ARP, and neighbour discovery. Denied packets are dropped in the first table, and
 * never reach the controller.
 *
 * <p>The rule {@code allow reply} lets the replies to allowed connections pass (ADR 56). A list
 * with such a rule is applied only where a packet enters and leaves the network. The other switches
 * just remember the connection, so the two directions may take different paths.
 *
 * <p>A switch that cannot enforce the denials forwards nothing.
 */
@AutoService(App.class)
public final class Acl implements InternalApp {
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
      var _ = parse(rules);
      checkSetting(
          EDGE.equals(switches) || ALL.equals(switches),
          "switches",
          "must be edge or all, not %s",
          switches);
      rules = List.copyOf(rules);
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
      if (!parse(rules).stream().allMatch(AccessRule::allow)) {
        findings.checkSwitches(
            switches.equals(ALL)
                ? "Nothing is forwarded there"
                : "Nothing is forwarded there, unless all ports have links");
        findings.checkBundles();
      }

      return findings.finish(NAME);
    }
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public String description() {
    return "Filters traffic, as a firewall.";
  }

  @Override
  public Optional<Record> defaultSettings() {
    return Optional.of(Settings.DEFAULT);
  }

  @Override
  public void start(InternalContext context) {
    Policy policy = new Policy(context, "the firewall");
    AtomicReference<List<Endpoint>> denied = new AtomicReference<>(List.of());
    Predicate<Host> matters =
        host ->
            denied.get().stream()
                    .anyMatch(to ->
                        to.includes(host)
                            || UnknownReceivers.mayBeUnknown(to, context.network().topology()))
                || context.network().topology().failedLinksFrom(host.location().dpid()).stream()
                    .anyMatch(link -> link.from().equals(host.location()));
    // A further host at a denied one's port needs its own frames, and limits what lines allow
    // there.
    policy.reconciler.dependsOn(
        Input.events((event, outdated) -> {
          if (event instanceof NetworkEvent.HostChanged changed) {
            List<Host> versions = List.of(changed.host(), changed.before());
            if (denied.get().stream()
                .anyMatch(to ->
                    to.prefix().filter(IpPrefix::isHost).isPresent()
                        && versions.stream().anyMatch(to::includes))) {
              outdated.request(); // While it is unknown, all switches must expect it.
            }
            versions.stream()
                .filter(host ->
                    Stream.concat(
                            versions.stream(),
                            context.network().topology().hostsAt(host.location()).stream())
                        .anyMatch(matters))
                .forEach(host -> outdated.request(host.location().dpid()));
          }
        }));
    NormalPort normalPort = new NormalPort(context, policy.reconciler, Stage.ACCESS);
    FactPublisher facts = new FactPublisher(context);
    context.intercept(new BlockedSwitches(context));
    context.configure(
        Settings.DEFAULT,
        settings -> {
          List<AccessRule> rules = Settings.parse(settings.rules);
          denied.set(ReceiverRules.deniedReceivers(rules));
          policy.setLines(
              settings.rules,
              Lists.transform(rules, AccessRule::cookie),
              rules.stream().map(AccessRule::traffic));
          facts.setDesired(() ->
              Stream.of(new ClosedSwitch.Denials(Stage.ACCESS))
                  .filter(any -> !rules.stream().allMatch(AccessRule::allow)));
          boolean everywhere = settings.switches.equals(ALL);
          // A switch also counts as an edge switch if its edge ports are down, because the rules
          // must be in place before a host sends its first packet.
          policy.reconciler.setDesired((sw, topology) ->
              everywhere || Policy.isAtEdge(context, sw, topology, port -> true)
                  ? new AclRules(topology, sw, rules, policy, normalPort).all()
                  : DesiredRules.NOTHING);
        });
  }
}
