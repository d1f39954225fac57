package io.vantage.server.rest;

import io.vantage.network.NetworkCommand.PutState;
import io.vantage.network.StateEntry;
import io.vantage.network.StateKey;
import io.vantage.network.StateMap;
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

  @Description("The entry that has changed.")
  private record EntryKeyAnswer(@Description(KEY) String key) {}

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
    StateMap entries = map(app, map);
    return key.map(one -> entries.get(one).stream())
        .orElseGet(() -> entries.all().values().stream())
        .map(EntryAnswer::of)
        .toList();
  }

  @Route(value = "POST " + ENTRIES, notes = "Responds when this replica shows it.", refusals = 412)
  @Description("Sets an entry of an app's map")
  EntryKeyAnswer putEntry(Json.Key app, Json.Key map, EntrySent body) {
    long version = body.version.orElse(PutState.ANY_VERSION);
    return change(map(app, map), body.key, version, Optional.of(body.value));
  }

  @Route(value = "DELETE " + ENTRIES, notes = "The entry need not exist.")
  @Description("Removes an entry of an app's map")
  EntryKeyAnswer removeEntry(
      Json.Key app, Json.Key map, @Description(KEY) @Bounds(max = StateKey.MAX_LENGTH) String key) {
    return change(map(app, map), key, PutState.ANY_VERSION, Optional.empty());
  }

  private StateMap map(Json.Key app, Json.Key map) {
    return new StateMap(backend.network(), app.name(), map.name());
  }

  private static EntryKeyAnswer change(
      StateMap map, String key, long version, Optional<String> value) {
    if (BuiltInApps.names().contains(map.app())) {
      throw Problem.conflict("the maps of the built-in app " + map.app() + " are read-only");
    } else if (!ApiContext.committed(map.compareAndSet(key, version, value))) {
      throw Problem.preconditionFailed("entry " + key + " does not have version " + version);
    }
    return new EntryKeyAnswer(key);
  }
}
