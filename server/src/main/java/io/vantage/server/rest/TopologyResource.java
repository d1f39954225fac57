package io.vantage.server.rest;

import com.google.common.collect.Lists;
import io.vantage.apps.forwarding.Forwarding;
import io.vantage.apps.forwarding.protection.ProtectionStatus;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.Link;
import io.vantage.model.MacAddress;
import io.vantage.network.GatewayMode;
import io.vantage.network.KnownLinks;
import io.vantage.network.Network;
import io.vantage.network.NetworkCommand;
import io.vantage.network.names.Names;
import io.vantage.network.names.NetworkNames;
import io.vantage.network.names.UnknownNameException;
import io.vantage.network.topology.Topology;
import io.vantage.path.LinkMetrics;
import io.vantage.path.Metric;
import io.vantage.path.Path;
import io.vantage.path.Paths;
import io.vantage.path.WeightedPaths;
import io.vantage.runtime.delivery.LinkLoads;
import io.vantage.server.admin.HostFinder;
import io.vantage.server.admin.PagedList;
import io.vantage.server.admin.ReplicatedState;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.Commit;
import io.vantage.server.api.HostName;
import io.vantage.server.api.PortNumber;
import io.vantage.server.api.network.TopologyApi;
import io.vantage.server.apps.AppControl;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Serves links, hosts, and the paths between them as the apps compute them. */
record TopologyResource(
    ReplicatedState state,
    SwitchResource switches,
    HostFinder hosts,
    Paths paths,
    AppControl apps,
    LinkLoads loads)
    implements TopologyApi {

  /** Matches the forms of a datapath ID. Any other text with colons is a MAC or IPv6 address. */
  private static final Pattern DPID =
      Pattern.compile(
          "[sS]?[0-9]+|0x[0-9a-fA-F]+|(of:)?[0-9a-fA-F]{16}|([0-9a-fA-F]{2}:){7}[0-9a-fA-F]{2}");

  @Override
  public List<LinkResponse> listLinks(Optional<DatapathId> dpid, boolean fresh, boolean all) {
    LinkMetrics metrics = metrics(fresh);
    Topology topology = state.topology();
    return Stream.concat(
            topology.links().stream(), topology.failedLinks().stream().filter(any -> all))
        .filter(link -> isAt(dpid, link.from()) || isAt(dpid, link.to()))
        .sorted()
        .map(link -> LinkResponse.of(link, topology.links().contains(link), metrics))
        .toList();
  }

  @Override
  public Commit forgetLink(DatapathId dpid, PortNumber port) {
    ConnectPoint end = new ConnectPoint(dpid, port.number());
    Link link =
        state.topology().failedLinks().stream()
            .filter(each -> each.from().equals(end) || each.to().equals(end))
            .findFirst()
            .orElseThrow(() ->
                ApiException.notFound(
                    state.topology().hasLink(end)
                        ? "the link at " + end + " works. Disable or unplug its port first"
                        : "no failed link is known at " + end + " (see 'vantage link list')"));
    return state.commit(KnownLinks.forget(link, state.view()));
  }

  @Override
  public List<ProtectionResponse> listProtection() {
    return ProtectionStatus.ofAllLinks(state.view(), whyProtectionIsOff()).stream()
        .map(each ->
            new ProtectionResponse(
                each.link().from(), each.link().to(), each.detour(), each.note()))
        .toList();
  }

  private Optional<String> whyProtectionIsOff() {
    if (!apps.list().get(Forwarding.NAME).run() || GatewayMode.isOn(state.view())) {
      return Optional.of("the app forwarding does not run");
    }
    return apps.settings(Forwarding.NAME).orElseThrow().get().path("protection").asBoolean()
        ? Optional.empty()
        : Optional.of("the app forwarding has the setting protection=false");
  }

  @Override
  public LinkResponse changeLink(DatapathId dpid, PortNumber port, LinkRequest settings) {
    Link link =
        ApiException.find(
            "no link at port",
            port.toString(),
            List.copyOf(state.topology().linksFrom(dpid)),
            each -> new PortNumber(each.from().port()).toString());
    List<NetworkCommand> commands = new ArrayList<>();
    settings
        .weight()
        .ifPresent(value -> commands.add(set(LinkMetrics.Setting.WEIGHT.key(link), value)));
    settings
        .capacityMbps()
        .ifPresent(value -> commands.add(set(LinkMetrics.Setting.CAPACITY_MBPS.key(link), value)));
    state.awaitApplied(state.commitAll(commands), Network.VIEW_TIMEOUT);
    return LinkResponse.of(link, /* up= */ true, LinkMetrics.of(state.view()));
  }

  private LinkMetrics metrics(boolean fresh) {
    return fresh ? loads.currentMetrics().join() : LinkMetrics.of(state.view());
  }

  private static NetworkCommand set(String key, double value) {
    return value == 0
        ? new NetworkCommand.RemoveConfiguration(key)
        : new NetworkCommand.SetConfiguration(
            key, BigDecimal.valueOf(value).stripTrailingZeros().toPlainString());
  }

  @Override
  public List<HostResponse> listHosts(Optional<DatapathId> dpid) {
    List<Host> all = state.topology().hosts();
    return new PagedList<>(
        List.of(
            dpid.isEmpty()
                ? all
                : all.stream().filter(host -> isAt(dpid, host.location())).toList()),
        this::named);
  }

  private List<HostResponse> named(List<Host> some) {
    Names names = NetworkNames.of(state.view(), some);
    return Lists.transform(
        some, host -> HostResponse.of(host, names.of(Names.Kind.HOST, host.mac())));
  }

  private static boolean isAt(Optional<DatapathId> dpid, ConnectPoint point) {
    return dpid.isEmpty() || dpid.get().equals(point.dpid());
  }

  @Override
  public HostResponse getHost(MacAddress mac, Optional<Integer> vlan) {
    List<Host> sameMac = state.topology().hostsWith(mac);
    List<Host> found =
        sameMac.stream().filter(host -> vlan.orElse(host.vlan()) == host.vlan()).toList();
    if (found.isEmpty()) {
      List<String> others =
          (sameMac.isEmpty() ? state.topology().hosts() : sameMac)
              .stream()
                  .map(host -> host.mac() + (host.vlan() == 0 ? "" : " on VLAN " + host.vlan()))
                  .toList();
      String name = mac + vlan.map(id -> " on VLAN " + id).orElse("");
      throw ApiException.notFound(
          "no host " + name + ". " + ApiException.listExisting(others) + hosts.hint());
    } else if (found.size() > 1) {
      List<String> vlans = found.stream().map(host -> "VLAN " + host.vlan()).toList();
      throw ApiException.badRequest(
          "vlan", "is required for this host. " + ApiException.listExisting(vlans));
    }
    return named(found).getFirst();
  }

  @Override
  public TopologyResponse getTopology() {
    Topology topology = state.topology();
    LinkMetrics metrics = LinkMetrics.of(state.view());
    return new TopologyResponse(
        topology.version(),
        switches.list(topology),
        topology.links().stream()
            .map(link -> LinkResponse.of(link, /* up= */ true, metrics))
            .toList(),
        List.copyOf(topology.failedLinks()),
        named(List.copyOf(topology.hosts())));
  }

  @Override
  public PathResponse getPath(String from, String to, Metric metric) {
    PathEndpoint start = find("from", from);
    PathEndpoint end = find("to", to);
    String missing =
        "no path over connected switches from switch " + start.dpid() + " to switch " + end.dpid();
    Optional<Path> path =
        metric == Metric.HOPS
            ? paths.shortest(pointOf(start), pointOf(end))
            : new WeightedPaths(state.topology(), metrics(metric == Metric.FREE_CAPACITY), metric)
                .shortest(pointOf(start), pointOf(end), 1).stream().findFirst();
    return toResponse(start, end, path.orElseThrow(() -> ApiException.notFound(missing)));
  }

  @Override
  public List<PathResponse> listPaths(
      String from, String to, Metric metric, int count, boolean disjoint) {
    PathEndpoint start = find("from", from);
    PathEndpoint end = find("to", to);
    WeightedPaths finder =
        new WeightedPaths(state.topology(), metrics(metric == Metric.FREE_CAPACITY), metric);
    List<Path> found =
        disjoint
            ? finder
                .disjoint(pointOf(start), pointOf(end))
                .map(pair -> List.of(pair.primary(), pair.backup()))
                .orElse(List.of())
            : finder.shortest(pointOf(start), pointOf(end), count);
    return found.stream().map(path -> toResponse(start, end, path)).toList();
  }

  private PathResponse toResponse(PathEndpoint start, PathEndpoint end, Path path) {
    return new PathResponse(
        start,
        end,
        path.links().size(),
        LinkMetrics.of(state.view()).latency(path).toNanos() / 1e6,
        path.links());
  }

  private static ConnectPoint pointOf(PathEndpoint endpoint) {
    return new ConnectPoint(endpoint.dpid(), endpoint.port().map(PortNumber::number).orElse(0));
  }

  private PathEndpoint find(String parameter, String text) {
    try {
      Names names = state.names();
      if (names.idsOf(Names.Kind.HOST, text).isEmpty()
          && (DPID.matcher(text).matches() || !names.idsOf(Names.Kind.SWITCH, text).isEmpty())) {
        DatapathId dpid = names.switchId(text);
        state.requireKnown(dpid);
        return new PathEndpoint(Optional.empty(), dpid, Optional.empty());
      }
      Host host =
          hosts.find(
              HostName.parse(text),
              known -> ApiException.notFound(parameter + ": no host " + text + ". " + known));
      ConnectPoint at = host.location();
      return new PathEndpoint(
          Optional.of(host.mac()), at.dpid(), Optional.of(new PortNumber(at.port())));
    } catch (UnknownNameException e) {
      throw ApiException.badRequest(parameter, e.getMessage());
    } catch (IllegalArgumentException e) {
      throw ApiException.badRequest(
          parameter, "must be a MAC address, an IP address or a datapath ID, got " + text);
    }
  }
}
