package io.vantage.cluster.raft.storage;

import com.google.common.base.Throwables;
import io.atomix.storage.StorageException;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A guard that ends the replica when its disk fails, is full or is gone. The last writes may or may
 * not have reached the disk, and a second flush proves nothing: the operating system marks pages as
 * written even if that failed. A replica that continued would acknowledge entries it does not have;
 * after a restart, it reads what is really there. Thread-safe.
 */
public final class DiskGuard {
  private final Consumer<Throwable> end;
  private final Map<Path, Optional<Object>> held = new ConcurrentHashMap<>();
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

  /** Adds a file that stays open to those that {@link #checkFiles} looks for. */
  public void hold(Path file) throws IOException {
    held.put(file, identity(file));
  }

  /**
   * Ends the replica if a held file was deleted or replaced. Writes to it would still succeed, but
   * no later process would find them.
   */
  public void checkFiles() {
    try {
      for (Map.Entry<Path, Optional<Object>> file : held.entrySet()) {
        if (!identity(file.getKey()).equals(file.getValue())) {
          throw new IOException(file.getKey() + " was replaced");
        }
      }
    } catch (NoSuchFileException e) {
      check(new IOException(e.getFile() + " is gone"));
    } catch (IOException e) {
      check(e);
    }
  }

  /** Returns the device and inode, which no other file gets while this one is open. */
  private static Optional<Object> identity(Path file) throws IOException {
    return Optional.ofNullable(Files.readAttributes(file, BasicFileAttributes.class).fileKey());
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
