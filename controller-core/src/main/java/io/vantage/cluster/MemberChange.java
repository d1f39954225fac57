package io.vantage.cluster;

import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A membership change that adds a replica, removes one, or replaces one. In a replacement, the old
 * replica leaves after the new one has joined.
 */
public record MemberChange(Optional<Replica> joining, Optional<ReplicaId> leaving) {
  /** The empty change. Requesting it cancels the change in progress. */
  public static final MemberChange NONE = new MemberChange(Optional.empty(), Optional.empty());

  public static MemberChange add(Replica replica) {
    return new MemberChange(Optional.of(replica), Optional.empty());
  }

  public static MemberChange remove(ReplicaId replica) {
    return new MemberChange(Optional.empty(), Optional.of(replica));
  }

  public static MemberChange replace(ReplicaId old, Replica successor) {
    return new MemberChange(Optional.of(successor), Optional.of(old));
  }

  public boolean adds(ReplicaId replica) {
    return joining.filter(each -> each.id().equals(replica)).isPresent();
  }

  public boolean removes(ReplicaId replica) {
    return leaving.equals(Optional.of(replica));
  }

  /** Returns, for example, {@code r4 joins and r2 leaves}. */
  @Override
  public String toString() {
    return Stream.of(joining.map(each -> each.id() + " joins"), leaving.map(id -> id + " leaves"))
        .flatMap(Optional::stream)
        .collect(Collectors.joining(" and "));
  }
}
