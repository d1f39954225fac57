package io.vantage.cluster;

import io.vantage.annotation.PublicApi;

/** The name of a controller replica, for example {@code r1}. */
@PublicApi
public record ReplicaId(String name) implements Comparable<ReplicaId> {
  public ReplicaId {
    NameRule.check("replica", name);
  }

  @Override
  public int compareTo(ReplicaId other) {
    return name.compareTo(other.name);
  }

  /** Written out, because the generated method is slow until the optimising compiler has run. */
  @Override
  public boolean equals(Object other) {
    return other instanceof ReplicaId id && name.equals(id.name);
  }

  @Override
  public int hashCode() {
    return name.hashCode();
  }

  @Override
  public String toString() {
    return name;
  }
}
