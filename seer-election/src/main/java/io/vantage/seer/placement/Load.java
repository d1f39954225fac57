package io.vantage.seer.placement;

/**
 * The load of a replica. The first three values are shares from 0 to 1, and larger values count as
 * 1.
 *
 * @param cpu the share of the replica's available CPU time that it or other processes use
 * @param ownCpu the share of that CPU time that the replica uses itself
 * @param memory the share of the replica's available memory that is in use
 * @param cores the available CPU time in cores, for example 0.5 under a limit of half a core
 * @param cpuPool identifies the cores, and the limit if that runs out first. Replicas with the same
 *     value compete for the same CPU time, as on one laptop. The value 0 means that this replica
 *     shares with no other.
 */
public record Load(double cpu, double ownCpu, double memory, double cores, long cpuPool) {
  /** A replica with a higher load lacks CPU time. */
  public static final double FULL = 0.9;

  public Load {
    cpu = Math.min(cpu, 1);
    ownCpu = Math.min(ownCpu, 1);
    memory = Math.min(memory, 1);
  }

  /** Creates the load of a replica that has one core of its own. */
  public Load(double cpu, double ownCpu, double memory) {
    this(cpu, ownCpu, memory, 1, 0);
  }

  /** Returns whether the replica has no CPU time to spare. */
  public boolean isStarved() {
    return cpu > FULL;
  }

  /** Returns whether the replica needs all of its CPU time for its own work. */
  public boolean isOverloaded() {
    return ownCpu > FULL;
  }

  /** Returns the CPU time that the replica uses itself, in cores. */
  public double usedCores() {
    return ownCpu * cores;
  }

  /** Returns the CPU time that the replica could use in addition, in cores. */
  public double spareCores() {
    return (1 - cpu) * cores;
  }

  /** Returns whether the replica gets or could get at least half as much again as another one. */
  public boolean hasMoreCpuThan(Load other) {
    return !sharesCpuWith(other)
        && usedCores() + spareCores() > 1.5 * (other.usedCores() + other.spareCores());
  }

  /** Returns whether two replicas compete for the same CPU time. */
  boolean sharesCpuWith(Load other) {
    return cpuPool != 0 && cpuPool == other.cpuPool;
  }

  /** Measures this replica. Not thread-safe. */
  @FunctionalInterface
  public interface Probe {
    /** Returns the load since the last call. */
    Load sample();
  }
}
