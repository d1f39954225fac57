package io.vantage.cluster;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The members of a cluster, and any change of them that is in progress.
 *
 * @param members all members in the order in which they were added, including those that are
 *     joining or leaving
 * @param change the change in progress, or {@link MemberChange#NONE}
 * @param removed the names of former members, once for each removal. A new member can have such a
 *     name too
 */
public record ClusterMembership(
    List<Replica> members, MemberChange change, List<ReplicaId> removed) {
  public ClusterMembership {
    members = List.copyOf(members);
    removed = List.copyOf(removed);
  }

  public static ClusterMembership of(List<Replica> members) {
    return new ClusterMembership(members, MemberChange.NONE, List.of());
  }

  public List<ReplicaId> ids() {
    return members.stream().map(Replica::id).toList();
  }

  public Optional<Replica> find(ReplicaId id) {
    return members.stream().filter(member -> member.id().equals(id)).findFirst();
  }

  /** Returns the members that will remain when the change in progress has finished. */
  public List<ReplicaId> staying() {
    return ids().stream().filter(id -> !change.removes(id)).toList();
  }

  /** Returns whether the last member with this name was removed. */
  public boolean isRemoved(ReplicaId id) {
    return removed.contains(id) && find(id).isEmpty();
  }

  /** Returns how many members with this name have been removed. */
  public int tenureOf(ReplicaId id) {
    return Collections.frequency(removed, id);
  }

  public boolean isChanging() {
    return !change.equals(MemberChange.NONE);
  }

  /** Returns whether this change is in progress or done. */
  public boolean isInProgressOrDone(MemberChange requested) {
    return requested.joining().stream()
            .allMatch(r -> members.contains(r) && !change.removes(r.id()))
        && requested.leaving().stream().allMatch(id -> change.removes(id) || isRemoved(id));
  }

  /**
   * Returns a copy in which this change is in progress.
   *
   * @throws MemberChangeException if another change is in progress, or this one is invalid
   */
  public ClusterMembership begin(MemberChange requested) {
    require(!isChanging(), "another change is in progress (%s). Wait for it, or cancel it", change);
    for (Replica added : requested.joining().stream().toList()) {

      for (Replica member : members) {
        require(
            !member.id().equals(added.id()) && !member.address().equals(added.address()),
            "%s is already in the cluster, at %s",
            member.id(),
            member.address());
      }
    }
    requested
        .leaving()
        .ifPresent(id -> require(ids().contains(id), "%s is not among the replicas %s", id, ids()));
    ClusterMembership withChange =
        new ClusterMembership(
            Stream.concat(members.stream(), requested.joining().stream()).toList(),
            requested,
            removed);
    require(!withChange.staying().isEmpty(), "%s is the last replica", members.get(0).id());
    return withChange;
  }

  /**
   * Returns a copy with the change reversed: a leaving member stays, and a joining member leaves.
   */
  public ClusterMembership cancel() {
    return new ClusterMembership(
        members, new MemberChange(Optional.empty(), change.joining().map(Replica::id)), removed);
  }

  /** Returns a copy in which the change in progress has finished. */
  public ClusterMembership finish() {
    return new ClusterMembership(
        members.stream().filter(member -> !change.removes(member.id())).toList(),
        MemberChange.NONE,
        Stream.concat(removed.stream(), change.leaving().stream()).toList());
  }

  private static void require(boolean condition, String message, Object... arguments) {
    if (!condition) {
      throw new MemberChangeException(String.format(message, arguments));
    }
  }
}
