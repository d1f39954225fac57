package io.vantage.server.admin;

import static java.util.stream.Collectors.joining;

import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import io.vantage.server.config.ReplicaSettings.OpenFlowOptions;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds switches that are connected to too few replicas, and says how to fix that.
 *
 * @param openflow the options for switches, which are assumed to be the same on all replicas
 */
public record SwitchAccess(
    ReplicatedState state,
    Function<DatapathId, SwitchConnectivity> connectivity,
    OpenFlowOptions openflow) {

  public SwitchConnectivity of(DatapathId dpid) {
    return connectivity.apply(dpid);
  }

  /**
   * Returns why a switch is unreachable, if it has stopped answering, or if all replicas that it
   * was connected to are down.
   */
  public Optional<String> whyUnreachable(DatapathId dpid) {
    if (of(dpid).isUnresponsive()) {
      return Optional.of("connected, but has not answered any replica for some seconds");
    }
    List<ReplicaId> lost = of(dpid).lost();
    return lost.isEmpty() || !of(dpid).connected().isEmpty()
        ? Optional.empty()
        : Optional.of(
            "connected only to %s, which %s down. Connect to all replicas: %s"
                .formatted(names(lost), lost.size() == 1 ? "is" : "are", setControllerCommand()));
  }

  /** Returns the warnings about switches for the health of a replica. */
  List<String> warnings() {
    Optional<String> uncontrolled =
        describeUncontrolled(state.topology().switches().keySet())
            .map("no change can take effect on "::concat);
    return Stream.concat(singleReplicaWarning().stream(), uncontrolled.stream()).toList();
  }

  /** Adds a warning if a change cannot take effect on some of its switches now. */
  public List<String> withWarningIfNotInForce(
      List<String> warnings, Collection<DatapathId> changed) {
    return Stream.concat(
            warnings.stream(),
            describeUncontrolled(changed).map("not yet in force on "::concat).stream())
        .toList();
  }

  /** Does the same for a change that concerns all switches. */
  public List<String> withWarningIfNotInForce(List<String> warnings) {
    return withWarningIfNotInForce(warnings, state.topology().switches().keySet());
  }

  /** Names the first of some switches that no replica controls, with the reason. */
  private Optional<String> describeUncontrolled(Collection<DatapathId> switches) {
    Set<DatapathId> connected = state.topology().connected();
    Predicate<DatapathId> hasMaster =
        dpid -> connected.contains(dpid) && state.masterOf(dpid).isPresent();
    List<DatapathId> uncontrolled =
        switches.stream()
            .distinct()
            .filter(dpid -> !hasMaster.test(dpid) || of(dpid).isUnresponsive())
            .sorted()
            .toList();
    return uncontrolled.stream()
        .findFirst()
        .map(first ->
            "switch %s, because it %s%s"
                .formatted(
                    first,
                    hasMaster.test(first) ? "does not answer" : "has no master",
                    uncontrolled.size() == 1
                        ? ""
                        : ", and on " + (uncontrolled.size() - 1) + " more"));
  }

  /** Returns a warning if some switches have only ever been connected to a single replica. */
  private Optional<String> singleReplicaWarning() {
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
        .map(replica ->
            (openflow.tls().isPresent() ? "ssl:" : "tcp:") + replica.host() + ":" + openflow.port())
        .collect(joining(" ", "ovs-vsctl set-controller BRIDGE ", ""));
  }

  /** Returns the names of replicas for a sentence. */
  static String names(List<ReplicaId> replicas) {
    return replicas.stream().map(ReplicaId::name).collect(joining(" and "));
  }
}
