package io.vantage.server.api.network;

import static io.vantage.model.InvalidFieldException.checkField;

import com.google.common.net.InetAddresses;
import io.vantage.model.ConnectPoint;
import io.vantage.model.MacAddress;
import io.vantage.network.names.Names;
import io.vantage.server.api.Commit;
import io.vantage.server.api.schema.Body;
import io.vantage.server.api.schema.Bounds;
import io.vantage.server.api.schema.Description;
import io.vantage.server.api.schema.OneOrMany;
import io.vantage.server.api.schema.RequestBody;
import io.vantage.server.api.schema.Route;
import java.util.List;
import java.util.Optional;

/** Lists and sets the names by which users know their network. */
@Description("Names of switches, ports, hosts and tables.")
public interface NameApi {
  String NAME = "A letter, followed by up to 39 letters, digits, dots, - or _.";

  @Description("A name and what it stands for.")
  record NameResponse(
      @Description("What has the name.") Names.Kind kind,
      @Description("A datapath ID, DPID/PORT, a MAC address, or the number of a table.") String id,
      @Description(NAME) String name) {}

  @Description("A new name.")
  @RequestBody(examples = "{\"kind\": \"switch\", \"target\": \"1\", \"name\": \"core\"}")
  record NameRequest(
      @Description("What gets the name.") Names.Kind kind,
      @Description("Its ID, address or current name.") String target,
      @Description(NAME + " Without it, the default name applies again.") Optional<String> name) {
    public NameRequest {
      name.ifPresent(NameApi::checkName);
    }
  }

  @Description("A host of an inventory.")
  @RequestBody(
      examples =
          "{\"name\": \"web\", \"mac\": \"00:00:00:00:00:03\", \"address\": \"10.0.0.3\", \"port\": \"1/3\"}")
  record HostDeclaration(
      @Description(NAME) String name,
      MacAddress mac,
      @Description("The IP address at which to look for the host while it is silent.")
          Optional<String> address,
      ConnectPoint port) {
    public HostDeclaration {
      checkName(name);
      checkField(
          address.stream().allMatch(InetAddresses::isInetAddress),
          "address",
          "must be an IP address");
    }
  }

  private static void checkName(String name) {
    checkField(
        Names.isName(name),
        "name",
        "must be a letter and up to 39 letters, digits, dots, - or _, and must not look like an ID");
  }

  @Route(value = "GET names", large = true)
  @Description("Lists the names")
  List<NameResponse> listNames(@Description("Only names of this kind.") Optional<Names.Kind> kind);

  @Route("POST names")
  @Description("Sets or removes a name")
  Commit setName(@Body NameRequest name);

  @Route(
      value = "PUT names/hosts",
      notes =
          "Mininet calls this when it starts. Names that were set by hand take precedence. Backups omit the declared hosts.")
  @Description("Replaces the list of declared hosts, and returns the names of all hosts")
  List<NameResponse> declareHosts(
      @Body @Description("Hosts.") @Bounds(max = 10_000) OneOrMany<HostDeclaration> hosts);
}
