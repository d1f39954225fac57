package io.vantage.server.admin;

import io.vantage.cluster.Connectivity;
import io.vantage.cluster.MemberChange;
import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import io.vantage.network.maintenance.Drain;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.Commit;
import io.vantage.server.api.cluster.ReplicaApi.DrainResponse;
import io.vantage.server.api.cluster.ReplicaApi.ReplicaHealth;
import java.util.List;

/** Drains replicas, and changes the membership of the cluster. */
public record Maintenance(ReplicatedState state, ClusterHealth health, SwitchAccess switches) {
  public boolean isDrained(ReplicaId replica) {
    return state.view().drainState().drained().contains(replica);
  }

  /**
   * Begins to move all leadership away from a replica, and returns the risks of stopping it. It
   * refuses if the other replicas are cut apart, and would have no majority.
   */
  public DrainResponse drain(ReplicaId replica) {
    Connectivity connectivity = state.cluster().connectivity();
    if (connectivity.isNeededAsBridge(replica, state.cluster().ids().size())) {
      throw ApiException.conflict(
          "the other replicas have no majority without %s, because %s. Repair that connection first"
              .formatted(replica, connectivity.cuts().get(0)));
    }
    Await.commit(Drain.begin(replica, state.cluster(), state.network()));
    List<ReplicaHealth> all = health.ofAll();
    List<ReplicaId> down =
        all.stream()
            .filter(each -> !each.ready() || isDrained(each.id()))
            .map(ReplicaHealth::id)
            .toList();
    boolean majorityRemains = 2 * down.size() < all.size();
    return new DrainResponse(
        replica, switches.exclusiveTo(replica), majorityRemains ? List.of() : down);
  }

  public Commit undrain(ReplicaId replica) {
    return Commit.of(Await.commit(Drain.end(replica, state.network())));
  }

  /**
   * Begins a membership change. It refuses to remove a replica if a switch is connected only to
   * that replica.
   */
  public void changeMembers(MemberChange change) {
    List<DatapathId> stranded = change.leaving().map(switches::exclusiveTo).orElse(List.of());
    if (!stranded.isEmpty()) {
      throw ApiException.conflict(
          ("switch %s is connected only to %s. First connect it to another replica with 'ovs-vsctl"
                  + " set-controller'. If there is none yet, add one, connect the switch, then remove %2$s")
              .formatted(stranded.get(0), change.leaving().get()));
    }
    // A new replica must not inherit the drain of a removed one with the same name.
    change
        .joining()
        .map(Replica::id)
        .filter(id -> state.cluster().membership().isRemoved(id) && isDrained(id))
        .ifPresent(this::undrain);
    Await.commit(state.cluster().changeMembers(change));
  }
}
