package io.vantage.server.rest;

import com.google.common.collect.Maps;
import io.vantage.apps.router.DynamicRoutes;
import io.vantage.apps.router.IpRoute;
import io.vantage.apps.router.NextHopMonitor;
import io.vantage.apps.router.RouterApp;
import io.vantage.apps.router.RoutingTable;
import io.vantage.model.IpPrefix;
import io.vantage.network.Network;
import io.vantage.network.NetworkCommand;
import io.vantage.network.StateEntry;
import io.vantage.network.StateMap;
import io.vantage.network.names.Names;
import io.vantage.server.admin.Await;
import io.vantage.server.admin.HostFinder;
import io.vantage.server.admin.SwitchAccess;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.apps.RouteApi;
import io.vantage.server.apps.AppControl;
import io.vantage.server.apps.JsonSettings;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Serves the routes of the app "router". */
record RouteResource(Network network, AppControl apps, SwitchAccess access, HostFinder hosts)
    implements RouteApi {
  private static final int MAX_ATTEMPTS = 20;

  @Override
  public List<RouteResponse> listRoutes() {
    RouterApp.Settings settings = settings(apps);
    List<IpRoute> dynamic =
        dynamicRoutes().stream()
            .sorted(
                Comparator.comparing(
                        (IpRoute route) -> route.prefix().address().getAddress(),
                        Arrays::compareUnsigned)
                    .thenComparingInt(route -> route.prefix().length()))
            .toList();
    boolean isRouting = apps.list().get(RouterApp.NAME).run();
    RoutingTable table = settings.table(dynamic);
    Set<IpRoute> active = new HashSet<>(isRouting ? table.routes() : List.of());
    Set<InetAddress> answering = NextHopMonitor.answering(table, network.view());
    RoutingTable configured = settings.table(List.of());
    List<RouteResponse> all = new ArrayList<>();
    configured
        .subnets()
        .forEach(subnet ->
            all.add(
                new RouteResponse(
                    subnet.prefix().toString(), Optional.empty(), Origin.SUBNET, isRouting)));
    configured
        .routes()
        .forEach(route ->
            all.addAll(
                toResponses(route, Origin.STATIC, active.remove(route) ? answering : Set.of())));
    dynamic.forEach(route ->
        all.addAll(
            toResponses(route, Origin.DYNAMIC, active.contains(route) ? answering : Set.of())));
    return all;
  }

  /** Returns one row for each next hop, of which the first usable one is active. */
  private static List<RouteResponse> toResponses(
      IpRoute route, Origin origin, Set<InetAddress> usable) {
    return route.nextHops().stream()
        .map(via ->
            new RouteResponse(
                route.prefix().toString(),
                Optional.of(IpPrefix.of(via).toString()),
                origin,
                usable.contains(via) && via.equals(route.via(usable))))
        .toList();
  }

  @Override
  public RouteChangeResponse changeRoutes(RouteChangeRequest request) {
    RoutingTable table = settings(apps).table(List.of());
    Map<IpPrefix, Optional<IpRoute>> changes = new HashMap<>();
    forEach(
        "withdraw",
        request.withdraw(),
        prefix -> changes.put(IpPrefix.parse(prefix), Optional.empty()));
    forEach(
        "add",
        request.add(),
        added -> {
          IpRoute route = IpRoute.of(added.prefix(), nextHopsOf(added));
          table.requireUsable(route);
          changes.put(route.prefix(), Optional.of(route));
        });
    int total = apply(changes, dynamicRoutes()).size();
    if (total > DynamicRoutes.MAX) {
      throw ApiException.badRequest(
          "add", "would make %d routes. At most %d fit".formatted(total, DynamicRoutes.MAX));
    }
    Map<String, Map<IpPrefix, Optional<IpRoute>>> byShard = new TreeMap<>();
    changes.forEach((prefix, route) ->
        byShard
            .computeIfAbsent(DynamicRoutes.shardOf(prefix), shard -> new HashMap<>())
            .put(prefix, route));
    for (int attempt = 0; !byShard.isEmpty(); attempt++) {
      if (attempt == MAX_ATTEMPTS) {
        throw ApiException.conflict("other clients keep changing the routes. Try again");
      }
      Map<String, CompletableFuture<Boolean>> commits =
          Maps.toMap(byShard.keySet(), shard -> commit(shard, byShard.get(shard)));
      byShard.keySet().removeIf(shard -> Await.commit(commits.get(shard)));
    }
    return new RouteChangeResponse(total, access.withWarningIfNotInForce(List.of()));
  }

  /** Returns the next hops of a route, with addresses in place of names. */
  private String nextHopsOf(NewRoute route) {
    return Stream.of(route.via().split(",", -1))
        .map(via ->
            Names.isName(via) ? hosts.addressOf(via, IpPrefix.parse(route.prefix()).isV4()) : via)
        .collect(Collectors.joining(","));
  }

  /** Changes one shard, and completes with false if somebody else has changed it meanwhile. */
  private CompletableFuture<Boolean> commit(
      String shard, Map<IpPrefix, Optional<IpRoute>> changes) {
    Optional<StateEntry> stored = shards().get(shard);
    Collection<IpRoute> routes =
        apply(changes, DynamicRoutes.decode(stored.map(StateEntry::value).orElse("")));
    return shards()
        .compareAndSet(
            shard,
            stored.map(StateEntry::version).orElse(NetworkCommand.PutState.ABSENT),
            Optional.of(DynamicRoutes.encode(routes)));
  }

  private static Collection<IpRoute> apply(
      Map<IpPrefix, Optional<IpRoute>> changes, List<IpRoute> routes) {
    return Stream.concat(
            routes.stream().filter(route -> !changes.containsKey(route.prefix())),
            changes.values().stream().flatMap(Optional::stream))
        .toList();
  }

  /** Runs an action for each item of a request, and names the item in an error. */
  private static <T> void forEach(String field, List<T> items, Consumer<T> action) {
    for (int i = 0; i < items.size(); i++) {
      try {
        action.accept(items.get(i));
      } catch (IllegalArgumentException e) {
        throw ApiException.badRequest(
            items.size() == 1 ? "body" : field + "[" + i + "]", e.getMessage());
      }
    }
  }

  private List<IpRoute> dynamicRoutes() {
    return shards().all().values().stream()
        .flatMap(shard -> DynamicRoutes.decode(shard.value()).stream())
        .toList();
  }

  private StateMap shards() {
    return new StateMap(network, RouterApp.NAME, RouterApp.ROUTES_MAP);
  }

  static RouterApp.Settings settings(AppControl apps) {
    return new JsonSettings()
        .read(
            apps.settings(RouterApp.NAME).orElseThrow().get().toString(),
            RouterApp.Settings.DEFAULT);
  }
}
