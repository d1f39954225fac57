package io.vantage.server.admin;

import com.google.common.collect.Maps;
import com.google.common.net.InetAddresses;
import io.vantage.model.Host;
import io.vantage.network.topology.Topology;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.HostName;
import io.vantage.server.apps.AppControl;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** Finds the host that a request names, and explains why it may be unknown. */
public record HostFinder(ReplicatedState state, AppControl apps) {
  /**
   * Returns a host. If it is on several VLANs, this is the entry that was learned last.
   *
   * @param unknown returns the error for an unknown host, given a list of the known ones
   */
  public Host find(HostName name, Function<String, ApiException> unknown) {
    Topology topology = state.topology();
    Optional<Host> host =
        name.address().isPresent()
            ? topology.hostByAddress(name.address().get())
            : topology.hostsWith(name.mac().orElseThrow()).stream()
                .max(Comparator.comparingLong(Host::sinceMillis));
    return host.orElseThrow(
        () -> unknown.apply(ApiException.listExisting(namesLike(name)) + hint()));
  }

  /** Returns the addresses of all hosts, of the same kind as the given name. */
  private List<?> namesLike(HostName name) {
    Stream<Host> hosts = state.topology().hosts().stream();
    return name.address().isEmpty()
        ? hosts.map(Host::mac).toList()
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
        : ". The app 'forwarding' learns hosts only from packets that these apps do not handle: "
            + String.join(", ", installed);
  }
}
