package io.vantage.cluster;

/** A change of members or partitions was refused; nothing has changed. */
public final class MemberChangeException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public MemberChangeException(String reason) {
    super(reason);
  }
}
