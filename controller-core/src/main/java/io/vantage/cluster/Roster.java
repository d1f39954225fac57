package io.vantage.cluster;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Who belongs to a cluster.
 *
 * @param members in the order in which they were added, including those that join or leave
 * @param change the change in progress, or {@link MemberChange#NONE}
 * @param removed former members; their names are never used again, since their processes and disks
 *     may still exist
 */
public record Roster(List<Replica> members, MemberChange change, List<ReplicaId> removed) {
  public Roster {
    members = List.copyOf(members);
    removed = List.copyOf(removed);
  }

  public static Roster of(List<Replica> members) {
    return new Roster(members, MemberChange.NONE, List.of());
  }

  public List<ReplicaId> ids() {
    return members.stream().map(Replica::id).toList();
  }

  public Optional<Replica> find(ReplicaId id) {
    return members.stream().filter(member -> member.id().equals(id)).findFirst();
  }

  /** Returns the members after the change in progress. */
  public List<ReplicaId> staying() {
    return ids().stream().filter(id -> !change.removes(id)).toList();
  }

  public boolean isChanging() {
    return !change.equals(MemberChange.NONE);
  }

  /** Returns whether this change is in progress or done. */
  public boolean reflects(MemberChange wanted) {
    return wanted.joining().stream().allMatch(r -> members.contains(r) && !change.removes(r.id()))
        && wanted.leaving().stream().allMatch(id -> change.removes(id) || removed.contains(id));
  }

  /**
   * Returns the roster with this change in progress.
   *
   * @throws MemberChangeException if another one is in progress, or the change makes no sense
   */
  public Roster begin(MemberChange next) {
    require(!isChanging(), "one change at a time: %s; wait for that, or cancel it", change);
    for (Replica added : next.joining().stream().toList()) {
      require(!removed.contains(added.id()), "%s was removed; choose a new name", added.id());
      for (Replica member : members) {
        require(
            !member.id().equals(added.id()) && !member.address().equals(added.address()),
            "%s is a member already, at %s",
            member.id(),
            member.address());
      }
    }
    next.leaving()
        .ifPresent(id -> require(ids().contains(id), "%s is not among the members %s", id, ids()));
    Roster begun =
        new Roster(
            Stream.concat(members.stream(), next.joining().stream()).toList(), next, removed);
    require(!begun.staying().isEmpty(), "%s is the last member", members.get(0).id());
    return begun;
  }

  /** Returns the roster in which a leaving member stays, and a joining one leaves. */
  public Roster cancel() {
    return new Roster(
        members, new MemberChange(Optional.empty(), change.joining().map(Replica::id)), removed);
  }

  /** Returns the roster after the change in progress. */
  public Roster finish() {
    return new Roster(
        members.stream().filter(member -> !change.removes(member.id())).toList(),
        MemberChange.NONE,
        Stream.concat(removed.stream(), change.leaving().stream()).toList());
  }

  private static void require(boolean rule, String otherwise, Object... arguments) {
    if (!rule) {
      throw new MemberChangeException(String.format(otherwise, arguments));
    }
  }
}
