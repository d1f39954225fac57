package io.vantage.apps.mirror;

import com.google.auto.service.AutoService;
import com.google.common.collect.Lists;
import io.vantage.apps.policy.Findings;
import io.vantage.apps.policy.Policy;
import io.vantage.apps.support.SettingLine;
import io.vantage.model.ConnectPoint;
import io.vantage.network.NetworkView;
import io.vantage.northbound.App;
import io.vantage.northbound.CheckedSettings;
import io.vantage.northbound.CheckedSettings.Finding;
import io.vantage.northbound.DesiredRules;
import io.vantage.northbound.InternalApp;
import io.vantage.northbound.InternalContext;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Makes switches send copies of selected packets to the port of an analyser, in addition to
 * forwarding them (port mirroring). Only packets that have passed the access list and the rate
 * limits are copied. The settings have one line of text per mirror, and the first mirror that
 * matches a packet applies. The packets of a host are copied on the host's own switch.
 */
@AutoService(App.class)
public final class Mirror implements InternalApp {
  static final String NAME = "mirror";
  private static final int MAX_MIRRORS = 500;

  /**
   * The settings of the app.
   *
   * @param mirrors the mirrors in order, such as {@code switch=1 port=2 to=5} or {@code switch=1
   *     host=10.0.0.7 to=5}
   */
  public record Settings(List<String> mirrors) implements CheckedSettings {
    public static final Settings DEFAULT = new Settings(List.of());

    public Settings {
      var _ = parse(mirrors);
      mirrors = List.copyOf(mirrors);
    }

    private static List<MirrorLine> parse(List<String> mirrors) {
      return SettingLine.parseAll("mirrors", mirrors, MAX_MIRRORS, MirrorLine::parse);
    }

    @Override
    public List<Finding> check(NetworkView network) {
      if (mirrors.isEmpty()) {
        return List.of();
      }
      Findings findings = new Findings(network, "mirrors");
      Set<ConnectPoint> remoteAnalysers =
          MirrorRules.assignPcpValues(MirrorLine.resolveAll(parse(mirrors), findings.topology()))
              .keySet();
      findings.forEachLine(
          mirrors,
          MirrorLine::parse,
          line -> {
            line.port().ifPresent(findings::findPort);
            findings.findPort(line.to());
            line.resolve(findings.topology())
                .ifPresent(spec -> check(spec, remoteAnalysers, findings));
          });
      findings.checkSwitches("Copies are neither made nor carried there");

      return findings.finish(NAME);
    }

    private static void check(
        MirrorSpec spec, Set<ConnectPoint> remoteAnalysers, Findings findings) {
      ConnectPoint to = spec.to();

      findings
          .peerPortOf(to)
          .ifPresent(peer ->
              findings.error(
                  "port "
                      + to
                      + " has a link to "
                      + peer
                      + ", so receivers would get every packet twice. Nothing is copied"));
      spec.traffic()
          .ifPresent(traffic ->
              findings.checkSelector(
                  traffic, "only that address is copied, on the analyser's switch"));
      if (spec.isAnalyserAMirroredHost(findings.topology())) {
        findings.error(
            "the host itself is at port "
                + to
                + ", and would get every packet twice. Nothing is copied");
      }
      if (!spec.mirroredHosts().isEmpty() && !remoteAnalysers.contains(to)) {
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
  public String description() {
    return "Copies traffic to an analyser.";
  }

  @Override
  public Optional<Record> defaultSettings() {
    return Optional.of(Settings.DEFAULT);
  }

  @Override
  public void start(InternalContext context) {
    Policy policy = new Policy(context, "the mirrors");
    context.configure(
        Settings.DEFAULT,
        settings -> {
          List<MirrorLine> mirrors = Settings.parse(settings.mirrors);
          policy.setLines(
              settings.mirrors,
              Lists.transform(mirrors, MirrorLine::cookie),
              mirrors.stream().flatMap(spec -> spec.traffic().stream()));
          // The rules of all switches depend on the same paths, so the paths are computed once per
          // topology.
          AtomicReference<MirrorRules> cached = new AtomicReference<>();
          policy.reconciler.setDesired((sw, topology) -> {
            if (cached.get() == null || !cached.get().isFor(topology)) {
              cached.set(
                  new MirrorRules(MirrorLine.resolveAll(mirrors, topology), policy, topology));
            }
            return DesiredRules.of(cached.get().rulesFor(sw));
          });
        });
    context.intercept(new PacketOutCopies(context));
  }
}
