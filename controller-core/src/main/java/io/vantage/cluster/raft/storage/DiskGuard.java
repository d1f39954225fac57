package io.vantage.cluster.raft.storage;

import com.google.common.base.Throwables;
import io.atomix.storage.StorageException;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A guard that ends the replica when its disk fails or is full. The last writes may or may not have
 * reached the disk, and a second flush proves nothing: the operating system marks pages as written
 * even if that failed. A replica that continued would acknowledge entries it does not have; after a
 * restart, it reads what is really there. Thread-safe.
 */
public final class DiskGuard {
  private final Consumer<Throwable> end;
  private final AtomicBoolean ended = new AtomicBoolean();

  /**
   * @param end receives the first failure; should end the process at once
   */
  public DiskGuard(Consumer<Throwable> end) {
    this.end = end;
  }

  /** Runs a disk operation and {@linkplain #check checks} its failure, if any. */
  public <T> T watch(Supplier<T> work) {
    try {
      return work.get();
    } catch (RuntimeException | InternalError e) {
      check(e);
      throw e;
    }
  }

  public void watch(Runnable work) {
    this.<Void>watch(
        () -> {
          work.run();
          return null;
        });
  }

  /** Ends the replica if the disk caused this failure. */
  public void check(Throwable failure) {
    if (Throwables.getCausalChain(failure).stream().anyMatch(DiskGuard::isOfDisk)
        && ended.compareAndSet(false, true)) {
      end.accept(failure);
    }
  }

  /** The JVM throws an {@code InternalError} if the system cannot read or write mapped memory. */
  private static boolean isOfDisk(Throwable cause) {
    return (cause instanceof IOException && !(cause instanceof ClosedChannelException))
        || cause instanceof StorageException.OutOfDiskSpace
        || cause instanceof InternalError;
  }
}
