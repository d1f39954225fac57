package io.vantage.server.backup;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import io.vantage.apps.router.DynamicRoutes;
import io.vantage.apps.router.IpRoute;
import io.vantage.apps.router.RouterApp;
import io.vantage.model.IpPrefix;
import io.vantage.network.StateKey;
import io.vantage.server.api.Json;
import io.vantage.server.apps.BuiltInApps;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Writes and reads the sections of an export that come from the replicated state of apps: the
 * routes of the router, and the maps and counters of the users' apps.
 *
 * <p>Apps change their maps while they run, so a file is soon out of date. An import therefore
 * removes no entry of a map, and never lowers a counter.
 *
 * @param entries the state, which the methods that read a section change
 */
record AppData(Map<StateKey, String> entries, DocumentWalk walk) {
  private static final String MAP = StateKey.ofMap("");

  /** The map in which the Python package notes the last run of an app, with its settings. */
  private static final String LAST_RUN = StateKey.ofMap("vantage-run");

  private static final Function<JsonNode, String> TEXT = Json.requestReader(String.class);

  static boolean isRoutes(StateKey key) {
    return key.equals(shard(key.key()));
  }

  private static StateKey shard(String name) {
    return new StateKey(RouterApp.NAME, StateKey.ofMap(RouterApp.ROUTES_MAP), name);
  }

  private static boolean isOfUser(String app) {
    return !BuiltInApps.names().contains(app) && !(app + ".").startsWith(StateKey.CORE + ".");
  }

  static void write(Map<StateKey, String> entries, ObjectNode document) {
    ObjectNode routes = document.putObject("routes");
    Maps.filterKeys(entries, AppData::isRoutes).values().stream()
        .flatMap(shard -> DynamicRoutes.decode(shard).stream())
        .sorted(Comparator.comparing(route -> route.prefix().toString()))
        .forEach(route -> routes.put(route.prefix().toString(), nextHops(route)));
    new TreeMap<>(Maps.filterKeys(entries, key -> isOfUser(key.app())))
        .forEach((key, value) -> {
          if (key.collection().startsWith(MAP) && !key.collection().equals(LAST_RUN)) {
            document
                .withObjectProperty("maps")
                .withObjectProperty(key.app())
                .withObjectProperty(key.collection().substring(MAP.length()))
                .put(key.key(), value);
          } else if (key.collection().equals(StateKey.COUNTERS)) {
            document
                .withObjectProperty("counters")
                .withObjectProperty(key.app())
                .put(key.key(), Long.parseLong(value));
          }
        });
  }

  private static String nextHops(IpRoute route) {
    return route.nextHops().stream()
        .map(via -> IpPrefix.of(via).toString())
        .collect(Collectors.joining(","));
  }

  void readRoutes(JsonNode section) {
    checkArgument(section.size() <= DynamicRoutes.MAX, "at most %s routes fit", DynamicRoutes.MAX);
    SetMultimap<StateKey, IpRoute> shards = LinkedHashMultimap.create();
    Set<IpPrefix> prefixes = new HashSet<>();
    walk.fields(
        "routes",
        section,
        (prefix, via) -> {
          IpRoute route = IpRoute.of(prefix, TEXT.apply(via));
          checkArgument(prefixes.add(route.prefix()), "has the same prefix as an earlier route");
          shards.put(shard(DynamicRoutes.shardOf(route.prefix())), route);
        });
    for (StateKey key :
        Sets.union(Sets.filter(entries.keySet(), AppData::isRoutes), shards.keySet())
            .immutableCopy()) {
      if (!shards
          .get(key)
          .equals(Set.copyOf(DynamicRoutes.decode(entries.getOrDefault(key, ""))))) {
        entries.put(key, DynamicRoutes.encode(shards.get(key)));
      }
    }
  }

  void readMaps(JsonNode section) {
    forEachOfApps(
        "maps",
        section,
        app ->
            (map, items) ->
                walk.fields(
                    "maps." + app + "." + map,
                    items,
                    (key, value) ->
                        entries.put(
                            new StateKey(app, StateKey.ofMap(map), key),
                            Import.requireMaxSize(TEXT.apply(value)))));
  }

  void readCounters(JsonNode section) {
    forEachOfApps(
        "counters",
        section,
        app ->
            (name, value) -> {
              checkArgument(
                  value.isIntegralNumber() && value.canConvertToLong(), "must be a whole number");
              entries.merge(
                  new StateKey(app, StateKey.COUNTERS, name),
                  Long.toString(value.asLong()),
                  (old, read) -> Long.parseLong(old) < value.asLong() ? read : old);
            });
  }

  private void forEachOfApps(
      String path, JsonNode section, Function<String, BiConsumer<String, JsonNode>> readerOfApp) {
    walk.fields(
        path,
        section,
        (app, items) -> {
          checkArgument(isOfUser(app), "belongs to Vantage, which keeps its state itself");
          walk.fields(path + "." + app, items, readerOfApp.apply(app));
        });
  }
}
