package io.vantage.cluster.raft.atomix.storage;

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
 * Stops the replica when its disk fails, is full or is gone. After such a failure, nobody knows
 * whether the last writes reached the disk. A second flush does not help, because the operating
 * system marks pages as written even if writing failed. A replica that continued could acknowledge
 * entries that it does not have. After a restart, it reads what is really on the disk. Thread-safe.
 */
public final class DiskGuard {
  /** Times the flushes of all logs. */
  public final FlushTimer flushes = new FlushTimer();

  /** Shows whether {@link #checkFiles} hangs, which means that the file system does. */
  public final TaskWatch fileChecks = new TaskWatch();

  private final Consumer<Throwable> onFailure;
  private final Map<Path, Optional<Object>> openFiles = new ConcurrentHashMap<>();
  private final AtomicBoolean failed = new AtomicBoolean();

  /**
   * Creates a guard.
   *
   * @param onFailure receives the first failure, and should end the process at once
   */
  public DiskGuard(Consumer<Throwable> onFailure) {
    this.onFailure = onFailure;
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
    this.<Void>watch(() -> {
      work.run();
      return null;
    });
  }

  /** Registers an open file for {@link #checkFiles}. */
  public void registerOpenFile(Path file) throws IOException {
    openFiles.put(file, identity(file));
  }

  /**
   * Stops the replica if a registered file was deleted or replaced. Writes to such a file still
   * succeed, but they are lost at the next restart. Only one thread may call this.
   */
  public void checkFiles() {
    fileChecks.run(this::compareIdentities);
  }

  private void compareIdentities() {
    try {
      for (Map.Entry<Path, Optional<Object>> file : openFiles.entrySet()) {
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

  /**
   * Returns the file's device and inode numbers. No other file can get the same numbers while this
   * file is open.
   */
  private static Optional<Object> identity(Path file) throws IOException {
    return Optional.ofNullable(Files.readAttributes(file, BasicFileAttributes.class).fileKey());
  }

  /** Stops the replica if the disk caused this failure. */
  public void check(Throwable failure) {
    if (Throwables.getCausalChain(failure).stream().anyMatch(DiskGuard::isDiskFailure)
        && failed.compareAndSet(false, true)) {
      onFailure.accept(failure);
    }
  }

  /**
   * Returns whether an exception indicates a disk failure. The JVM throws an {@code InternalError}
   * if the system cannot read or write mapped memory.
   */
  private static boolean isDiskFailure(Throwable cause) {
    return (cause instanceof IOException && !(cause instanceof ClosedChannelException))
        || cause instanceof StorageException.OutOfDiskSpace
        || cause instanceof InternalError;
  }
}
