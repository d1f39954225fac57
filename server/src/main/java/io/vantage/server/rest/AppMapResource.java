package io.vantage.server.rest;

import com.google.common.collect.Lists;
import io.vantage.network.NetworkCommand.PutState;
import io.vantage.network.StateEntry;
import io.vantage.network.StateMap;
import io.vantage.server.admin.AppMaps;
import io.vantage.server.admin.Await;
import io.vantage.server.admin.PagedList;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.Commit;
import io.vantage.server.api.Key;
import io.vantage.server.api.apps.AppMapApi;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Serves the replicated maps of apps. */
record AppMapResource(AppMaps maps) implements AppMapApi {
  @Override
  public List<MapEntryResponse> listEntries(Key app, Key map, Optional<String> key) {
    StateMap entries = maps.forReading(app.name(), map.name());
    Collection<StateEntry> selected =
        key.isPresent() ? entries.get(key.get()).stream().toList() : entries.inOrder();
    return new PagedList<>(
        List.of(selected),
        page ->
            Lists.transform(
                page,
                entry -> new MapEntryResponse(entry.key().key(), entry.value(), entry.version())));
  }

  @Override
  public MapChangeResponse putEntry(Key app, Key map, MapEntryRequest entry) {
    return change(
        app,
        map,
        entry.key(),
        entry.version().orElse(PutState.ANY_VERSION),
        Optional.of(entry.value()));
  }

  @Override
  public MapChangeResponse removeEntry(Key app, Key map, String key) {
    return change(app, map, key, PutState.ANY_VERSION, Optional.empty());
  }

  private MapChangeResponse change(
      Key app, Key map, String key, long version, Optional<String> value) {
    return Await.commit(maps.forWriting(app.name(), map.name()).change(key, version, value))
        .map(receipt -> new MapChangeResponse(Commit.of(receipt), key))
        .orElseThrow(() ->
            ApiException.preconditionFailed("entry " + key + " does not have version " + version));
  }
}
