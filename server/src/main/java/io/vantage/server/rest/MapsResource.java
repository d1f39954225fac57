package io.vantage.server.rest;

import io.vantage.network.Network;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkCommand.PutState;
import io.vantage.network.Receipt;
import io.vantage.network.StateEntry;
import io.vantage.network.StateKey;
import io.vantage.server.apps.BuiltInApps;
import io.vantage.server.openapi.Bounds;
import io.vantage.server.openapi.Description;
import io.vantage.server.openapi.Route;
import io.vantage.server.openapi.Sent;
import java.util.List;
import java.util.Optional;

/** The maps of apps, as {@link io.vantage.northbound.AppMap} shows them to Java apps. */
@Description("Persistent maps in which apps keep their state.")
record MapsResource(ApiContext backend) {
  private static final String ENTRIES = "apps/{app}/maps/{map}/entries";
  private static final String KEY = "Key of the entry.";
  private static final String VERSION =
      "Change the entry only if it has this version; 0 if it must not exist.";

  @Description("An entry of an app's map.")
  private record EntryAnswer(
      @Description(KEY) String key,
      @Description("The value.") String value,
      @Description("Grows with every change of the entry; never 0.") long version) {
    static EntryAnswer of(StateEntry entry) {
      return new EntryAnswer(entry.key().key(), entry.value(), entry.version());
    }
  }

  @Description("The new value of an entry of an app's map.")
  @Sent(examples = "{\"key\": \"h1\", \"value\": \"blocked\"}")
  private record EntrySent(
      @Description(KEY) @Bounds(max = StateKey.MAX_LENGTH) String key,
      @Description("The value.") @Bounds(max = 48_000) String value,
      @Description(VERSION) Optional<Long> version) {}

  @Route("GET " + ENTRIES)
  @Description("Lists the entries of an app's map")
  List<EntryAnswer> listEntries(
      Json.Key app,
      Json.Key map,
      @Description("Only the entry with this key.") @Bounds(max = StateKey.MAX_LENGTH)
          Optional<String> key) {
    return (key.isPresent()
            ? backend.view().state(key(app, map, key.get())).stream()
            : backend.view().states(app.name(), StateKey.ofMap(map.name())).values().stream())
        .map(EntryAnswer::of)
        .toList();
  }

  @Route(value = "POST " + ENTRIES, notes = "Responds when this replica shows it.", refusals = 412)
  @Description("Sets an entry of an app's map")
  Receipt putEntry(Json.Key app, Json.Key map, EntrySent body) {
    StateKey key = key(app, map, body.key);
    long version = body.version.orElse(PutState.ANY_VERSION);
    return change(
        app,
        new PutState(
            key.partitionAmong(backend.view().dataPartitions()), key, body.value, version));
  }

  @Route(value = "DELETE " + ENTRIES, notes = "The entry need not exist.")
  @Description("Removes an entry of an app's map")
  Receipt removeEntry(
      Json.Key app, Json.Key map, @Description(KEY) @Bounds(max = StateKey.MAX_LENGTH) String key) {
    StateKey where = key(app, map, key);
    return change(
        app,
        new NetworkCommand.RemoveState(
            where.partitionAmong(backend.view().dataPartitions()), where, PutState.ANY_VERSION));
  }

  private static StateKey key(Json.Key app, Json.Key map, String key) {
    return new StateKey(app.name(), StateKey.ofMap(map.name()), key);
  }

  private Receipt change(Json.Key app, NetworkCommand command) {
    if (BuiltInApps.names().contains(app.name())) {
      throw Problem.conflict("the maps of the built-in app " + app.name() + " are read-only");
    }
    Network network = backend.network();
    return ApiContext.committed(
        network
            .submit(command)
            .thenCompose(
                commit -> network.await(commit, Network.VISIBLE).thenApply(done -> commit)));
  }
}
