package io.vantage.apps.portsecurity;

import com.google.auto.service.AutoService;
import io.vantage.apps.policy.Findings;
import io.vantage.apps.support.SettingLine;
import io.vantage.network.NetworkView;
import io.vantage.northbound.App;
import io.vantage.northbound.CheckedSettings;
import io.vantage.northbound.CheckedSettings.Finding;
import io.vantage.northbound.InternalApp;
import io.vantage.northbound.InternalContext;
import java.util.List;
import java.util.Optional;

/**
 * Binds MAC and IP addresses to the ports of hosts, and lets the switches drop frames from all
 * others, as OVN's {@code port_security} does. The addresses are configured, leased by the DHCP
 * server, or the first that a port uses.
 */
@AutoService(App.class)
public final class PortSecurity implements InternalApp {
  public static final String NAME = "port-security";
  private static final int MAX_LINES = 1000;

  /**
   * The settings of the app.
   *
   * @param bindings lines such as {@code ports=1/3 mac=00:00:00:00:00:01 ip=10.0.0.1} or {@code
   *     trusted ports=1/4}. All other ports keep the addresses that they use first
   */
  public record Settings(List<String> bindings) implements CheckedSettings {
    public static final Settings DEFAULT = new Settings(List.of());

    public Settings {
      var _ = parse(bindings);
      bindings = List.copyOf(bindings);
    }

    private static List<PortLine> parse(List<String> lines) {
      return SettingLine.parseAll("bindings", lines, MAX_LINES, PortLine::parse);
    }

    @Override
    public List<Finding> check(NetworkView network) {
      Findings findings = new Findings(network, "bindings");
      findings.forEachLine(
          bindings,
          PortLine::parse,
          line ->
              line.ports().stream()
                  .sorted()
                  .flatMap(port -> findings.findPort(port).stream())
                  .filter(port -> findings.peerPortOf(port).isPresent())
                  .forEach(port ->
                      findings.warn("port " + port + " has a link, and links are trusted")));
      findings.checkSwitches("Nothing is forwarded there");
      return findings.finish(NAME);
    }
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public String description() {
    return "Protects against address spoofing.";
  }

  @Override
  public Optional<Record> defaultSettings() {
    return Optional.of(Settings.DEFAULT);
  }

  @Override
  public void start(InternalContext context) {
    PortGuard guard = new PortGuard(context);
    context.configure(
        Settings.DEFAULT, settings -> guard.configure(Settings.parse(settings.bindings)));
  }
}
