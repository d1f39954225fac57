package io.vantage.server.rest;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.google.common.net.InetAddresses;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.Link;
import io.vantage.model.MacAddress;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.Port;
import io.vantage.model.Stage;
import io.vantage.model.SwitchDescription;
import io.vantage.model.SwitchInfo;
import io.vantage.network.NetworkCommand;
import io.vantage.network.Receipt;
import io.vantage.network.SwitchMove;
import io.vantage.network.Topology;
import io.vantage.path.Path;
import io.vantage.server.openapi.Bounds;
import io.vantage.server.openapi.Description;
import io.vantage.server.openapi.Route;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Pattern;

/** Switches, ports, links, hosts, and the paths between them as the apps compute them. */
@Description("Switches, ports, links, hosts and paths.")
record NetworkResource(ApiContext backend) {
  @Description("A port of a switch.")
  record PortAnswer(
      DatapathId dpid,
      Json.PortNumber port,
      @Description("Name given by the switch.") String name,
      MacAddress mac,
      @Description("Whether the port is administratively up and has a link.") boolean up,
      @Description("Current speed in kbit/s; 0 if unknown.") long speedKbps) {
    static PortAnswer of(Port port) {
      Json.PortNumber number = new Json.PortNumber(port.number());
      return new PortAnswer(
          port.dpid(), number, port.name(), port.mac(), port.up(), port.speedKbps());
    }
  }

  @Description("A host seen on the network.")
  record HostAnswer(
      @Description("Name in traces and policies, as in Mininet: h1 is 10.0.0.1.")
          Optional<String> name,
      MacAddress mac,
      @Description("VLAN ID; 0 for untagged.") @Bounds(max = 4095) int vlan,
      @Description("Known IP addresses of the host.") List<String> addresses,
      ConnectPoint location,
      @Description("When the host was learned at this location, for example 2026-01-31T12:00:00Z.")
          Instant since) {
    static HostAnswer of(Host host) {
      return new HostAnswer(
          io.vantage.apps.policy.Endpoint.nameOf(host),
          host.mac(),
          host.vlan(),
          host.addresses().stream().map(InetAddresses::toAddrString).sorted().toList(),
          host.location(),
          Instant.ofEpochMilli(host.sinceMillis()));
    }
  }

  @Description("A switch. Most fields are missing for a switch that has never connected.")
  record SwitchResponse(
      DatapathId id,
      @Description("Whether the switch is connected to its master.") boolean connected,
      @Description("OpenFlow version of the connection, for example 1.3.")
          Optional<OpenFlowVersion> openflow,
      @Description("Number of flow tables.") OptionalInt tables,
      @Description("The table for rules that forward; all policies apply before it.")
          OptionalInt forwardingTable,
      @JsonUnwrapped Optional<SwitchDescription> description,
      @JsonUnwrapped Optional<AccessAnswer> access) {
    static SwitchResponse of(SwitchInfo sw, Optional<AccessAnswer> access) {
      return new SwitchResponse(
          sw.id(),
          sw.connected() && access.flatMap(AccessAnswer::problem).isEmpty(),
          Optional.of(sw.version()),
          OptionalInt.of(sw.tables()),
          OptionalInt.of(sw.table(Stage.FORWARDING)),
          Optional.of(sw.description()),
          access);
    }
  }

  /** How the cluster reaches a switch. */
  record AccessAnswer(
      @Description("Number of ports.") int ports,
      @JsonInclude Optional<PartitionId> partition,
      @Description("New partition, while the switch is being moved.")
          Optional<PartitionId> movingTo,
      @JsonInclude Optional<ReplicaId> master,
      @Description("Replica whose connection the master uses, if it has none of its own.")
          Optional<ReplicaId> via,
      @Description("Replicas that the switch is connected to.") List<ReplicaId> replicas,
      @Description("Why the switch cannot be reached, and how to fix that.")
          Optional<String> problem) {}

  @Description("A consistent view of the network.")
  private record TopologyAnswer(
      @Description("Version number; increases with every change.") long version,
      @Description("Switches, sorted by ID.") List<SwitchResponse> switches,
      @Description("Links, sorted by source; one per direction.") Collection<Link> links,
      @Description("Hosts, sorted by MAC address.") Collection<Host> hosts) {}

  /** One end of a path, as a request names it. */
  record Endpoint(Optional<DatapathId> dpid, Optional<HostName> host) {
    /**
     * Decimal, as in Mininet, 0x hexadecimal, 16 digits or eight octets. Anything else with colons
     * is IPv6.
     */
    private static final Pattern SWITCH =
        Pattern.compile(
            "[sS]?[0-9]+|0x[0-9a-fA-F]+|(of:)?[0-9a-fA-F]{16}|([0-9a-fA-F]{2}:){7}[0-9a-fA-F]{2}");

    static Endpoint parse(String text) {
      try {
        return SWITCH.matcher(text).matches()
            ? new Endpoint(Optional.of(DatapathId.parse(text)), Optional.empty())
            : new Endpoint(Optional.empty(), Optional.of(HostName.parse(text)));
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException(
            "must be a MAC address, an IP address or a datapath ID, got " + text, e);
      }
    }
  }

  @Description("An end of the path; has a port only if it is a host.")
  private record PathEndAnswer(
      Optional<MacAddress> host, DatapathId dpid, Optional<Json.PortNumber> port) {
    ConnectPoint point() {
      return new ConnectPoint(dpid, port.map(Json.PortNumber::number).orElse(0));
    }
  }

  @Description("A path with the fewest links, the same on every replica.")
  private record PathAnswer(
      PathEndAnswer from,
      PathEndAnswer to,
      @Description("Number of links; 0 if both ends are on the same switch.") int hops,
      @Description("Links of the path, in order.") List<Link> links) {}

  @Route("GET switches")
  @Description("Lists the switches")
  List<SwitchResponse> listSwitches() {
    return switches(topology());
  }

  @Route("GET switches/{dpid}")
  @Description("Returns a switch")
  SwitchResponse getSwitch(DatapathId dpid) {
    Topology topology = topology();
    SwitchInfo known = topology.switches().get(dpid);
    return known == null
        ? new SwitchResponse(
            dpid,
            false,
            Optional.empty(),
            OptionalInt.empty(),
            OptionalInt.empty(),
            Optional.empty(),
            Optional.empty())
        : shown(known, topology);
  }

  /**
   * The links to a switch belong to its neighbours, where nobody would notice that they are gone.
   */
  @Route(
      value = "DELETE switches/{dpid}",
      notes = "Also deletes its ports, links, flow rules, groups and meters.")
  @Description("Removes a disconnected switch from the cluster")
  Receipt forgetSwitch(DatapathId dpid) {
    Receipt receipt = backend.commit(new NetworkCommand.RemoveSwitch(dpid));
    backend.commitAll(
        topology().links().stream()
            .filter(link -> link.to().dpid().equals(dpid))
            .map(NetworkCommand.RemoveLink::new)
            .toList());
    return receipt;
  }

  @Route({"GET ports", "GET switches/{dpid}/ports"})
  @Description("Lists the ports of all switches or one")
  Collection<Port> listPorts(Optional<DatapathId> dpid) {
    return dpid.isPresent() ? topology().portsOf(dpid.get()) : topology().ports().values();
  }

  @Route({"GET links", "GET switches/{dpid}/links"})
  @Description("Lists the links of all switches or one")
  List<Link> listLinks(Optional<DatapathId> dpid) {
    return topology().links().stream()
        .filter(link -> isAt(dpid, link.from()) || isAt(dpid, link.to()))
        .toList();
  }

  @Route({"GET hosts", "GET switches/{dpid}/hosts"})
  @Description("Lists the hosts of all switches or one")
  List<Host> listHosts(Optional<DatapathId> dpid) {
    return topology().hosts().stream().filter(host -> isAt(dpid, host.location())).toList();
  }

  private static boolean isAt(Optional<DatapathId> dpid, ConnectPoint point) {
    return dpid.isEmpty() || dpid.get().equals(point.dpid());
  }

  @Route("GET hosts/{mac}")
  @Description("Returns a host")
  Host getHost(
      MacAddress mac,
      @Description("VLAN of the host, 0 for untagged; required if the host is on several.")
          @Bounds(max = 4094)
          Optional<Integer> vlan) {
    List<Host> known = topology().hostsWith(mac);
    List<Host> meant =
        known.stream().filter(host -> vlan.isEmpty() || vlan.get() == host.vlan()).toList();
    if (meant.isEmpty()) {
      List<Host> others = known.isEmpty() ? topology().hosts() : known;
      throw Problem.notFound(
          "no host %s%s; %s%s"
              .formatted(
                  mac,
                  vlan.map(id -> " on VLAN " + id).orElse(""),
                  Problem.listed(others.stream().map(NetworkResource::name).toList()),
                  backend.hostsHint()));
    } else if (meant.size() > 1) {
      List<String> vlans = meant.stream().map(host -> "VLAN " + host.vlan()).toList();
      throw Problem.badRequest("vlan", "is required for this host; " + Problem.listed(vlans));
    }
    return meant.get(0);
  }

  private static String name(Host host) {
    return host.mac() + (host.vlan() == 0 ? "" : " on VLAN " + host.vlan());
  }

  @Route(value = "GET topology", large = true)
  @Description("Returns all switches, links and hosts in one response")
  TopologyAnswer getTopology() {
    Topology all = topology();
    return new TopologyAnswer(all.version(), switches(all), all.links(), all.hosts());
  }

  private Topology topology() {
    return backend.view().topology();
  }

  private List<SwitchResponse> switches(Topology topology) {
    return topology.switches().values().stream().map(each -> shown(each, topology)).toList();
  }

  private SwitchResponse shown(SwitchInfo sw, Topology topology) {
    DatapathId id = sw.id();
    Optional<PartitionId> partition = backend.view().partitionOf(id);
    SwitchConnectivity ways = backend.ways().apply(id);
    AccessAnswer access =
        new AccessAnswer(
            topology.portsOf(id).size(),
            partition,
            Optional.ofNullable(backend.view().moves().get(id)).map(SwitchMove::to),
            partition.flatMap(each -> backend.cluster().partition(each).leadership().leader()),
            ways.lender(),
            ways.connected(),
            backend.access().loss(id));
    return SwitchResponse.of(sw, Optional.of(access));
  }

  @Route(value = "GET paths", notes = "Paths use only connected switches.")
  @Description("Returns the shortest path between two hosts or switches")
  PathAnswer getPath(Endpoint from, Endpoint to) {
    PathEndAnswer start = find("from", from);
    PathEndAnswer end = find("to", to);
    Optional<Path> path = backend.paths().shortest(start.point(), end.point());
    if (path.isEmpty()) {
      throw Problem.notFound(
          "no path over connected switches from switch %s to switch %s"
              .formatted(start.dpid, end.dpid));
    }
    List<Link> links = path.get().links();
    return new PathAnswer(start, end, links.size(), links);
  }

  private PathEndAnswer find(String parameter, Endpoint end) {
    if (end.dpid.isPresent()) {
      backend.requireKnown(end.dpid);
      return new PathEndAnswer(Optional.empty(), end.dpid.get(), Optional.empty());
    }
    HostName name = end.host.orElseThrow();
    Host host =
        backend.find(
            name,
            known -> Problem.notFound("%s: no host %s; %s".formatted(parameter, name, known)));
    ConnectPoint location = host.location();
    Json.PortNumber port = new Json.PortNumber(location.port());
    return new PathEndAnswer(Optional.of(host.mac()), location.dpid(), Optional.of(port));
  }
}
