package io.vantage.server.admin;

import static java.util.stream.Collectors.joining;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Finds switches that are connected to too few replicas, and says how to fix that.
 *
 * @param openflowPort the port for switches, which is assumed to be the same on all replicas
 */
public record SwitchAccess(
    ReplicatedState state,
    Function<DatapathId, SwitchConnectivity> connectivity,
    int openflowPort) {

  public SwitchConnectivity of(DatapathId dpid) {
    return connectivity.apply(dpid);
  }

  /** Returns why a switch is unreachable, if all replicas that it was connected to are down. */
  public Optional<String> whyUnreachable(DatapathId dpid) {
    List<ReplicaId> lost = of(dpid).lost();
    return lost.isEmpty() || !of(dpid).connected().isEmpty()
        ? Optional.empty()
        : Optional.of(
            "connected only to %s, which %s down. Connect to all replicas: %s"
                .formatted(names(lost), lost.size() == 1 ? "is" : "are", setControllerCommand()));
  }

  /** Returns a warning if some switches have only ever been connected to a single replica. */
  Optional<String> warning() {
    List<DatapathId> single =
        switches(each -> each.connected().size() == 1 && each.lost().isEmpty());
    if (single.isEmpty() || state.cluster().members().size() == 1) {
      return Optional.empty();
    }
    return Optional.of(
        "%s connected to only one replica (%s to %s) and lost without it. Connect to all replicas: %s"
            .formatted(
                single.size() == 1 ? "1 switch is" : single.size() + " switches are",
                single.get(0),
                names(of(single.get(0)).connected()),
                setControllerCommand()));
  }

  /** Returns how many switches of a partition a replica reaches only through other replicas. */
  long relayedSwitches(PartitionId partition, ReplicaId replica) {
    return switches(each -> !each.connected().isEmpty() && !each.connected().contains(replica))
        .stream()
        .filter(dpid -> partition.equals(state.view().assignments().get(dpid)))
        .count();
  }

  /** Returns the switches that are connected only to this replica. */
  List<DatapathId> exclusiveTo(ReplicaId replica) {
    return switches(each -> each.connected().equals(List.of(replica)));
  }

  private List<DatapathId> switches(Predicate<SwitchConnectivity> condition) {
    return state.view().assignments().keySet().stream()
        .filter(dpid -> condition.test(of(dpid)))
        .sorted()
        .toList();
  }

  private String setControllerCommand() {
    return state.cluster().members().stream()
        .map(replica -> "tcp:" + replica.host() + ":" + openflowPort)
        .collect(joining(" ", "ovs-vsctl set-controller BRIDGE ", ""));
  }

  /** Returns the names of replicas for a sentence. */
  static String names(List<ReplicaId> replicas) {
    return replicas.stream().map(ReplicaId::name).collect(joining(" and "));
  }
}
