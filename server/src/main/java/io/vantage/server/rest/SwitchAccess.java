package io.vantage.server.rest;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Describes switches that are connected to too few replicas, and how to fix that. */
record SwitchAccess(ApiContext backend) {
  /** Returns why a switch is lost, if all replicas that it was connected to are down. */
  Optional<String> loss(DatapathId dpid) {
    SwitchConnectivity known = backend.ways().apply(dpid);
    return known.isLost()
        ? Optional.of(
            "connected only to %s, which %s down; connect to all replicas: %s"
                .formatted(names(known.lost()), known.lost().size() == 1 ? "is" : "are", remedy()))
        : Optional.empty();
  }

  /**
   * Returns a warning if some switches would be lost with a single replica; not of those whose
   * other replicas are down at the moment.
   */
  Optional<String> warning() {
    List<DatapathId> single =
        switches(known -> known.connected().size() == 1 && known.lost().isEmpty());
    if (single.isEmpty() || backend.cluster().members().size() == 1) {
      return Optional.empty();
    }
    return Optional.of(
        "%s connected to only one replica (%s to %s) and lost without it; connect to all replicas: %s"
            .formatted(
                single.size() == 1 ? "1 switch is" : single.size() + " switches are",
                single.get(0),
                names(backend.ways().apply(single.get(0)).connected()),
                remedy()));
  }

  /** Returns how many switches of a partition a replica reaches only through other replicas. */
  long throughOthers(PartitionId partition, ReplicaId replica) {
    return backend.view().assignments().entrySet().stream()
        .filter(each -> each.getValue().equals(partition))
        .map(Map.Entry::getKey)
        .map(backend.ways())
        .filter(known -> !known.connected().isEmpty() && !known.connected().contains(replica))
        .count();
  }

  /** Returns the switches that are connected only to this replica. */
  List<DatapathId> onlyOf(ReplicaId replica) {
    return switches(known -> known.connected().equals(List.of(replica)));
  }

  private List<DatapathId> switches(Predicate<SwitchConnectivity> wanted) {
    return backend.view().assignments().keySet().stream()
        .filter(dpid -> wanted.test(backend.ways().apply(dpid)))
        .sorted()
        .toList();
  }

  String remedy() {
    return backend.cluster().members().stream()
        .map(member -> "tcp:" + member.host() + ":" + backend.settings().openflow().port())
        .collect(Collectors.joining(" ", "ovs-vsctl set-controller BRIDGE ", ""));
  }

  /** Returns the names of replicas, for a sentence. */
  static String names(List<ReplicaId> replicas) {
    return replicas.stream().map(ReplicaId::name).collect(Collectors.joining(" and "));
  }
}
