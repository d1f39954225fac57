package io.vantage.cluster;

/** Thrown when something needs a {@link Level} that the cluster has not reached. */
public final class LevelTooLowException extends IllegalStateException {
  /**
   * @param what what was tried, such as "adding a member"
   */
  public LevelTooLowException(String what, Level needed, Level now) {
    super(
        "%s needs %s, but the cluster is at %s; upgrade all replicas, then run 'vantage upgrade finish'"
            .formatted(what, needed, now));
  }
}
