package io.vantage.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * The deterministic state that a partition replicates. All methods run on the partition's single
 * apply thread, in log order, with the same arguments on every replica. An implementation must not
 * read a clock, a random source or anything but its own state.
 */
public interface StateMachine {
  /**
   * Applies a committed update.
   *
   * @param index the log index of the entry. All updates in one entry have the same index
   * @param term Raft term in which the leader appended the entry
   * @param timeMillis the leader's wall clock when it appended the entry. It never decreases
   * @param update the update as proposed
   * @return the response for the proposer. Keep the response small, because it is stored to answer
   *     retries
   * @throws io.vantage.cluster.codec.IncompatibleUpdateException if this replica is too old to
   *     understand the update. The partition then stops on this replica, so that its state cannot
   *     diverge
   */
  byte[] apply(long index, long term, long timeMillis, byte[] update);

  /** Is called after the last update of an entry, before anybody learns that it is applied. */
  default void endBatch(long index) {}

  /**
   * Checks an update. The check runs on the proposer, and again on the leader before the update
   * enters the log. Unlike the other methods, this one is called on any thread, and must not read
   * the state.
   *
   * @throws RuntimeException if the bytes are not a valid update at the current feature level
   */
  default void check(byte[] update) {}

  /**
   * Sets the feature level of the updates and snapshots that follow. Until the first call, the
   * level is {@link FeatureLevel#FIRST}.
   */
  default void enter(FeatureLevel level) {}

  /** An immutable copy of the complete state, which any thread may use. */
  @FunctionalInterface
  interface Image {
    /** Writes the state. Equal states must produce equal bytes. The caller closes the stream. */
    void writeTo(OutputStream out) throws IOException;
  }

  /**
   * Returns a copy of the current state. Updates are blocked during this call, so leave slow work
   * to {@link Image#writeTo}.
   */
  Image capture();

  /**
   * Replaces the complete state with an {@link Image} that this or another replica has written.
   *
   * @param index log index of the latest update in the snapshot
   */
  void restore(long index, InputStream in) throws IOException;
}
