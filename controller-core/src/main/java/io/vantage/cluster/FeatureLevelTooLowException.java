package io.vantage.cluster;

/** Thrown when something needs a {@link FeatureLevel} that the cluster has not reached. */
public final class FeatureLevelTooLowException extends IllegalStateException {
  /**
   * Creates the exception.
   *
   * @param operation the operation that was refused
   */
  public FeatureLevelTooLowException(String operation, FeatureLevel needed, FeatureLevel current) {
    super(
        "%s needs %s, but the cluster is at %s. Upgrade all replicas, then run 'vantage cluster upgrade finish'"
            .formatted(operation, needed, current));
  }
}
