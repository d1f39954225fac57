package io.vantage.server.switches;

import io.vantage.concurrent.Async;
import io.vantage.concurrent.Repeater;
import io.vantage.concurrent.WarningLimiter;
import io.vantage.model.DatapathId;
import io.vantage.network.GatewayMode;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkView;
import io.vantage.network.topology.Topology;
import java.io.IOException;
import java.net.InetAddress;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the fail mode of our bridges {@code secure}, wherever this replica can reach their
 * database. In any other mode, Open vSwitch deletes all rules 15 seconds after it has lost its
 * controller, and forwards everything.
 *
 * <p>Open vSwitch keeps the rules of a bridge when its fail mode changes, as long as the bridge has
 * a controller (ovs-vswitchd.conf.db(5)). Bridges without one are left alone, and so are those of
 * an external controller, for which Vantage enforces nothing. Thread-safe.
 */
public final class FailModeGuard implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(FailModeGuard.class);

  /** How often a database that was out of reach is tried again. */
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(30);

  private static final List<List<?>> IS_OPEN =
      List.of(
          List.of("fail_mode", "!=", "secure"),
          List.of("controller", "!=", List.of("set", List.of())));

  private final NetworkView view;
  private final Function<DatapathId, Optional<InetAddress>> origins;
  private final Path socket;
  private final ScheduledExecutorService thread = Async.thread("fail-mode");
  private final Repeater work = new Repeater(thread, Duration.ofMillis(50), this::work);
  private final Repeater retry = new Repeater(thread, RETRY_INTERVAL, this::requestAll);
  private final WarningLimiter warnings = new WarningLimiter(LOG, 5, Duration.ofHours(1));
  private final Set<DatapathId> newSwitches = ConcurrentHashMap.newKeySet();
  private final Set<SocketAddress> changed = ConcurrentHashMap.newKeySet();

  /** The databases that have answered, and are being monitored. */
  private final Set<SocketAddress> reachable = ConcurrentHashMap.newKeySet();

  private final Map<SocketAddress, Thread> monitors = new ConcurrentHashMap<>();

  /**
   * Creates the guard, which starts at once.
   *
   * @param origins returns the address from which a switch is connected to this replica
   * @param socket the socket of the database on this machine
   */
  public FailModeGuard(
      NetworkView view, Function<DatapathId, Optional<InetAddress>> origins, Path socket) {
    this.view = view;
    this.origins = origins;
    this.socket = socket;
    view.subscribe((partition, index, event) -> {
      if (event instanceof NetworkEvent.SwitchChanged each && each.sw().connected()) {
        newSwitches.add(each.sw().id());
        work.wake();
      } else if (event instanceof NetworkEvent.ConfigurationChanged each
          && each.key().equals(GatewayMode.KEY)) {
        Async.tryExecute(thread, this::requestAll);
      }
    });
    thread.execute(this::requestAll);
  }

  /** Checks all switches, and ends the monitors that none needs. Returns whether there are any. */
  private boolean requestAll() {
    Set<DatapathId> connected = view.topology().connected();
    Set<SocketAddress> needed =
        connected.stream().flatMap(this::databasesOf).collect(Collectors.toSet());
    monitors.forEach((address, monitor) -> {
      if (!needed.contains(address)) {
        monitor.interrupt();
      }
    });
    newSwitches.addAll(connected);
    work.wake();
    return !connected.isEmpty();
  }

  private Stream<SocketAddress> databasesOf(DatapathId dpid) {
    return origins.apply(dpid).filter(any -> !GatewayMode.isOn(view)).stream()
        .flatMap(origin -> Ovsdb.addresses(socket, origin).stream());
  }

  private boolean work() {
    for (DatapathId dpid : List.copyOf(newSwitches)) {
      newSwitches.remove(dpid);
      retry.wake(); // The switch may not have connected to this replica yet.
      databasesOf(dpid)
          .forEach(address -> {
            changed.add(address);
            monitors.computeIfAbsent(
                address,
                first -> Thread.ofVirtual().name("ovsdb-monitor").start(() -> monitor(address)));
          });
    }
    for (SocketAddress address : List.copyOf(changed)) {
      changed.remove(address);
      if (reachable.contains(address) && !GatewayMode.isOn(view)) {
        secureBridgesAt(address);
      }
    }
    return false;
  }

  private void monitor(SocketAddress address) {
    try (Ovsdb database = new Ovsdb(address)) {
      database.monitor(
          "Bridge",
          List.of("fail_mode", "controller"),
          () -> {
            reachable.add(address);
            changed.add(address);
            work.wake();
          });
    } catch (IOException e) {
      LOG.debug("no database of Open vSwitch answers at {}: {}", address, e.toString());
    } finally {
      reachable.remove(address);
      monitors.remove(address);
    }
  }

  private void secureBridgesAt(SocketAddress address) {
    try (Ovsdb database = new Ovsdb(address)) {
      Map<String, Object> select = new HashMap<>(Ovsdb.select("Bridge", "datapath_id"));
      select.put("where", IS_OPEN);
      Set<String> open = column(database, select, "datapath_id");
      Set<String> macs =
          open.isEmpty()
              ? Set.of()
              : column(database, Ovsdb.select("Interface", "mac_in_use"), "mac_in_use");
      Topology topology = view.topology();
      for (DatapathId dpid : topology.connected()) {
        // Another controller's bridge on this machine may have the same datapath ID.
        if (open.contains(dpid.toString())
            && topology.portsOf(dpid).stream()
                .anyMatch(port -> macs.contains(port.mac().toString()))) {
          secure(database, dpid);
        }
      }
    } catch (IOException | RefusedException e) {
      warnings.warn("cannot set the fail mode of the bridges at {}: {}", address, e.toString());
    }
  }

  private static Set<String> column(Ovsdb database, Map<String, ?> select, String name)
      throws IOException {
    return database
        .transact(List.of(select))
        .at("/0/rows")
        .valueStream()
        .map(row -> row.path(name).asString(""))
        .collect(Collectors.toSet());
  }

  private static void secure(Ovsdb database, DatapathId dpid) throws IOException {
    List<?> where =
        Stream.concat(IS_OPEN.stream(), Stream.of(List.of("datapath_id", "==", dpid.toString())))
            .toList();
    Map<String, ?> update =
        Map.of(
            "op",
            "update",
            "table",
            "Bridge",
            "where",
            where,
            "row",
            Map.of("fail_mode", "secure"));
    if (database.transact(List.of(update)).at("/0/count").asInt(0) > 0) {
      LOG.info(
          "switch {} now has the fail mode secure, so that it keeps its rules without a controller",
          dpid);
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
    monitors.values().forEach(Thread::interrupt);
  }
}
