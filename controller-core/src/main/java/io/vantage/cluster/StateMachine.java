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
   * @param index log index of the entry; updates in the same entry share it
   * @param term Raft term in which the leader appended the entry
   * @param timeMillis the leader's wall clock when it appended the entry; never decreases
   * @param update the update as proposed
   * @return the response for the proposer; keep it small, as it is stored to answer retries
   * @throws IncompatibleUpdateException if this replica is too old to understand the update; the
   *     partition then stops on this replica instead of diverging from the others
   */
  byte[] apply(long index, long term, long timeMillis, byte[] update);

  /**
   * Checks an update before it is proposed, and again before the leader appends it. Unlike the
   * other methods, this one is called on any thread, and must not read the state.
   *
   * @throws RuntimeException if the bytes are no update of the current level
   */
  default void check(byte[] update) {}

  /** Sets the level of the updates and snapshots that follow. The first is {@link Level#FIRST}. */
  default void enter(Level level) {}

  /** The complete state at one moment; later updates do not change it. Thread-safe. */
  @FunctionalInterface
  interface Image {
    /** Writes the state; equal states give equal bytes. The caller closes the stream. */
    void writeTo(OutputStream out) throws IOException;
  }

  /** Returns the state as it is now. Updates wait meanwhile: leave slow work to the image. */
  Image capture();

  /** Writes the state as it is now. */
  default void snapshot(OutputStream out) throws IOException {
    capture().writeTo(out);
  }

  /**
   * Replaces the complete state with a {@link #snapshot} written by this or another replica.
   *
   * @param index log index of the latest update in the snapshot
   */
  void restore(long index, InputStream in) throws IOException;
}
