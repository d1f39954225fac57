package io.vantage.server.api.apps;

import io.vantage.apps.router.DynamicRoutes;
import io.vantage.server.api.Json;
import io.vantage.server.api.schema.Body;
import io.vantage.server.api.schema.Bounds;
import io.vantage.server.api.schema.Default;
import io.vantage.server.api.schema.Description;
import io.vantage.server.api.schema.RequestBody;
import io.vantage.server.api.schema.Route;
import java.util.List;
import java.util.Optional;

/** Lists the routes of the app "router", and adds and withdraws routes in bulk. */
@Description("Routes of the app 'router'.")
public interface RouteApi {
  /** Where a route comes from. For the same prefix, an earlier origin wins. */
  enum Origin {
    SUBNET,
    STATIC,
    DYNAMIC
  }

  @Description("A route with one of its next hops.")
  record RouteResponse(
      @Description("Destination, for example 10.8.0.0/16.") String prefix,
      @Description("Address of the next hop. A subnet has none.") Optional<String> via,
      @Description(
              "Subnets and static routes are settings of the app. Dynamic routes come from this API.")
          Origin origin,
      @Description(
              "False if the next hop does not answer or is a standby, if another route has the same prefix, or if the app is stopped.")
          boolean active) {}

  @Description("A route to add, which replaces a dynamic route with the same prefix.")
  record NewRoute(
      @Description("Destination, for example 10.8.0.0/16.") String prefix,
      @Description(
              "Address or name of the next hop, in one of the router's subnets. Standbys may follow, separated by commas.")
          String via) {}

  @Description("Changes of the dynamic routes. Withdrawals are applied first.")
  @RequestBody(
      examples =
          "{\"add\": [{\"prefix\": \"10.8.0.0/16\", \"via\": \"10.0.3.1\"}], \"withdraw\": [\"10.9.0.0/16\"]}")
  record RouteChangeRequest(
      @Description("Routes to add.") @Bounds(max = DynamicRoutes.MAX) @Default("[]")
          List<NewRoute> add,
      @Description("Prefixes whose routes are removed. Unknown ones are ignored.")
          @Bounds(max = DynamicRoutes.MAX)
          @Default("[]")
          List<String> withdraw) {}

  @Description("The result of a change of routes.")
  record RouteChangeResponse(
      @Description("Number of dynamic routes after the change.") int routes,
      @Description(Json.WARNINGS) List<String> warnings) {}

  @Route(value = "GET routes", large = true)
  @Description("Lists the router's subnets and routes")
  List<RouteResponse> listRoutes();

  @Route(
      value = "POST routes",
      notes =
          "If one route is invalid, nothing changes. After any other error, some routes may have changed, and it is safe to repeat the request.")
  @Description("Adds and withdraws dynamic routes")
  RouteChangeResponse changeRoutes(@Body RouteChangeRequest changes);
}
