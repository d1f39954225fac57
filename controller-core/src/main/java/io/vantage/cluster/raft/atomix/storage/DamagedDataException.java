package io.vantage.cluster.raft.atomix.storage;

/** Says that a replica cannot start with its data directory, and how to go on. */
public final class DamagedDataException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  /**
   * Creates the exception.
   *
   * @param damage a sentence that names the file, such as "/data/p1/members is missing"
   */
  public DamagedDataException(String damage) {
    super(
        damage
            + ". Move the data directory away. If there are other replicas, start again, and they will fill a new one."
            + " Otherwise start from a backup, as \"Replace a lost cluster\" in docs/operations/backup.md describes");
  }
}
