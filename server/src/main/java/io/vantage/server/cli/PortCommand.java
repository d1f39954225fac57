package io.vantage.server.cli;

import static io.vantage.server.cli.ApiClient.encoded;
import static io.vantage.server.cli.JsonText.fill;
import static io.vantage.server.cli.JsonText.object;

import com.fasterxml.jackson.databind.JsonNode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Changes ports. */
@Command(description = "Switches a port on or off.")
final class PortCommand {
  /** The arguments that name a port. */
  static final class Place {
    @Parameters(index = "0", paramLabel = "SWITCH", description = SwitchCommand.DPID)
    private String dpid;

    @Parameters(index = "1", paramLabel = "PORT", description = "Number or name of the port.")
    private String port;

    /** Returns the API path of the port. */
    String path(RequestOptions api) {
      String ports = "switches/" + encoded(dpid) + "/ports";
      if (!port.matches("\\d+")) {
        for (JsonNode each : api.get(ports).path("ports")) {
          if (each.path("name").asText().equals(port)) {
            return ports + "/" + each.path("port").asText();
          }
        }
      }
      return ports + "/" + encoded(port);
    }
  }

  @Command(description = "Switches a port on.")
  static void enable(@Mixin RequestOptions api, @Mixin Place place) {
    set(api, place, true);
  }

  @Command(
      description = {
        "Switches a port off. Traffic takes other paths, if there are any.",
        "The switch keeps this state, not the cluster: it may be lost when the switch restarts."
      })
  static void disable(@Mixin RequestOptions api, @Mixin Place place) {
    set(api, place, false);
  }

  private static void set(RequestOptions api, Place place, boolean enabled) {
    JsonNode answer =
        api.request("PUT", place.path(api) + "/state", object().put("enabled", enabled));
    api.print(answer, fill("port {dpid}/{port} is {enabled?enabled:disabled}", answer));
  }
}
