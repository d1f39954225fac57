package io.vantage.server.rest;

import io.vantage.cluster.ClusterMembership;
import io.vantage.cluster.MemberChange;
import io.vantage.cluster.Replica;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import io.vantage.server.openapi.Bounds;
import io.vantage.server.openapi.Default;
import io.vantage.server.openapi.Description;
import io.vantage.server.openapi.Needs;
import io.vantage.server.openapi.Role;
import io.vantage.server.openapi.Route;
import io.vantage.server.openapi.Sent;
import java.util.List;
import java.util.Optional;

/** Changes of the members; {@link ClusterResource} lists their health. */
@Description("Adding, removing and replacing replicas.")
record MembersResource(ApiContext backend) {
  private static final String CHANGE = "members/change";

  @Description("A replica that runs with an empty data directory and the setting join = true.")
  private record NewMemberSent(
      ReplicaId id,
      @Description("Address or host name where the others reach it.") String host,
      @Description("Its port for the other replicas.")
          @Bounds(min = 1, max = 65_535)
          @Default("5679")
          int port) {}

  @Description("A replica to add, one to remove, or both for a replacement.")
  @Sent(examples = "{\"add\": {\"id\": \"r4\", \"host\": \"192.0.2.4\"}, \"remove\": \"r2\"}")
  private record MemberChangeSent(Optional<NewMemberSent> add, Optional<ReplicaId> remove) {}

  @Description("The members and their change in progress, as this replica knows them.")
  private record RosterAnswer(
      @Description("All members, including one that joins or leaves.") List<ReplicaId> members,
      Optional<ReplicaId> joining,
      Optional<ReplicaId> leaving,
      @Description("Former members; their names cannot be used again.") List<ReplicaId> removed) {}

  @Route(value = "GET " + CHANGE, waits = true)
  @Description("Returns the change of members in progress")
  RosterAnswer getMemberChange() {
    ClusterMembership membership = backend.cluster().membership();
    return new RosterAnswer(
        membership.ids(),
        membership.change().joining().map(Replica::id),
        membership.change().leaving(),
        membership.removed());
  }

  @Needs(Role.ADMINISTRATOR)
  @Route(
      value = "PUT " + CHANGE,
      notes =
          "The cluster finishes the change by itself; it is done when no replica is joining or leaving."
              + " Repeating it has no further effect. It is refused while another one is in progress, if the"
              + " new members would have no majority, or if a switch is connected only to the one that leaves.")
  @Description("Begins to add, remove or replace a replica")
  RosterAnswer changeMembers(MemberChangeSent body) {
    if (body.add.isEmpty() && body.remove.isEmpty()) {
      throw Problem.badRequest("body", "must have add, remove or both");
    } else if (body.add.filter(added -> added.host.isBlank()).isPresent()) {
      throw Problem.badRequest("add.host", "must not be empty");
    }
    body.remove.ifPresent(this::requireDispensable);
    return submit(
        new MemberChange(
            body.add.map(added -> new Replica(added.id, added.host, added.port)), body.remove));
  }

  private void requireDispensable(ReplicaId replica) {
    List<DatapathId> only = backend.access().onlyOf(replica);
    if (!only.isEmpty()) {
      throw Problem.conflict(
          ("switch %s is connected only to %s; first connect it to another member (ovs-vsctl set-controller)."
                  + " If there is none yet, add one, connect the switch, then remove %2$s")
              .formatted(only.get(0), replica));
    }
  }

  @Needs(Role.ADMINISTRATOR)
  @Route(
      value = "DELETE " + CHANGE,
      notes =
          "A joining replica is removed, and a leaving one stays, unless it has lost its vote already.")
  @Description("Cancels the change of members in progress")
  RosterAnswer cancelMemberChange() {
    return submit(MemberChange.NONE);
  }

  private RosterAnswer submit(MemberChange change) {
    ApiContext.committed(backend.cluster().changeMembers(change));
    return getMemberChange();
  }
}
