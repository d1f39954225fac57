package io.vantage.network.topology;

import com.google.common.base.Suppliers;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Iterables;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.Link;
import io.vantage.model.Port;
import io.vantage.model.SwitchInfo;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * Builds the next {@link Topology} from the previous one, one switch or host at a time. Unchanged
 * parts stay the same instances. Not thread-safe.
 */
public final class TopologyDraft {
  private final Map<DatapathId, SwitchState> states = new HashMap<>();

  /** All links in {@link #states}, by the switch where they end, even if a port is down. */
  private final SetMultimap<DatapathId, Link> linksByDestination = HashMultimap.create();

  /** Both directions of the links that are remembered after a failure. */
  private final Set<Link> known = new HashSet<>();

  private TreePMap<DatapathId, SwitchInfo> switches = TreePMap.empty();
  private TreePMap<ConnectPoint, Port> ports = TreePMap.empty();
  private TreePSet<Link> links = TreePSet.empty();
  private TreePSet<Link> reversed = TreePSet.empty();
  private TreePSet<Link> failed = TreePSet.empty();
  private LinkTable linkTable = LinkTable.of(links);
  private HostTable hosts = HostTable.EMPTY;

  /**
   * The hosts that are stored at several switches, the latest entry first. The links decide which
   * entries count.
   */
  private final Map<HostKey, List<Host>> atSeveralSwitches = new HashMap<>();

  private LinkTable linksOfLastBuild = linkTable;

  public Topology build(long version) {
    if (linkTable != linksOfLastBuild) {
      linksOfLastBuild = linkTable;
      atSeveralSwitches.forEach(this::showLatestOfEachLan);
    }
    return new Topology(version, switches, ports, linkTable, hosts);
  }

  private void showLatestOfEachLan(HostKey key, List<Host> entries) {
    List<Host> shown = new ArrayList<>();
    for (Host entry : entries) {
      if (shown.stream()
          .noneMatch(
              later -> linkTable.areJoined(later.location().dpid(), entry.location().dpid()))) {
        shown.add(entry);
      }
    }
    hosts =
        hosts.with(
            key,
            List.copyOf(shown),
            entries.stream().filter(entry -> !shown.contains(entry)).toList());
  }

  /** Sets all stored entries of a host, which may be none. The latest must come first. */
  public void set(HostKey key, List<Host> entries) {
    atSeveralSwitches.compute(key, (same, before) -> entries.size() > 1 ? entries : null);
    showLatestOfEachLan(key, entries);
  }

  /** Sets or removes a switch with its ports and the links that start there. */
  public void set(DatapathId id, Optional<SwitchState> updated) {
    Optional<SwitchState> old =
        Optional.ofNullable(
            updated.isPresent() ? states.put(id, updated.get()) : states.remove(id));
    if (updated.equals(old)) {
      return;
    }
    if (!updated.map(SwitchState::sw).equals(old.map(SwitchState::sw))) {
      switches = updated.isPresent() ? switches.plus(id, updated.get().sw()) : switches.minus(id);
    }
    setPorts(
        old.map(SwitchState::ports).orElse(ImmutableSortedMap.of()),
        updated.map(SwitchState::ports).orElse(ImmutableSortedMap.of()));
    Set<Link> before = old.map(SwitchState::links).orElse(ImmutableSortedSet.of());
    Set<Link> after = updated.map(SwitchState::links).orElse(ImmutableSortedSet.of());
    for (Link gone : Sets.difference(before, after)) {
      linksByDestination.remove(gone.to().dpid(), gone);
      setVisible(gone, false);
    }
    after.forEach(link -> linksByDestination.put(link.to().dpid(), link));
    for (Link link : Iterables.concat(after, linksByDestination.get(id))) {
      setVisible(link, isUp(link.from()) && isUp(link.to()));
    }
  }

  private void setPorts(Map<ConnectPoint, Port> before, Map<ConnectPoint, Port> after) {
    ports = ports.minusAll(Sets.difference(before.keySet(), after.keySet()));
    after.forEach((location, port) ->
        ports = port.equals(before.get(location)) ? ports : ports.plus(location, port));
  }

  private void setVisible(Link link, boolean visible) {
    if (visible != links.contains(link)) {
      links = visible ? links.plus(link) : links.minus(link);
      reversed = visible ? reversed.plus(link.reversed()) : reversed.minus(link.reversed());
      failed = !visible && known.contains(link) ? failed.plus(link) : failed.minus(link);
      linkTable = new LinkTable(links, Suppliers.ofInstance(reversed), failed);
    }
  }

  /** Sets whether both directions of a link count as failed while they are missing. */
  public void setKnown(Link either, boolean isKnown) {
    for (Link link : List.of(either, either.reversed())) {
      boolean hasChanged = isKnown ? known.add(link) : known.remove(link);
      if (hasChanged && !links.contains(link)) {
        failed = isKnown ? failed.plus(link) : failed.minus(link);
        linkTable = new LinkTable(links, Suppliers.ofInstance(reversed), failed);
      }
    }
  }

  /**
   * Returns whether a link's port is up. A port of an unknown switch counts as up, because that
   * switch's partition may just lag behind on this replica. Dropping the link would turn its other
   * end into an edge port, and floods would loop.
   */
  private boolean isUp(ConnectPoint location) {
    SwitchState state = states.get(location.dpid());
    return state == null || state.isPortUp(location);
  }
}
