package io.vantage.server.admin;

import com.google.common.collect.Maps;
import com.google.common.net.InetAddresses;
import io.vantage.concurrent.Async;
import io.vantage.model.Host;
import io.vantage.model.MacAddress;
import io.vantage.network.GatewayMode;
import io.vantage.network.names.DeclaredHost;
import io.vantage.network.names.HostAddresses;
import io.vantage.network.names.Names;
import io.vantage.network.topology.Topology;
import io.vantage.runtime.hosts.HostProbes;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.HostName;
import io.vantage.server.apps.AppControl;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/** Finds the host that a request names, and explains why it may be unknown. */
public record HostFinder(ReplicatedState state, AppControl apps, HostProbes probes) {
  private static final int ARP_ATTEMPTS = 5;

  /** How long silent hosts get to answer, and to be stored. */
  private static final Duration SEARCH_TIME = Duration.ofMillis(700);

  /**
   * Returns the MAC address that a name stands for, or the address itself. A plain Mininet declares
   * no hosts, so h5 then stands for 10.0.0.5.
   *
   * @throws UnknownNameException if the name is unknown or ambiguous
   */
  public HostName resolve(HostName host, Names names) {
    if (!Names.isName(host.text())) {
      return host;
    }
    Optional<InetAddress> guess =
        new HostAddresses(state.view(), names).assumedAddress(host.text());
    return guess.isPresent()
        ? new HostName(host.text(), Optional.empty(), guess)
        : new HostName(
            host.text(),
            Optional.of(MacAddress.parse(names.resolve(Names.Kind.HOST, host.text()))),
            Optional.empty());
  }

  /**
   * Returns the entries of a resolved host, the latest first. There is one for each VLAN, and for
   * each host that claims the address.
   */
  public List<Host> entries(HostName resolved) {
    Topology topology = state.topology();
    return resolved
        .mac()
        .map(topology::hostsWith)
        .orElseGet(() -> topology.hostsWith(resolved.address().orElseThrow()))
        .stream()
        .sorted(Comparator.comparingLong(Host::sinceMillis).reversed())
        .toList();
  }

  /** Returns what the inventory says about a resolved host. */
  public Optional<DeclaredHost> declaration(HostName resolved) {
    return DeclaredHost.all(state.view()).stream()
        .filter(host ->
            resolved
                .mac()
                .map(host.mac()::equals)
                .orElse(host.address().equals(resolved.address())))
        .findFirst();
  }

  /**
   * Asks for the hosts whose addresses are not known yet, with ARP or neighbour discovery, and
   * waits briefly for them.
   */
  public void search(Collection<HostName> hosts) {
    Names names = state.names();
    Map<HostName, InetAddress> silent = new LinkedHashMap<>();
    for (HostName given : hosts) {
      HostName host = resolve(given, names);
      if (!hasAddress(host)) {
        host.address()
            .or(() -> declaration(host).flatMap(DeclaredHost::address))
            .ifPresent(address -> silent.put(host, address));
      }
    }
    silent.values().stream().distinct().forEach(probes::search);
    // Wait for the hosts themselves, because another host with the same address may answer first.
    Async.until(() -> silent.keySet().stream().allMatch(this::hasAddress), SEARCH_TIME).join();
  }

  /** Returns whether a host is known with an address at which others can reach it. */
  boolean hasAddress(HostName resolved) {
    List<Host> entries = entries(resolved);
    return resolved.address().isPresent() ? !entries.isEmpty() : !addresses(entries).isEmpty();
  }

  /**
   * Returns the only IPv4 or IPv6 address of a named host, after a search if the host has been
   * silent.
   */
  public String addressOf(String name, boolean isV4) {
    search(List.of(HostName.parse(name)));
    return InetAddresses.toAddrString(state.hostAddresses().ip(name, isV4));
  }

  /**
   * Asks hosts whether they have the addresses that were used for their names, and returns a
   * warning for each that does not answer.
   */
  public List<String> warningsAbout(HostAddresses addresses) {
    Map<InetAddress, String> used = addresses.used();
    if (used.isEmpty() || GatewayMode.isOn(state.view())) {
      return List.of();
    }
    Names names = state.names();
    Map<InetAddress, HostName> owners =
        Maps.toMap(used.keySet(), address -> resolve(HostName.parse(used.get(address)), names));
    search(owners.values());
    return unanswered(owners.keySet(), address -> confirm(owners.get(address), address)).stream()
        .map(address ->
            "Vantage cannot confirm that %s has the address %s, which was used for its name. If it has another address now, write that one"
                .formatted(used.get(address), InetAddresses.toAddrString(address)))
        .toList();
  }

  private CompletableFuture<Boolean> confirm(HostName resolved, InetAddress address) {
    return entries(resolved).stream()
        .findFirst()
        .map(host -> probes.confirm(host, address))
        .orElse(CompletableFuture.completedFuture(false));
  }

  /** Probes whether a host still has an address. */
  boolean answers(Host host, InetAddress address) {
    return unanswered(Set.of(address), each -> probes.confirm(host, each)).isEmpty();
  }

  /** Probes all addresses at once, and returns those for which no attempt gets an answer. */
  private static Set<InetAddress> unanswered(
      Set<InetAddress> addresses, Function<InetAddress, CompletableFuture<Boolean>> probe) {
    Set<InetAddress> silent = new LinkedHashSet<>(addresses);
    for (int attempt = 0; attempt < ARP_ATTEMPTS; attempt++) {
      Map<InetAddress, CompletableFuture<Boolean>> answers = Maps.toMap(silent, probe::apply);
      silent.removeIf(address -> answers.get(address).join());
    }
    return silent;
  }

  /** Returns the addresses of a host except its link-local ones, IPv4 first. */
  public static List<InetAddress> addresses(List<Host> entries) {
    return entries.stream()
        .flatMap(host -> host.addresses().stream())
        .filter(address -> !address.isLinkLocalAddress())
        .distinct()
        .sorted(
            Comparator.comparing((InetAddress address) -> address.getAddress().length)
                .thenComparing(InetAddress::getHostAddress))
        .toList();
  }

  /**
   * Returns the MAC address of a host, which need not be known unless it is given by its IP
   * address.
   */
  public MacAddress macOf(HostName host) {
    search(List.of(host));
    return resolve(host, state.names())
        .mac()
        .orElseGet(() ->
            find(host, known -> ApiException.notFound("no host " + host + ". " + known)).mac());
  }

  /**
   * Returns a host. If it is on several VLANs, this is the entry that was learned last.
   *
   * @param unknown returns the error for an unknown host, given a list of the known ones
   */
  public Host find(HostName given, Function<String, ApiException> unknown) {
    HostName name = resolve(given, state.names());
    Optional<Host> host =
        name.address()
            .flatMap(state.topology()::hostByAddress)
            .or(() -> entries(name).stream().findFirst());
    return host.orElseThrow(
        () -> unknown.apply(ApiException.listExisting(namesLike(name)) + hint()));
  }

  /** Returns the addresses of all hosts, of the same kind as the given name. */
  private List<?> namesLike(HostName name) {
    Stream<Host> hosts = state.topology().hosts().stream();
    Names names = state.names();
    return name.address().isEmpty()
        ? hosts.map(host -> names.label(Names.Kind.HOST, host.mac())).toList()
        : hosts
            .flatMap(host -> host.addresses().stream())
            .filter(name.address().get().getClass()::isInstance)
            .map(InetAddresses::toAddrString)
            .toList();
  }

  /**
   * Returns a hint to append to an error message if no host is known and installed apps are
   * running. Those apps may consume the packets from which hosts are learned.
   */
  public String hint() {
    Set<String> installed =
        Maps.filterValues(apps.list(), app -> app.run() && !app.isBuiltIn()).keySet();
    return installed.isEmpty() || !state.topology().hosts().isEmpty()
        ? ""
        : ". Vantage learns hosts only from packets that these apps do not handle: "
            + String.join(", ", installed);
  }
}
