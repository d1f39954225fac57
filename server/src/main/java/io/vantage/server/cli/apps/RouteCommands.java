package io.vantage.server.cli.apps;

import io.vantage.server.api.apps.RouteApi;
import io.vantage.server.api.apps.RouteApi.NewRoute;
import io.vantage.server.api.apps.RouteApi.RouteChangeRequest;
import io.vantage.server.api.apps.RouteApi.RouteChangeResponse;
import io.vantage.server.api.apps.RouteApi.RouteResponse;
import io.vantage.server.cli.base.ApiOptions;
import io.vantage.server.cli.base.Columns;
import io.vantage.server.cli.base.ReadOptions;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands for the routes of the app "router". */
@Command(name = "route", description = "Lists, adds and removes the routes of the app 'router'.")
public final class RouteCommands {
  @Command(
      description = {
        "Lists the router's subnets and routes.",
        "A route is not ACTIVE if an earlier one has the same prefix, or if its next hop is in no subnet."
      },
      footer = "  vantage route list")
  static void list(@Mixin ReadOptions api) {
    api.list(
        "routes",
        () -> api.of(RouteApi.class).listRoutes(),
        new Columns<RouteResponse>()
            .add("PREFIX", RouteResponse::prefix)
            .add("VIA", RouteResponse::via)
            .add("ORIGIN", RouteResponse::origin)
            .add("ACTIVE", RouteResponse::active));
  }

  @Command(
      description = "Adds dynamic routes, or changes their next hop.",
      footer = "  vantage route add 10.8.0.0/16 10.9.0.0/16 --via 10.0.3.1")
  static void add(
      @Mixin ApiOptions api,
      @Parameters(
              arity = "1..*",
              paramLabel = "PREFIX",
              description = "Destination, such as 0.0.0.0/0.")
          List<String> prefixes,
      @Option(
              names = "--via",
              required = true,
              paramLabel = "ADDRESS",
              description =
                  "Address or name of the next hop, in one of the router's subnets. Add standbys after commas.")
          String via) {
    change(
        api,
        new RouteChangeRequest(
            prefixes.stream().map(prefix -> new NewRoute(prefix, via)).toList(), List.of()));
  }

  @Command(description = "Removes dynamic routes.", footer = "  vantage route remove 10.8.0.0/16")
  static void remove(
      @Mixin ApiOptions api,
      @Parameters(arity = "1..*", paramLabel = "PREFIX", description = "Destination of a route.")
          List<String> prefixes) {
    change(api, new RouteChangeRequest(List.of(), prefixes));
  }

  private static void change(ApiOptions api, RouteChangeRequest request) {
    RouteChangeResponse response = api.of(RouteApi.class).changeRoutes(request);
    api.warn(response.warnings());
    api.print(response, "dynamic routes: " + response.routes());
    api.awaitConvergence();
  }
}
