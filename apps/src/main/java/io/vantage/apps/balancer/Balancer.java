package io.vantage.apps.balancer;

import com.google.auto.service.AutoService;
import io.vantage.apps.policy.Findings;
import io.vantage.apps.policy.SecondPass;
import io.vantage.apps.support.SettingLine;
import io.vantage.model.MacAddress;
import io.vantage.network.NetworkView;
import io.vantage.northbound.App;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.CheckedSettings;
import java.util.List;
import java.util.Optional;

/**
 * Distributes connections to virtual addresses over the hosts that serve them. The client's switch
 * selects a host through a group of type {@code SELECT}, rewrites the packets to the host's address
 * and sends them on their way; from the next switch on, they are forwarded like any others. The
 * host's switch restores the virtual address in the answers.
 *
 * <p>Where the switch can, rewritten packets take a {@link SecondPass} through its tables instead.
 */
@AutoService(App.class)
public final class Balancer implements App {
  /** MAC address of all virtual addresses, given to hosts that ask for one. */
  static final MacAddress MAC = MacAddress.parse("02:56:4e:54:47:42");

  static final String NAME = "balancer";

  private static final int MAX_SERVICES = 100;

  /**
   * The settings.
   *
   * @param services such as {@code dst=10.0.0.100 proto=tcp dport=80 to=10.0.0.1,10.0.0.2*3}
   * @param checkMillis interval between checks of a host
   * @param misses number of consecutive unanswered checks after which a host gets no more
   *     connections
   */
  public record Settings(List<String> services, int checkMillis, int misses)
      implements CheckedSettings {
    public static final Settings DEFAULT = new Settings(List.of(), 1000, 3);

    public Settings {
      Service.requireDistinct(parse(services));
      SettingLine.requireWithin("checkMillis", checkMillis, 100, 3_600_000);
      SettingLine.requireWithin("misses", misses, 1, 100);
      services = List.copyOf(services);
    }

    static List<Service> parse(List<String> services) {
      return SettingLine.each("services", services, MAX_SERVICES, Service::parse);
    }

    @Override
    public List<Finding> check(NetworkView network) {
      if (services.isEmpty()) {
        return List.of();
      }
      Findings findings = new Findings(network, "services");
      findings.eachLine(services, Service::parse, service -> service.check(findings));
      findings.checkSwitches(
          sw -> !sw.hasStages(), "hosts there can neither use services nor provide them");
      return findings.andRefusalsOf(NAME);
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
    new LoadBalancer(context).start();
  }
}
