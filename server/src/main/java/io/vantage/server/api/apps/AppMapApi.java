package io.vantage.server.api.apps;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.vantage.network.StateKey;
import io.vantage.server.api.Commit;
import io.vantage.server.api.Key;
import io.vantage.server.api.schema.Body;
import io.vantage.server.api.schema.Bounds;
import io.vantage.server.api.schema.Description;
import io.vantage.server.api.schema.RequestBody;
import io.vantage.server.api.schema.Route;
import java.util.List;
import java.util.Optional;

/** Gives remote apps the replicated maps that Java apps have as {@code AppMap}. */
@Description("Persistent maps in which apps keep their state.")
public interface AppMapApi {
  String KEY = "Key of the entry.";

  @Description("An entry of an app's map.")
  record MapEntryResponse(
      @Description(KEY) String key,
      @Description("The value.") String value,
      @Description("Grows with every change of the entry, and is never 0.") long version) {}

  @Description("The entry that has changed, and the position of the commit.")
  record MapChangeResponse(@JsonUnwrapped Commit commit, @Description(KEY) String key) {}

  @Description("The new value of an entry of an app's map.")
  @RequestBody(examples = "{\"key\": \"h1\", \"value\": \"blocked\"}")
  record MapEntryRequest(
      @Description(KEY) @Bounds(max = StateKey.MAX_LENGTH) String key,
      @Description("The value.") @Bounds(max = 48_000) String value,
      @Description("Change the entry only if it has this version. 0 means that it must not exist.")
          Optional<Long> version) {}

  @Route("GET apps/{app}/maps/{map}/entries")
  @Description("Lists the entries of an app's map")
  List<MapEntryResponse> listEntries(
      Key app,
      Key map,
      @Description("Only the entry with this key.") @Bounds(max = StateKey.MAX_LENGTH)
          Optional<String> key);

  @Route(
      value = "POST apps/{app}/maps/{map}/entries",
      notes = "Responds when this replica has applied the change.",
      errors = 412)
  @Description("Sets an entry of an app's map")
  MapChangeResponse putEntry(Key app, Key map, @Body MapEntryRequest entry);

  @Route(value = "DELETE apps/{app}/maps/{map}/entries", notes = "The entry need not exist.")
  @Description("Removes an entry of an app's map")
  MapChangeResponse removeEntry(
      Key app, Key map, @Description(KEY) @Bounds(max = StateKey.MAX_LENGTH) String key);
}
