package io.vantage.apps.mirror;

import com.google.auto.service.AutoService;
import io.vantage.apps.policy.Findings;
import io.vantage.apps.policy.NamedHosts;
import io.vantage.apps.policy.RuleList;
import io.vantage.apps.support.DesiredRules;
import io.vantage.apps.support.RuleReconciler;
import io.vantage.apps.support.SettingLine;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Stage;
import io.vantage.network.Egress;
import io.vantage.network.NetworkView;
import io.vantage.northbound.App;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.CheckedSettings;
import io.vantage.northbound.CheckedSettings.Finding;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Makes switches send copies of some packets to another port, in addition to forwarding them. Only
 * packets that the access list and the limits have let pass are copied. The first line of the list
 * that matches a packet applies. The packets of a host are copied at its own switch.
 */
@AutoService(App.class)
public final class Mirror implements App {
  static final String NAME = Egress.MIRROR;
  private static final int MAX_MIRRORS = 500;

  /**
   * The settings.
   *
   * @param mirrors in order, such as {@code switch=1 port=2 to=5} or {@code switch=1 host=10.0.0.7
   *     to=5}
   */
  public record Settings(List<String> mirrors) implements CheckedSettings {
    public static final Settings DEFAULT = new Settings(List.of());

    public Settings {
      var unused = parse(mirrors);
      mirrors = List.copyOf(mirrors);
    }

    private static List<Copies> parse(List<String> mirrors) {
      return SettingLine.each("mirrors", mirrors, MAX_MIRRORS, Copies::parse);
    }

    @Override
    public List<Finding> check(NetworkView network) {
      if (mirrors.isEmpty()) {
        return List.of();
      }
      Findings findings = new Findings(network, "mirrors");
      Set<ConnectPoint> remote = MirrorRules.numbers(parse(mirrors)).keySet();
      findings.eachLine(mirrors, Copies::parse, copies -> check(copies, remote, findings));
      findings.checkBypasses(Stage.MIRRORS);
      return findings.andRefusalsOf(NAME);
    }

    private static void check(Copies copies, Set<ConnectPoint> remote, Findings findings) {
      ConnectPoint to = copies.to();
      copies.port().ifPresent(port -> findings.hasPort(new ConnectPoint(to.dpid(), port)));
      findings.hasPort(to);
      findings
          .linkOf(to)
          .ifPresent(
              far ->
                  findings.refuse(
                      "port "
                          + to
                          + " has a link to "
                          + far
                          + ", so receivers would get every packet twice; nothing is copied"));
      copies
          .traffic()
          .ifPresent(
              traffic ->
                  findings.checkHosts(
                      traffic, "only that address is copied, on the analyser's switch"));
      if (copies.isToItself(findings.topology())) {
        findings.refuse(
            "the host itself is at port "
                + to
                + ", and would get every packet twice; nothing is copied");
      }
      boolean follows = !copies.followed().isEmpty();
      findings.checkSwitches(
          sw -> !sw.hasStages() && (follows || sw.id().equals(to.dpid())),
          follows ? "copies are neither made nor carried there" : "nothing is copied");
      if (follows && !remote.contains(to)) {
        findings.warn(
            "only "
                + MirrorRules.MAX_REMOTE
                + " analysers can get copies from other switches, so this line does not follow its host");
      }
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
    RuleReconciler reconciler = new RuleReconciler(context, NAME, RuleList::dependsOn);
    NamedHosts hosts = new NamedHosts(context);
    context.configure(
        Settings.DEFAULT,
        settings -> {
          List<Copies> mirrors = Settings.parse(settings.mirrors);
          hosts.follow(mirrors.stream().flatMap(copies -> copies.traffic().stream()));
          // The rules of all switches follow from the same paths, so these are computed once per
          // topology.
          AtomicReference<MirrorRules> cached = new AtomicReference<>();
          reconciler.want(
              (sw, topology) -> {
                if (cached.get() == null || !cached.get().isFor(topology)) {
                  cached.set(new MirrorRules(mirrors, hosts, topology));
                }
                return DesiredRules.of(cached.get().on(sw, context.network()));
              });
        });
    context.intercept(new PacketOutCopies(context));
  }
}
