package io.vantage.simulator;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.WeakHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Simulates the disks of all machines, by tracking which bytes of real files have been flushed.
 *
 * <p>A power failure may lose any sector that was not flushed. It may also undo any rename, and the
 * latest deletions, unless their directory was flushed. New files and the lengths of files are
 * never lost, as in a journaling file system. Writes to memory-mapped files succeed even if the
 * disk is full.
 */
public final class Disk {
  private static final int SECTOR = 512;
  private static final byte[] EMPTY = {};

  /** A moment at which the power can fail in the middle of a task. */
  public enum Operation {
    /** A file is about to be flushed. */
    FLUSH,
    /** A file has been renamed. */
    RENAME,
    /** A file has been deleted. */
    DELETE
  }

  private record Region(Path file, int from) {}

  /**
   * A change of a directory that has not been flushed.
   *
   * @param renamedFrom the former name of the file, or empty if the file was deleted
   * @param before the flushed contents that {@code file} had before, if there were any
   */
  private record NameChange(Path file, Optional<Path> renamedFrom, Optional<byte[]> before) {
    boolean concerns(Path name) {
      return file.equals(name) || renamedFrom.equals(Optional.of(name));
    }
  }

  private final SplittableRandom random;
  private final Map<Path, byte[]> flushedContents = new HashMap<>();

  /** The file region of each channel, file descriptor and mapped buffer. */
  private final Map<Object, Region> handles = new IdentityHashMap<>();

  /**
   * The open channels. They are closed with the simulation, because a killed process does not close
   * them.
   */
  private final Set<FileChannel> channels = Collections.newSetFromMap(new WeakHashMap<>());

  private final Map<Path, Integer> failuresLeftByDirectory = new HashMap<>();
  private final Set<Path> fullDirectories = new HashSet<>();

  /** The contents that each file had when a flush of it failed. */
  private final Map<Path, byte[]> contentsAtFailedFlush = new HashMap<>();

  private final List<NameChange> unflushedNames = new ArrayList<>();
  private Consumer<Operation> listener = operation -> {};
  private boolean isTracking;
  private boolean ignoresFlushes;

  Disk(SplittableRandom random) {
    this.random = random;
  }

  /** Starts tracking flushes, as {@link #losePower} requires. */
  public void track() {
    isTracking = true;
  }

  /** Sets a listener, which is called on the thread of each operation. */
  public void onOperation(Consumer<Operation> newListener) {
    listener = newListener;
  }

  /** Runs code that only observes, so that its flushes must not make anything durable. */
  void withoutFlushes(Runnable code) {
    ignoresFlushes = true;
    code.run();
    ignoresFlushes = false;
  }

  /** Makes the next {@code times} flushes of files in this directory fail. */
  public void fail(Path directory, int times) {
    failuresLeftByDirectory.put(normalize(directory), times);
  }

  /** Fills the disk, so that files in this directory cannot grow. */
  public void fill(Path directory) {
    fullDirectories.add(normalize(directory));
  }

  /** Ends the failures in this directory and frees disk space. */
  public void repair(Path directory) {
    failuresLeftByDirectory.remove(normalize(directory));
    fullDirectories.remove(normalize(directory));
  }

  /** Returns whether this directory is affected by neither {@link #fail} nor {@link #fill}. */
  public boolean isValid(Path directory) {
    return !failuresLeftByDirectory.containsKey(normalize(directory))
        && !fullDirectories.contains(normalize(directory));
  }

  boolean isFull(Path file) {
    return isIn(fullDirectories, normalize(file));
  }

  private static boolean isIn(Set<Path> directories, Path file) {
    return !directories.isEmpty() && directories.stream().anyMatch(file::startsWith);
  }

  private static Path normalize(Path file) {
    return file.toAbsolutePath().normalize();
  }

  /** Fails a write if the disk is full and the write extends the file beyond its flushed length. */
  void write(FileChannel channel, long position, int length) throws IOException {
    if (fullDirectories.isEmpty() && contentsAtFailedFlush.isEmpty()) {
      return;
    }
    Region region = handles.get(channel);
    if (region == null) {
      return;
    }
    if (isIn(fullDirectories, region.file)
        && position + length > flushedContents.getOrDefault(region.file, EMPTY).length) {
      throw new IOException("No space left on device");
    }
    if (position == 0 && length >= contentsAtFailedFlush.getOrDefault(region.file, EMPTY).length) {
      contentsAtFailedFlush.remove(region.file);
    }
  }

  /** Registers a handle that was opened on a file. */
  <T> T opened(T handle, Path file) {
    if (handle instanceof FileChannel channel) {
      channels.add(channel);
    }
    if (isTracking) {
      handles.put(handle, new Region(normalize(file), 0));
      keepChangesOfReusedName(normalize(file));
    }
    return handle;
  }

  /**
   * Makes a change durable if a file is created under the name that it has freed. Deletions reach
   * the disk in order, so the earlier ones in that directory become durable too.
   */
  private void keepChangesOfReusedName(Path file) {
    for (int i = unflushedNames.size() - 1; i >= 0; i--) {
      NameChange change = unflushedNames.get(i);
      if (change.renamedFrom.orElse(change.file).equals(file)) {
        unflushedNames
            .subList(0, i + 1)
            .removeIf(it -> isSibling(it, file) && (it == change || it.renamedFrom.isEmpty()));
        return;
      }
    }
  }

  private static boolean isSibling(NameChange change, Path file) {
    return change.file.getParent().equals(file.getParent());
  }

  /**
   * Registers a handle that was derived from another one, and covers the file from the given
   * position on.
   */
  <T> T derived(T handle, Object from, long position) {
    Region region = handles.get(from);
    if (region != null) {
      handles.put(handle, new Region(region.file, (int) position));
    }
    return handle;
  }

  /**
   * Flushes everything that was written through a handle, so that it survives a power failure.
   * Bytes that an earlier flush failed to write are excluded, because the operating system
   * considers them written.
   */
  void flush(Object handle) throws IOException {
    Region region = handles.get(handle);
    if (region == null || ignoresFlushes) {
      return;
    }
    listener.accept(Operation.FLUSH);
    Path file = region.file;
    if (!(handle instanceof MappedByteBuffer) && Files.isDirectory(file)) {
      unflushedNames.removeIf(change -> change.file.getParent().equals(file));
    } else if (isIn(failuresLeftByDirectory.keySet(), file)
        || contentsAtFailedFlush.containsKey(file)) {
      flushAfterFailure(file);
    } else if (handle instanceof MappedByteBuffer buffer) {
      int end = region.from + buffer.capacity();
      byte[] image = flushedContents.getOrDefault(file, EMPTY);
      if (image.length < end) {
        image = Arrays.copyOf(image, end);
        flushedContents.put(file, image);
      }
      buffer.duplicate().clear().get(image, region.from, buffer.capacity());
    } else if (Files.exists(file)) {
      flushedContents.put(file, read(file));
    }
  }

  private void flushAfterFailure(Path file) throws IOException {
    byte[] contents = read(file);
    for (Map.Entry<Path, Integer> each : failuresLeftByDirectory.entrySet()) {
      if (file.startsWith(each.getKey()) && each.getValue() > 0) {
        each.setValue(each.getValue() - 1);
        contentsAtFailedFlush.put(file, contents);
        throw new IOException("Input/output error");
      }
    }
    byte[] lost = contentsAtFailedFlush.getOrDefault(file, EMPTY);
    byte[] durable = Arrays.copyOf(flushedContents.getOrDefault(file, EMPTY), contents.length);
    for (int i = 0; i < Math.min(lost.length, contents.length); i++) {
      if (contents[i] == lost[i]) {
        contents[i] = durable[i];
      }
    }
    flushedContents.put(file, contents);
  }

  /** Closes all files that are still open. */
  void close() {
    for (FileChannel channel : List.copyOf(channels)) {
      try {
        channel.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  void moved(Path from, Path to) {
    recordNameChange(normalize(to), Optional.of(normalize(from)));
    for (Map<Path, byte[]> images : List.of(flushedContents, contentsAtFailedFlush)) {
      byte[] image = images.remove(normalize(from));
      images.remove(normalize(to));
      if (image != null) {
        images.put(normalize(to), image);
      }
    }
    listener.accept(Operation.RENAME);
  }

  void deleted(Path file) {
    recordNameChange(normalize(file), Optional.empty());
    forget(file);
    listener.accept(Operation.DELETE);
  }

  private void recordNameChange(Path file, Optional<Path> renamedFrom) {
    if (isTracking) {
      unflushedNames.add(
          new NameChange(file, renamedFrom, Optional.ofNullable(flushedContents.get(file))));
    }
  }

  private void forget(Path file) {
    flushedContents.remove(normalize(file));
    contentsAtFailedFlush.remove(normalize(file));
  }

  /**
   * Simulates a power failure of the machine whose files are in this directory. Each sector that
   * was written but not flushed is kept or lost at random.
   */
  public void losePower(Path directory) {
    restore(directory, copy(directory));
  }

  /** Returns what each file in this directory contains, whether or not it was flushed. */
  public Map<Path, byte[]> contents(Path directory) {
    Map<Path, byte[]> contents = new LinkedHashMap<>();
    files(directory).forEach(file -> contents.put(file, read(file)));
    return contents;
  }

  /** Returns what each file in this directory would contain if the power failed now. */
  public Map<Path, byte[]> copy(Path directory) {
    Map<Path, byte[]> copy = new LinkedHashMap<>();
    for (Path file : files(directory)) {
      byte[] contents = read(file);
      byte[] durable = Arrays.copyOf(flushedContents.getOrDefault(file, EMPTY), contents.length);
      for (int from = 0; from < contents.length; from += SECTOR) {
        int to = Math.min(from + SECTOR, contents.length);
        if (!Arrays.equals(contents, from, to, durable, from, to) && random.nextBoolean()) {
          System.arraycopy(durable, from, contents, from, to - from);
        }
      }
      copy.put(file, contents);
    }
    undoSomeNameChanges(normalize(directory), copy);
    return copy;
  }

  /**
   * Undoes changes from the newest to the oldest. One that stays keeps the earlier ones of its
   * file.
   */
  private void undoSomeNameChanges(Path directory, Map<Path, byte[]> files) {
    List<NameChange> kept = new ArrayList<>();
    boolean undoesDeletions = true;
    for (int i = unflushedNames.size() - 1; i >= 0; i--) {
      NameChange change = unflushedNames.get(i);
      if (!change.file.startsWith(directory)) {
        continue;
      }
      boolean isDeletion = change.renamedFrom.isEmpty();
      boolean undoes =
          (undoesDeletions || !isDeletion)
              && kept.stream().noneMatch(later -> later.concerns(change.file))
              && random.nextBoolean();
      if (undoes) {
        Optional<byte[]> contents = Optional.ofNullable(files.remove(change.file));
        change.renamedFrom.ifPresent(name -> contents.ifPresent(bytes -> files.put(name, bytes)));
        change.before.ifPresent(bytes -> files.put(change.file, bytes.clone()));
      } else {
        kept.add(change);
        undoesDeletions &= !isDeletion;
      }
    }
  }

  /** Replaces the contents of this directory with a {@link #copy}. */
  public void restore(Path directory, Map<Path, byte[]> copy) {
    try {
      for (Path file : files(directory)) {
        Files.delete(file);
        forget(file);
      }
      unflushedNames.removeIf(change -> change.file.startsWith(normalize(directory)));
      for (Map.Entry<Path, byte[]> each : copy.entrySet()) {
        Files.createDirectories(each.getKey().getParent());
        Files.write(each.getKey(), each.getValue());
        flushedContents.put(each.getKey(), each.getValue());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the total size of the files in this directory, in bytes. */
  public long size(Path directory) {
    return files(directory).stream().mapToLong(file -> file.toFile().length()).sum();
  }

  private static List<Path> files(Path directory) {
    if (!Files.exists(directory)) {
      return List.of();
    }
    try (Stream<Path> all = Files.walk(normalize(directory))) {
      return all.filter(Files::isRegularFile).sorted().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static byte[] read(Path file) {
    try {
      return Files.readAllBytes(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
