package io.vantage.cluster;

/** Thrown when a change of members or partitions is refused. Nothing has changed in that case. */
public final class MemberChangeException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public MemberChangeException(String reason) {
    super(reason);
  }
}
