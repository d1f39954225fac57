package io.vantage.network.names;

import com.google.common.net.InetAddresses;
import io.vantage.model.Host;
import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.AppStage;
import io.vantage.model.layout.Stage;
import io.vantage.network.AppTables;
import io.vantage.network.GatewayMode;
import io.vantage.network.NetworkView;
import io.vantage.network.topology.HostKey;
import io.vantage.network.topology.Topology;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the {@link Names} of a network. A name that a user has set comes first. Otherwise, switches
 * and ports name themselves, hosts have their {@linkplain DeclaredHost declared} names, and tables
 * are named after their {@link Stage} or their app.
 */
public final class NetworkNames {
  private static final Pattern MININET_HOST = Pattern.compile("h([1-9]\\d{0,5})");

  /** The address 10.0.0.0, from which Mininet numbers its hosts. */
  private static final int MININET_BASE = 10 << 24;

  private final NetworkView view;
  private final Topology topology;

  private final Function<Topology, List<Host>> hosts;

  private NetworkNames(NetworkView view, Function<Topology, List<Host>> hosts) {
    this.hosts = hosts;
    this.view = view;
    this.topology = view.topology();
  }

  /** Returns the current names. This is cheap, because they are read only when they are needed. */
  public static Names of(NetworkView view) {
    return new Names(kind -> new NetworkNames(view, Topology::hosts).read(kind));
  }

  /** Returns the same names for some hosts. It reads only these, and the rivals for their names. */
  public static Names of(NetworkView view, List<Host> some) {
    Function<Topology, List<Host>> withRivals =
        topology ->
            some.size() >= topology.hosts().size()
                ? topology.hosts()
                : some.stream()
                    .flatMap(host -> topology.hostsWith(host.mac()).stream())
                    .flatMap(host -> host.addresses().stream())
                    .distinct()
                    .flatMap(address -> topology.hostsWith(address).stream())
                    .sorted(Comparator.comparing(HostKey::of))
                    .toList();
    return new Names(kind -> new NetworkNames(view, withRivals).read(kind));
  }

  /**
   * Returns the configuration key of the name that a user sets, for example {@code name.table.20}.
   */
  public static String key(Names.Kind kind, Object id) {
    return "name." + kind + "." + id.toString().replace(':', '-').replace('/', '.');
  }

  /** Returns the address that Mininet gives a host by default, for example 10.0.0.5 for h5. */
  public static Optional<InetAddress> mininetAddress(String name) {
    return Optional.of(MININET_HOST.matcher(name))
        .filter(Matcher::matches)
        .map(host -> InetAddresses.fromInteger(MININET_BASE + Integer.parseInt(host.group(1))));
  }

  private Map<String, String> read(Names.Kind kind) {
    Map<String, String> names = new LinkedHashMap<>();
    switch (kind) {
      case SWITCH ->
          topology
              .switches()
              .forEach((id, sw) -> names.put(id.toString(), sw.description().datapath()));
      case PORT -> topology.ports().forEach((at, port) -> names.put(at.toString(), port.name()));
      case HOST -> addHosts(names);
      case TABLE -> addTables(names);
    }
    String prefix = key(kind, "");
    view.configuration()
        .forEach((key, name) -> {
          if (key.startsWith(prefix)) {
            names.put(key.substring(prefix.length()).replace('-', ':').replace('.', '/'), name);
          }
        });
    names.values().removeIf(name -> !Names.isName(name));
    return names;
  }

  private void addHosts(Map<String, String> names) {
    DeclaredHost.all(view)
        .forEach(host -> names.put(host.currentMac(topology).toString(), host.name()));
    if (names.isEmpty()) {
      hosts
          .apply(topology)
          .forEach(
              host -> guessedName(host).ifPresent(name -> names.put(host.mac().toString(), name)));
    }
  }

  /**
   * Guesses the name in a plain Mininet, from an address in 10.0.0.0/24 or one that equals the MAC
   * address, as with {@code mn --mac}.
   */
  private static Optional<String> guessedName(Host host) {
    return host.addresses().stream()
        .filter(Inet4Address.class::isInstance)
        .map(address -> InetAddresses.coerceToInteger(address) - MININET_BASE)
        .filter(number -> number < 256 || number == host.mac().value())
        .sorted()
        .map(number -> "h" + number)
        .filter(MININET_HOST.asMatchPredicate())
        .findFirst();
  }

  /** The tables have other purposes behind the gateway, and on switches that have few of them. */
  private void addTables(Map<String, String> names) {
    if (!GatewayMode.isOn(view)
        && topology.switches().values().stream().allMatch(SwitchInfo::hasAllTables)) {
      Stream.of(Stage.values())
          .forEach(stage -> names.put(Integer.toString(stage.number()), nameOf(stage)));
      AppTables.all(view)
          .forEach((table, app) ->
              names.put(table.toString(), names.containsValue(app) ? "app-" + app : app));
      if (!AppTables.all(view).isEmpty()) {
        Stream.of(AppStage.values())
            .forEach(stage -> names.put(Integer.toString(stage.number()), "apps-" + nameOf(stage)));
      }
    }
  }

  private static String nameOf(Enum<?> stage) {
    return stage.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
