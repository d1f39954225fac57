package io.vantage.seer.placement;

/**
 * The load of a replica. Each value is a share from 0 to 1, and larger values count as 1.
 *
 * @param cpu the share of the replica's available CPU time that it or other processes use
 * @param ownCpu the share of that CPU time that the replica uses itself
 * @param memory the share of the replica's available memory that is in use
 */
public record Load(double cpu, double ownCpu, double memory) {
  /** A replica with a higher load lacks CPU time. */
  private static final double STARVED_CPU = 0.9;

  public Load {
    cpu = Math.min(cpu, 1);
    ownCpu = Math.min(ownCpu, 1);
    memory = Math.min(memory, 1);
  }

  /** Returns whether the replica has no CPU time to spare. */
  public boolean isStarved() {
    return cpu > STARVED_CPU;
  }

  /** Measures this replica. Not thread-safe. */
  @FunctionalInterface
  public interface Probe {
    /** Returns the load since the last call. */
    Load sample();
  }
}
