package io.vantage.apps.portsecurity;

import io.vantage.apps.facts.VirtualAddress;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.IpPrefix;
import io.vantage.model.MacAddress;
import io.vantage.model.Port;
import io.vantage.model.PortNumbers;
import io.vantage.model.packet.Frames;
import io.vantage.network.PortAlarm;
import io.vantage.network.names.PortRef;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.AppMap;
import io.vantage.northbound.Facts;
import io.vantage.northbound.Input;
import io.vantage.northbound.InternalContext;
import io.vantage.northbound.Recomputation;
import java.net.InetAddress;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which addresses belong to which port. Only the master of a switch adds to those of its
 * ports. Thread-safe.
 */
final class Bindings implements Input {
  private static final int MAX_PER_PORT = 64;

  volatile List<PortLine> lines = List.of();

  private final InternalContext context;
  private final AppMap<Binding> stored;
  private final Facts<VirtualAddress> ofApps;
  private final Map<String, Binding> learned = new ConcurrentHashMap<>();

  /**
   * A port learns one address at a time, or it could take several before the first is committed.
   */
  private final Set<ConnectPoint> committing = ConcurrentHashMap.newKeySet();

  Bindings(InternalContext context) {
    this.context = context;
    this.stored = context.map("bindings", Binding::text, Binding::parse);
    this.ofApps = new Facts<>(context, VirtualAddress.class);
  }

  @Override
  public void watch(InternalContext app, Recomputation rules) {
    stored.onChange((address, binding) -> {
      Binding before =
          binding.isPresent() ? learned.put(address, binding.get()) : learned.remove(address);
      Stream.concat(Stream.ofNullable(before), binding.stream())
          .forEach(each -> rules.request(each.port().dpid()));
    });
  }

  private Stream<PortLine> linesOf(ConnectPoint port) {
    List<PortRef> refs = PortRef.allOf(port, context.network().topology());
    return lines.stream().filter(line -> !Collections.disjoint(line.ports(), refs));
  }

  boolean isTrusted(ConnectPoint port) {
    Topology topology = context.network().topology();
    return !PortNumbers.isOrdinary(port.port())
        || (topology.hasLinkFrom(port) && topology.hasLinkTo(port))
        || linesOf(port).anyMatch(line -> line.sender().isEmpty());
  }

  private List<Binding> learnedAt(ConnectPoint port) {
    return learned.values().stream()
        .filter(each -> each.port().equals(port) && isValid(each))
        .toList();
  }

  /** Returns who may send at a port. It is empty until the port has learned a MAC address. */
  List<Sender> sendersAt(ConnectPoint port) {
    List<Binding> own = learnedAt(port);
    Stream<Sender> seen =
        own.stream()
            .filter(each -> each.ip().isEmpty())
            .map(each -> new Sender(each.mac(), Set.of(), /* mayLearn= */ true));
    return Stream.concat(linesOf(port).flatMap(line -> line.sender().stream()), seen)
        .map(sender -> sender.mayLearn() ? withAddresses(sender.mac(), own) : sender)
        .toList();
  }

  private static Sender withAddresses(MacAddress mac, List<Binding> bindings) {
    return new Sender(
        mac,
        bindings.stream()
            .filter(each -> each.mac().equals(mac))
            .flatMap(each -> each.ip().stream())
            .map(IpPrefix::of)
            .collect(Collectors.toSet()),
        /* mayLearn= */ true);
  }

  /**
   * A binding ends with its port, or when the settings decide otherwise. It outlasts a port that is
   * down, because a host can cause that.
   */
  private boolean isValid(Binding binding) {
    Port port = context.network().topology().ports().get(binding.port());
    if (port == null || !port.mac().equals(binding.portMac()) || isTrusted(binding.port())) {
      return false;
    }
    boolean isConfigured =
        lines.stream()
            .flatMap(line -> line.sender().stream())
            .anyMatch(sender -> binding.ip().filter(sender::reserves).isPresent());
    boolean isDecidedByLine =
        linesOf(binding.port()).findAny().isPresent()
            || lines.stream()
                .flatMap(line -> line.sender().stream())
                .anyMatch(sender -> sender.mac().equals(binding.mac()));
    return !isConfigured
        && (!isDecidedByLine
            || (binding.ip().isPresent()
                && linesOf(binding.port())
                    .flatMap(line -> line.sender().stream())
                    .anyMatch(sender -> sender.mayLearn() && sender.mac().equals(binding.mac()))));
  }

  /**
   * Removes the ended bindings of a switch, and binds its known hosts. They were there before the
   * app started, or the DHCP server has given them their addresses, because the switch lets no
   * other claim pass.
   */
  void update(DatapathId dpid, Topology topology) {
    learned.values().stream()
        .filter(each -> each.port().dpid().equals(dpid) && !isValid(each))
        .forEach(
            each -> stored.update(each.address(), now -> now.filter(other -> !other.equals(each))));
    for (Port port : topology.portsOf(dpid)) {
      List<Binding> own = learnedAt(port.connectPoint());
      topology.hostsAt(port.connectPoint()).stream()
          .filter(any -> port.up())
          .flatMap(host ->
              Stream.concat(
                  Stream.of(Binding.of(port, host.mac(), Optional.empty())),
                  host.addresses().stream()
                      .map(ip -> Binding.of(port, host.mac(), Optional.of(ip)))))
          .filter(each -> !own.contains(each) && isValid(each) && !isInUse(each))
          .distinct()
          .limit(Math.max(0, MAX_PER_PORT - own.size()))
          .forEach(each -> stored.put(each.address(), each));
    }
  }

  /** Returns whether an app or a host at another working port has the address. */
  private boolean isInUse(Binding binding) {
    Topology topology = context.network().topology();
    return Frames.isOwn(binding.mac())
        || ofApps.all().stream().anyMatch(each -> binding.ip().equals(Optional.of(each.address())))
        || binding
            .ip()
            .map(topology::hostsWith)
            .orElseGet(() -> topology.hostsWith(binding.mac()))
            .stream()
            .anyMatch(host ->
                topology.isUp(host.location())
                    && !(isSuspect(host.location()) && !isSuspect(binding.port()))
                    && !(host.location().equals(binding.port())
                        && host.mac().equals(binding.mac())));
  }

  /** An address that is disputed when the app starts goes to the port that has had it first. */
  private boolean isSuspect(ConnectPoint port) {
    return PortAlarm.at(
            PortAlarm.Kind.ADDRESS_CONFLICT, port, context.network(), context.clock().millis())
        .isPresent();
  }

  /**
   * Starts to bind the addresses of a frame to its port, if they are the first there.
   *
   * @return false if the port may not use them
   */
  boolean claim(Port port, MacAddress mac, Optional<InetAddress> ip) {
    if (committing.contains(port.connectPoint())) {
      return true;
    }
    List<Sender> senders = sendersAt(port.connectPoint());
    if (senders.isEmpty()) {
      return !mac.isMulticast() && bind(Binding.of(port, mac, Optional.empty()));
    }
    return senders.stream()
        .filter(sender -> sender.mac().equals(mac))
        .anyMatch(sender ->
            ip.map(sender::has).orElse(true)
                || (sender.openRanges().anyMatch(range -> range.contains(ip.get()))
                    && bind(Binding.of(port, mac, ip))));
  }

  private boolean bind(Binding binding) {
    Optional<AppMap.Versioned<Binding>> before = stored.versioned(binding.address());
    if (before
            .map(AppMap.Versioned::value)
            .filter(other -> !other.equals(binding) && isValid(other))
            .isPresent()
        || !isValid(binding)
        || isInUse(binding)) {

      return false;
    }
    if (committing.add(binding.port())) {
      var _ =
          stored
              .putIf(binding.address(), binding, before.map(AppMap.Versioned::version).orElse(0L))
              .whenComplete((done, error) -> committing.remove(binding.port()));
    }
    return true;
  }
}
