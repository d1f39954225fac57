package io.vantage.cluster;

/** Thrown when something needs a {@link Level} that the cluster has not reached. */
public final class LevelTooLowException extends IllegalStateException {
  /**
   * Creates the exception.
   *
   * @param operation the operation that was refused
   */
  public LevelTooLowException(String operation, Level needed, Level current) {
    super(
        "%s needs %s, but the cluster is at %s. Upgrade all replicas, then run 'vantage cluster upgrade finish'"
            .formatted(operation, needed, current));
  }
}
