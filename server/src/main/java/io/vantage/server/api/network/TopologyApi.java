package io.vantage.server.api.network;

import com.google.common.net.InetAddresses;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.Link;
import io.vantage.model.MacAddress;
import io.vantage.path.Constraints;
import io.vantage.path.LinkMetrics;
import io.vantage.path.Metric;
import io.vantage.server.api.Commit;
import io.vantage.server.api.PortNumber;
import io.vantage.server.api.network.SwitchApi.SwitchResponse;
import io.vantage.server.api.schema.Body;
import io.vantage.server.api.schema.Bounds;
import io.vantage.server.api.schema.Default;
import io.vantage.server.api.schema.Description;
import io.vantage.server.api.schema.RequestBody;
import io.vantage.server.api.schema.Route;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Lists links and hosts, and finds paths. */
@Description("Links, hosts and paths.")
public interface TopologyApi {
  String METRIC = "What makes a path the best one.";
  String ENDPOINT = "Name or address of a host, or the name or datapath ID of a switch.";

  @Description("A host seen on the network.")
  record HostResponse(
      @Description("Name of the host. Events omit it.") Optional<String> name,
      MacAddress mac,
      @Description("VLAN ID, or 0 for untagged.") @Bounds(max = 4095) int vlan,
      @Description("Known IP addresses of the host.") List<String> addresses,
      ConnectPoint location,
      @Description("When the host was learned at this location, for example 2026-01-31T12:00:00Z.")
          Instant since) {

    public static HostResponse of(Host host, Optional<String> name) {
      return new HostResponse(
          name,
          host.mac(),
          host.vlan(),
          host.addresses().stream().map(InetAddresses::toAddrString).sorted().toList(),
          host.location(),
          Instant.ofEpochMilli(host.sinceMillis()));
    }
  }

  @Description("One direction of a link, with its measurements.")
  record LinkResponse(
      ConnectPoint from,
      ConnectPoint to,
      @Description("False if the link has failed in this direction.") boolean up,
      @Description("One-way latency in milliseconds. It is missing until it is measured.")
          Optional<Double> latencyMillis,
      @Description(
              "Capacity in Mbit/s, as set by a user, declared by Mininet, or reported by the ports.")
          Optional<Double> capacityMbps,
      @Description(
              "Traffic in Mbit/s. Without 'fresh', it is accurate to 1 Mbit/s or a quarter, and up to 12 s old.")
          double loadMbps,
      @Description("Cost of the link for the metric 'weight'.") int weight) {
    public static LinkResponse of(Link link, boolean up, LinkMetrics metrics) {
      return new LinkResponse(
          link.from(),
          link.to(),
          up,
          metrics.latency(link).filter(any -> up).map(latency -> latency.toNanos() / 1e6),
          metrics.capacityKbps(link).map(kbps -> kbps / 1e3),
          up ? metrics.loadKbps(link) / 1e3 : 0,
          (int) metrics.weight(link));
    }

    public Link link() {
      return new Link(from, to);
    }
  }

  @Description(
      "Settings for both directions of a link. A missing value stays as it is, and 0 restores its default.")
  @RequestBody(examples = "{\"weight\": 10, \"capacityMbps\": 100}")
  record LinkRequest(
      @Description("Cost of the link for the metric 'weight'.")
          @Bounds(max = LinkMetrics.MAX_WEIGHT)
          Optional<Long> weight,
      @Description("Capacity in Mbit/s, if the ports report a wrong speed.")
          @Bounds(max = Constraints.MAX_BANDWIDTH_MBPS)
          Optional<Double> capacityMbps) {}

  @Description("Whether the switches bypass a failed link by themselves, in both directions.")
  record ProtectionResponse(
      ConnectPoint from,
      ConnectPoint to,
      @Description("The links of the detour, or none if the link is not protected.")
          List<Link> detour,
      @Description(
              "Why the link is not protected, or what its detour cannot carry. It may be empty.")
          String note) {}

  @Description("A consistent view of the network.")
  record TopologyResponse(
      @Description("Version number, which grows with every change.") long version,
      @Description("Switches, sorted by ID.") List<SwitchResponse> switches,
      @Description("Working links, one per direction, sorted by source.") List<LinkResponse> links,
      @Description("Links that have failed, and have not returned or been forgotten.")
          List<Link> failedLinks,
      @Description("Hosts, sorted by MAC address.") List<HostResponse> hosts) {}

  @Description("An endpoint of a path. It has a port only if it is a host.")
  record PathEndpoint(Optional<MacAddress> host, DatapathId dpid, Optional<PortNumber> port) {}

  @Description("A path, which is the same on every replica.")
  record PathResponse(
      PathEndpoint from,
      PathEndpoint to,
      @Description("Number of links, or 0 if both endpoints are on the same switch.") int hops,
      @Description(
              "Sum of the latencies in milliseconds, with 1 ms for a link that is not measured yet.")
          double latencyMillis,
      @Description("Links of the path, in order.") List<Link> links) {}

  @Route(value = "GET links", ofSwitch = "switches/{dpid}/links")
  @Description("Lists the links of all switches or one")
  List<LinkResponse> listLinks(
      Optional<DatapathId> dpid,
      @Description(
              "Measures the exact loads of the last second. After a pause of 30 s, that takes a quarter of a second.")
          @Default("false")
          boolean fresh,
      @Description("Also lists the links that have failed.") @Default("false") boolean all);

  @Route(value = "GET links/protection", large = true)
  @Description("Lists which links have a detour, and why the others do not")
  List<ProtectionResponse> listProtection();

  @Route("POST switches/{dpid}/links/{port}")
  @Description("Sets the weight or the capacity of the link at a port")
  LinkResponse changeLink(DatapathId dpid, PortNumber port, @Body LinkRequest settings);

  @Route(
      value = "DELETE switches/{dpid}/links/{port}",
      notes = "Its ports then count as the ports of hosts, and get broadcasts again.")
  @Description("Forgets the failed link at a port")
  Commit forgetLink(DatapathId dpid, PortNumber port);

  @Route(value = "GET hosts", ofSwitch = "switches/{dpid}/hosts")
  @Description("Lists the hosts of all switches or one")
  List<HostResponse> listHosts(Optional<DatapathId> dpid);

  @Route("GET hosts/{mac}")
  @Description("Returns a host")
  HostResponse getHost(
      MacAddress mac,
      @Description("VLAN of the host, or 0 for untagged. It is required if the host is on several.")
          @Bounds(max = 4094)
          Optional<Integer> vlan);

  @Route(value = "GET topology", large = true)
  @Description("Returns all switches, links and hosts in one response")
  TopologyResponse getTopology();

  @Route(value = "GET paths", notes = "Paths use only connected switches.")
  @Description("Returns the shortest path between two hosts or switches")
  PathResponse getPath(
      @Description(ENDPOINT) String from,
      @Description(ENDPOINT) String to,
      @Description(METRIC) @Default("\"hops\"") Metric metric);

  @Route(value = "GET paths/alternatives", large = true)
  @Description("Lists the best paths between two hosts or switches, the best first")
  List<PathResponse> listPaths(
      @Description(ENDPOINT) String from,
      @Description(ENDPOINT) String to,
      @Description(METRIC) @Default("\"hops\"") Metric metric,
      @Description("Maximum number of paths.") @Bounds(min = 1, max = 100) @Default("3") int count,
      @Description("Whether to list the two best paths that share no link instead, or none.")
          @Default("false")
          boolean disjoint);
}
