package io.vantage.testbed.wan;

import static io.vantage.model.InvalidFieldException.checkField;

import io.vantage.model.DatapathId;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.schema.Role;
import io.vantage.server.http.Authenticator;
import io.vantage.server.http.HttpServer;
import io.vantage.server.http.RequestBinder;
import io.vantage.server.http.RouteTable;
import io.vantage.server.local.LocalReplica;
import io.vantage.server.local.RelayAddresses;
import io.vantage.testbed.topology.Coordinates;
import io.vantage.testbed.topology.Sites;
import io.vantage.testbed.topology.TopologySpec.SwitchNode;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Emulates the wide-area network between the replicas of a local cluster and the switches of a
 * topology. Each replica is at the site of a switch, and messages take the shortest path.
 */
public final class WanEmulator implements WanApi, AutoCloseable {
  /**
   * The origins that may call the API from a browser. The web UI of a local replica may show and
   * change the delays.
   */
  private static final Pattern LOCAL_WEB_UI =
      Pattern.compile("http://(localhost|127(\\.[0-9]+){3}):" + LocalReplica.HTTP_PORT);

  private final Sites sites;
  private final int[] replicaSites;

  /** The names of the endpoints: first the replica IDs, and then the datapath IDs. */
  private final List<String> names;

  private final Wan wan;
  private final TcpRelay relay;
  private final HttpServer api;

  /**
   * Starts relaying for the replicas r1, r2 and so on, which may start later. It also serves the
   * control API at {@link RelayAddresses#CONTROL_URL}.
   *
   * @param replicaSites for each replica, the number of the switch next to it
   * @throws java.io.UncheckedIOException if it cannot listen on an address
   */
  public WanEmulator(Sites sites, int[] replicaSites) {
    this.sites = sites;
    this.replicaSites = replicaSites.clone();
    this.names =
        Stream.concat(
                IntStream.rangeClosed(1, replicaSites.length).mapToObj(r -> "r" + r),
                sites.topology().switches().stream().map(WanEmulator::name))
            .toList();
    this.wan = new Wan(sites.delaysTo(replicaSites));
    this.relay = new TcpRelay(wan, routes());
    try {
      this.api =
          new HttpServer(
              RelayAddresses.CONTROL_HOST,
              RelayAddresses.CONTROL_PORT,
              name -> false,
              origin -> LOCAL_WEB_UI.matcher(origin).matches(),
              Optional.empty(),
              this::register);
    } catch (UncheckedIOException e) {
      relay.close();
      throw e;
    }
  }

  private void register(RouteTable routes) {
    RequestBinder.serveAll(routes, WanApi.class, this);
    // A browser asks this before it sends a change to another origin.
    routes.add(
        "OPTIONS",
        "/<path>",
        new Authenticator.MinimumRole(Role.ANYONE),
        exchange -> {
          exchange.setHeader("Access-Control-Allow-Methods", "PUT, DELETE");
          exchange.setHeader("Access-Control-Allow-Headers", "Content-Type");
        });
  }

  private static String name(SwitchNode sw) {
    return new DatapathId(sw.datapathId()).toString();
  }

  private List<TcpRelay.Route> routes() {
    List<TcpRelay.Route> routes = new ArrayList<>();
    for (int to = 0; to < replicaSites.length; to++) {
      String target = new LocalReplica(to + 1, Path.of("")).host();
      for (int from = 0; from < names.size(); from++) {
        if (from != to) {
          InetSocketAddress listen = address(from, to);
          InetSocketAddress exit = new InetSocketAddress(target, listen.getPort());
          routes.add(new TcpRelay.Route(from, to, listen, exit));
        }
      }
    }
    return routes;
  }

  /** Returns the address at which an endpoint reaches a replica. */
  private InetSocketAddress address(int from, int to) {
    return wan.isReplica(from)
        ? new InetSocketAddress(
            RelayAddresses.betweenReplicas(from + 1, to + 1), LocalReplica.RAFT_PORT)
        : new InetSocketAddress(
            RelayAddresses.fromSwitch(DatapathId.parse(names.get(from)), to + 1),
            LocalReplica.OPENFLOW_PORT);
  }

  public Wan wan() {
    return wan;
  }

  /** Returns the name of the site of a replica (numbered from 0), for example Chicago. */
  public String site(int replica) {
    return sites.label(replicaSites[replica]);
  }

  /** Returns the addresses at which a switch reaches the replicas, in the order of the replicas. */
  public List<InetSocketAddress> controllers(SwitchNode sw) {
    int from = endpointNumber(name(sw));
    return IntStream.range(0, replicaSites.length).mapToObj(to -> address(from, to)).toList();
  }

  // ---- the API

  @Override
  public synchronized WanStatus changeEndpoint(String name, WanChange change) {
    int end = endpointNumber(name);
    checkField(change.mbps().isEmpty(), "mbps", "applies only to a path");
    if (change.extraMs().isPresent() && !wan.isReplica(end)) {
      throw ApiException.badRequest(
          "extraMs", "applies to replicas only. For a switch, name a path");
    }
    change.extraMs().ifPresent(millis -> wan.delay(end, millis));
    change.cut().ifPresent(isCut -> wan.cut(end, isCut));
    return status();
  }

  @Override
  public synchronized WanStatus changePath(String a, String b, WanChange change) {
    int from = endpointNumber(a);
    int to = endpointNumber(b);
    if (from == to || !(wan.isReplica(from) || wan.isReplica(to))) {
      throw ApiException.badRequest(
          "path",
          "there is no path between %s and %s. One must be a replica"
              .formatted(names.get(from), names.get(to)));
    }
    Wan.Disturbance before = wan.disturbance(from, to);
    wan.disturb(
        from,
        to,
        new Wan.Disturbance(
            change.extraMs().orElse(before.extraMillis()),
            change.cut().orElse(before.cut()),
            change.mbps().orElse(before.megabitsPerSecond())));
    return status();
  }

  @Override
  public synchronized WanStatus heal() {
    wan.reset();
    return status();
  }

  /** Returns the number of the endpoint with this replica ID or datapath ID. */
  private int endpointNumber(String name) {
    int end = names.indexOf(name);
    try {
      end = end < 0 ? names.indexOf(DatapathId.parse(name).toString()) : end;
    } catch (IllegalArgumentException e) {
      // Neither a replica nor a datapath ID.
    }
    if (end < 0) {
      throw ApiException.notFound(
          "'%s' is neither a replica (%s to %s) nor a switch of this network"
              .formatted(name, names.get(0), names.get(replicaSites.length - 1)));
    }
    return end;
  }

  @Override
  public WanStatus status() {
    int replicas = replicaSites.length;
    List<WanReplica> all = new ArrayList<>();
    List<WanPath> paths = new ArrayList<>();
    List<WanPath> toSwitches = new ArrayList<>();
    for (int r = 0; r < replicas; r++) {
      all.add(new WanReplica(names.get(r), sites.label(replicaSites[r]), wan.extraMillis(r)));
      for (int other = r + 1; other < names.size(); other++) {
        if (wan.isReplica(other)) {
          paths.add(path(r, other));
        } else if (!wan.disturbance(r, other).equals(Wan.Disturbance.NONE)) {
          toSwitches.add(path(r, other));
        }
      }
    }
    paths.addAll(toSwitches);
    List<WanSwitch> switches = new ArrayList<>();
    for (int endpoint = replicas; endpoint < names.size(); endpoint++) {
      int end = endpoint;
      List<Double> rtts = IntStream.range(0, replicas).mapToObj(r -> rttMillis(end, r)).toList();
      String site = sites.label(endpoint - replicas);
      Optional<Coordinates> at = sites.topology().switches().get(endpoint - replicas).coordinates();
      switches.add(
          new WanSwitch(
              names.get(endpoint),
              site,
              at.map(Coordinates::latitude),
              at.map(Coordinates::longitude),
              rtts));
    }
    return new WanStatus(sites.name(), all, paths, switches);
  }

  private WanPath path(int a, int b) {
    Wan.Disturbance disturbance = wan.disturbance(a, b);
    return new WanPath(
        names.get(a),
        names.get(b),
        rounded(wan.baseMillis(a, b)),
        rounded(wan.conditions(a, b).delayNanos() / 1e6),
        rounded(wan.conditions(b, a).delayNanos() / 1e6),
        rttMillis(a, b),
        disturbance.cut(),
        disturbance.megabitsPerSecond());
  }

  private double rttMillis(int a, int b) {
    return rounded((wan.conditions(a, b).delayNanos() + wan.conditions(b, a).delayNanos()) / 1e6);
  }

  private static double rounded(double millis) {
    return Math.round(millis * 1000) / 1000.0;
  }

  @Override
  public void close() {
    api.close();
    relay.close();
  }
}
