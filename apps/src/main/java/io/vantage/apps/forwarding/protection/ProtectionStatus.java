package io.vantage.apps.forwarding.protection;

import io.vantage.apps.facts.Detour;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Link;
import io.vantage.model.rule.FlowState;
import io.vantage.network.FactStore;
import io.vantage.network.LinkMeasurement;
import io.vantage.network.NetworkView;
import io.vantage.network.SharedPorts;
import io.vantage.network.topology.Topology;
import io.vantage.path.SpanningTree;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Says whether the switches can bypass a link by themselves, in both directions.
 *
 * @param detour the links of the detour, or none if the link is not protected
 * @param note why the link is not protected, or what its detour cannot carry. It may be empty
 */
public record ProtectionStatus(Link link, List<Link> detour, String note) {
  /**
   * Returns the status of each link, for one of its directions.
   *
   * @param whyOff says why nothing is protected, if the app or its setting is the reason
   */
  public static List<ProtectionStatus> ofAllLinks(NetworkView view, Optional<String> whyOff) {
    Topology topology = view.topology();
    Cables cables =
        new Cables(topology, SpanningTree.sharedPorts(topology, SharedPorts.read(view)));
    List<Link> usable = cables.between(topology.connected());
    Map<Link, Detour> inPlace = new HashMap<>();
    FactStore.read(view, Detour.class).keySet().stream()
        .filter(detour ->
            cables.containsAll(detour.path())
                && detour.directions().allMatch(each -> isInPlace(each, view)))
        .forEach(detour -> inPlace.put(detour.link(), detour));
    return topology.links().stream()
        .filter(link -> link.startsAtSmallerPort() || !topology.links().contains(link.reversed()))
        .map(link ->
            inPlace.containsKey(link)
                ? of(inPlace.get(link), view)
                : new ProtectionStatus(
                    link, List.of(), whyOff.orElseGet(() -> whyNot(link, cables, usable))))
        .toList();
  }

  private static boolean isInPlace(Detour detour, NetworkView view) {
    return DetourRules.groupInto(detour, view)
        .filter(entry -> entry.state() == FlowState.ADDED)
        .isPresent();
  }

  private static ProtectionStatus of(Detour detour, NetworkView view) {
    String note =
        detour
            .directions()
            .flatMap(each -> narrowLinkOf(each, view).stream())
            .filter(link -> measurement(link, view).isPresent())
            .findFirst()
            .map(link ->
                "full-size frames with a VLAN tag need an MTU of %d at %s and %s"
                    .formatted(LinkMeasurement.MTU_FOR_TWO_TAGS, link.from(), link.to()))
            .orElse("");
    return new ProtectionStatus(detour.link(), detour.path(), note);
  }

  /** Returns the ports that need a larger MTU, because they lose tagged frames on a detour. */
  public static SortedSet<ConnectPoint> portsWithSmallMtu(NetworkView view) {
    SortedSet<ConnectPoint> ports = new TreeSet<>();
    if (view.topology().hasTaggedHosts()) {
      FactStore.read(view, Detour.class).keySet().stream()
          .flatMap(Detour::directions)
          .flatMap(detour -> detour.path().stream())
          .distinct()
          .filter(view.topology().links()::contains)
          .filter(link -> measurement(link, view).filter(each -> !each.fitsTwoTags()).isPresent())
          .forEach(link -> Collections.addAll(ports, link.from(), link.to()));
    }
    return ports;
  }

  /** Returns the first link of a detour that is not known to have room for a second tag. */
  public static Optional<Link> narrowLinkOf(Detour detour, NetworkView view) {
    return detour.path().stream()
        .filter(link -> measurement(link, view).filter(LinkMeasurement::fitsTwoTags).isEmpty())
        .findFirst();
  }

  private static Optional<LinkMeasurement> measurement(Link link, NetworkView view) {
    return Optional.ofNullable(LinkMeasurement.endingAt(link.to().dpid(), view).get(link));
  }

  private static String whyNot(Link link, Cables cables, List<Link> usable) {
    if (cables.areTooMany()) {
      return "the network has more than %d switches or %d links"
          .formatted(Cables.MAX_SWITCHES, Cables.MAX_LINKS);
    } else if (cables.shared().contains(link.from())) {
      return "it crosses an unmanaged switch";
    } else if (!cables.hasExtensions(link.from()) || !cables.hasExtensions(link.to())) {
      return "both ends must be Open vSwitch with OpenFlow 1.3 or later";
    } else if (!cables.contains(link)) {
      return "it works in only one direction";
    } else if (!usable.contains(link)) {
      return "one of its switches is not connected";
    } else if (!cables.pathAround(link, usable).isEmpty()) {
      return "the switches have not confirmed its detour yet, or their tables are full";
    }
    return cables
            .topology()
            .filterLinks(other -> !other.equals(link) && !other.equals(link.reversed()))
            .areJoined(link.from().dpid(), link.to().dpid())
        ? "all other paths cross a switch that is unmanaged, disconnected or unsuitable"
        : "there is no other path";
  }
}
