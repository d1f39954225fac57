package io.vantage.server.admin;

import io.vantage.network.Network;
import io.vantage.network.StateKey;
import io.vantage.network.StateMap;
import io.vantage.server.api.ApiException;
import io.vantage.server.apps.BuiltInApps;

/** Gives clients of the API the replicated maps of apps. */
public record AppMaps(Network network) {
  public StateMap forReading(String app, String map) {
    return new StateMap(network, app, map);
  }

  /**
   * Returns a map that a client may change.
   *
   * @throws ApiException if the map belongs to the controller or to a built-in app, because they
   *     rely on the format of their entries
   */
  public StateMap forWriting(String app, String map) {
    if (app.equals(StateKey.CORE)) {
      throw ApiException.conflict("the maps of the controller itself are read-only");
    } else if (BuiltInApps.names().contains(app)) {
      throw ApiException.conflict("the maps of the built-in app " + app + " are read-only");
    }
    return forReading(app, map);
  }
}
