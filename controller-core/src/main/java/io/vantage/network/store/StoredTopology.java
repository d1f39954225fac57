package io.vantage.network.store;

import com.google.common.collect.Iterables;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.network.topology.HostKey;
import io.vantage.network.topology.SwitchState;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.pcollections.TreePMap;

/**
 * The switches, ports, links and hosts of one partition. Immutable.
 *
 * @param generationOffsets what is added to the Raft term to form each switch's OpenFlow generation
 *     ID
 * @param hostsByKey the entries of each host, the latest first. A switch has at most one of them
 */
record StoredTopology(
    TreePMap<DatapathId, SwitchState> switches,
    TreePMap<DatapathId, Long> generationOffsets,
    TreePMap<HostKey, List<Host>> hostsByKey,
    TreePMap<DatapathId, TreePMap<HostKey, Host>> hostsBySwitch) {

  static final StoredTopology EMPTY =
      new StoredTopology(TreePMap.empty(), TreePMap.empty(), TreePMap.empty(), TreePMap.empty());

  /** Returns the hosts by MAC address, then VLAN. */
  Iterable<Host> hosts() {
    return Iterables.concat(hostsByKey.values());
  }

  TreePMap<HostKey, Host> hostsAt(DatapathId dpid) {
    return Objects.requireNonNullElse(hostsBySwitch.get(dpid), TreePMap.empty());
  }

  /** Returns the entries of a host, the latest first. */
  List<Host> host(HostKey key) {
    return Objects.requireNonNullElse(hostsByKey.get(key), List.of());
  }

  Optional<Host> hostAt(DatapathId dpid, HostKey key) {
    return Optional.ofNullable(hostsAt(dpid).get(key));
  }

  Optional<SwitchState> switchState(DatapathId dpid) {
    return Optional.ofNullable(switches.get(dpid));
  }

  boolean knows(DatapathId dpid) {
    return switches.containsKey(dpid);
  }

  /** Returns whether this partition stores anything about the switch. */
  boolean hasStateOf(DatapathId dpid) {
    return knows(dpid) || generationOffsets.containsKey(dpid);
  }

  long generationOffset(DatapathId dpid) {
    return generationOffsets.getOrDefault(dpid, 0L);
  }

  StoredTopology withSwitches(TreePMap<DatapathId, SwitchState> others) {
    return new StoredTopology(others, generationOffsets, hostsByKey, hostsBySwitch);
  }

  StoredTopology withGenerationOffsets(TreePMap<DatapathId, Long> others) {
    return new StoredTopology(switches, others, hostsByKey, hostsBySwitch);
  }

  /** Adds the entry of a host, which must have none at that switch. */
  StoredTopology with(Host host) {
    HostKey key = HostKey.of(host);
    DatapathId dpid = host.location().dpid();
    List<Host> entries =
        Stream.concat(host(key).stream(), Stream.of(host))
            .sorted(HostKey.BY_SIGHTING.reversed())
            .toList();
    return new StoredTopology(
        switches,
        generationOffsets,
        hostsByKey.plus(key, entries),
        hostsBySwitch.plus(dpid, hostsAt(dpid).plus(key, host)));
  }

  StoredTopology without(Host host) {
    HostKey key = HostKey.of(host);
    DatapathId dpid = host.location().dpid();
    List<Host> entries = host(key).stream().filter(other -> !other.equals(host)).toList();
    TreePMap<HostKey, Host> others = hostsAt(dpid).minus(key);
    return new StoredTopology(
        switches,
        generationOffsets,
        entries.isEmpty() ? hostsByKey.minus(key) : hostsByKey.plus(key, entries),
        others.isEmpty() ? hostsBySwitch.minus(dpid) : hostsBySwitch.plus(dpid, others));
  }
}
