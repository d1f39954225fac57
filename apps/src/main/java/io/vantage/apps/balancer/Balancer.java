package io.vantage.apps.balancer;

import com.google.auto.service.AutoService;
import io.vantage.apps.policy.Findings;
import io.vantage.apps.policy.SecondPass;
import io.vantage.apps.support.SettingLine;
import io.vantage.model.MacAddress;
import io.vantage.network.NetworkView;
import io.vantage.northbound.App;
import io.vantage.northbound.CheckedSettings;
import io.vantage.northbound.InternalApp;
import io.vantage.northbound.InternalContext;
import java.util.List;
import java.util.Optional;

/**
 * A load balancer. Clients connect to a virtual IP address, and the app distributes their
 * connections over several backend hosts. The client's switch selects a backend with a select
 * group, and rewrites the destination of the packets. From there on they are forwarded like any
 * other packets. The backend's switch restores the virtual address in the replies.
 *
 * <p>Rewritten packets take a {@link SecondPass} through the tables, so that the access list, rate
 * limits and mirrors apply to the real address.
 */
@AutoService(App.class)
public final class Balancer implements InternalApp {
  /** The MAC address of all virtual addresses. */
  static final MacAddress MAC = MacAddress.parse("02:56:4e:54:47:42");

  public static final String NAME = "balancer";

  private static final int MAX_SERVICES = 100;

  /**
   * The settings of the app.
   *
   * @param services one line per service, such as {@code dst=10.0.0.100 proto=tcp dport=80
   *     to=10.0.0.1,10.0.0.2*3}
   * @param checkMillis the interval between health checks of a backend
   * @param misses the number of consecutive unanswered checks after which a backend gets no more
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
      return SettingLine.parseAll("services", services, MAX_SERVICES, Service::parse);
    }

    @Override
    public List<Finding> check(NetworkView network) {
      if (services.isEmpty()) {
        return List.of();
      }
      Findings findings = new Findings(network, "services");
      findings.forEachLine(services, Service::parse, service -> service.check(findings));
      findings.checkSwitches("Hosts there can neither use services nor provide them");
      return findings.finish(NAME);
    }
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public String description() {
    return "Spreads connections over several servers.";
  }

  @Override
  public Optional<Record> defaultSettings() {
    return Optional.of(Settings.DEFAULT);
  }

  @Override
  public void start(InternalContext context) {
    new LoadBalancer(context).start();
  }
}
