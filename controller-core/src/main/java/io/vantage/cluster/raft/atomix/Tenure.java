package io.vantage.cluster.raft.atomix;

/**
 * Tells this replica from other replicas that have had its name before or after it (ADR 39). The
 * first replica with a name has tenure 0, and each removal of that name begins the next tenure. A
 * disk belongs for ever to the tenure in which it first took part in the cluster. Thread-safe.
 */
final class Tenure {
  /** The tenure of an empty disk, which can join at any time. */
  private static final int UNBOUND = Integer.MAX_VALUE;

  private volatile int ofDisk = UNBOUND;
  private volatile int latest;

  /** Records that this replica's name has reached a tenure. */
  synchronized void observe(int tenure) {
    latest = Math.max(latest, tenure);
  }

  /** Records that the disk holds votes of a tenure. */
  synchronized void restore(int tenure) {
    ofDisk = Math.min(ofDisk, tenure);
    observe(tenure);
  }

  /** Binds an empty disk to the latest tenure, and returns the tenure of the disk. */
  synchronized int bind() {
    restore(latest);
    return ofDisk;
  }

  int ofDisk() {
    return ofDisk;
  }

  /** Returns whether the disk is that of a removed replica, which must never vote again. */
  boolean hasEnded() {
    return ofDisk < latest;
  }
}
