package io.vantage.simulator;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.WeakHashMap;
import java.util.stream.Stream;

/**
 * The disk of a simulation, which tracks the flushed bytes of its files. A power failure may lose
 * all others, sector by sector. Names and lengths of files are safe, as in a journaling file
 * system. Writes to mapped memory need no disk space here.
 */
public final class Disk {
  private static final int SECTOR = 512;
  private static final byte[] NOTHING = {};

  private record Region(Path file, int from) {}

  private final SplittableRandom random;
  private final Map<Path, byte[]> flushed = new HashMap<>();

  /** Channels, descriptors and mapped buffers. */
  private final Map<Object, Region> handles = new IdentityHashMap<>();

  /** Open channels; a killed process does not close its own. */
  private final Set<FileChannel> channels = Collections.newSetFromMap(new WeakHashMap<>());

  private final Map<Path, Integer> failing = new HashMap<>();
  private final Set<Path> full = new HashSet<>();

  /** Contents of files at the time when a flush of them failed. */
  private final Map<Path, byte[]> unwritten = new HashMap<>();

  private boolean tracks;

  Disk(SplittableRandom random) {
    this.random = random;
  }

  /** Starts tracking flushes, as {@link #losePower} requires. */
  public void track() {
    tracks = true;
  }

  /** Makes the next {@code times} flushes of files in this directory fail. */
  public void fail(Path directory, int times) {
    failing.put(normal(directory), times);
  }

  /** Fills the disk, so that files in this directory cannot grow. */
  public void fill(Path directory) {
    full.add(normal(directory));
  }

  /** Ends the failures in this directory and frees disk space. */
  public void mend(Path directory) {
    failing.remove(normal(directory));
    full.remove(normal(directory));
  }

  /** Returns whether neither {@link #fail} nor {@link #fill} is in force in this directory. */
  public boolean isValid(Path directory) {
    return !failing.containsKey(normal(directory)) && !full.contains(normal(directory));
  }

  boolean isFull(Path file) {
    return isIn(full, normal(file));
  }

  private static boolean isIn(Set<Path> directories, Path file) {
    return !directories.isEmpty() && directories.stream().anyMatch(file::startsWith);
  }

  private static Path normal(Path file) {
    return file.toAbsolutePath().normalize();
  }

  /** Checks for disk space before a write; only bytes beyond the flushed part need new space. */
  void write(FileChannel channel, long place, int length) throws IOException {
    if (full.isEmpty() && unwritten.isEmpty()) {
      return;
    }
    Region region = handles.get(channel);
    if (region == null) {
      return;
    }
    if (isIn(full, region.file)
        && place + length > flushed.getOrDefault(region.file, NOTHING).length) {
      throw new IOException("No space left on device");
    }
    if (place == 0 && length >= unwritten.getOrDefault(region.file, NOTHING).length) {
      unwritten.remove(region.file);
    }
  }

  /** Registers a handle that was opened on a file. */
  <T> T opened(T handle, Path file) {
    if (handle instanceof FileChannel channel) {
      channels.add(channel);
    }
    if (tracks) {
      handles.put(handle, new Region(normal(file), 0));
    }
    return handle;
  }

  /** Registers a handle derived from another one, for the file from this position on. */
  <T> T derived(T handle, Object from, long place) {
    Region region = handles.get(from);
    if (region != null) {
      handles.put(handle, new Region(region.file, (int) place));
    }
    return handle;
  }

  /**
   * Makes everything written through a handle safe, except bytes that an earlier flush failed to
   * write, since the operating system considers those written.
   */
  void flush(Object handle) throws IOException {
    Region region = handles.get(handle);
    if (region == null || Files.isDirectory(region.file)) {
      return;
    }
    Path file = region.file;
    if (isIn(failing.keySet(), file) || unwritten.containsKey(file)) {
      flushBadly(file);
    } else if (handle instanceof MappedByteBuffer buffer) {
      int end = region.from + buffer.capacity();
      byte[] image = flushed.getOrDefault(file, NOTHING);
      if (image.length < end) {
        image = Arrays.copyOf(image, end);
        flushed.put(file, image);
      }
      buffer.duplicate().clear().get(image, region.from, buffer.capacity());
    } else if (Files.exists(file)) {
      flushed.put(file, read(file));
    }
  }

  private void flushBadly(Path file) throws IOException {
    byte[] now = read(file);
    for (Map.Entry<Path, Integer> each : failing.entrySet()) {
      if (file.startsWith(each.getKey()) && each.getValue() > 0) {
        each.setValue(each.getValue() - 1);
        unwritten.put(file, now);
        throw new IOException("Input/output error");
      }
    }
    byte[] lost = unwritten.getOrDefault(file, NOTHING);
    byte[] safe = Arrays.copyOf(flushed.getOrDefault(file, NOTHING), now.length);
    for (int i = 0; i < Math.min(lost.length, now.length); i++) {
      if (now[i] == lost[i]) {
        now[i] = safe[i];
      }
    }
    flushed.put(file, now);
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
    for (Map<Path, byte[]> images : List.of(flushed, unwritten)) {
      byte[] image = images.remove(normal(from));
      images.remove(normal(to));
      if (image != null) {
        images.put(normal(to), image);
      }
    }
  }

  void deleted(Path file) {
    flushed.remove(normal(file));
    unwritten.remove(normal(file));
  }

  /**
   * Simulates a power failure of the machine whose files are in this directory: each sector not
   * flushed since it was written has reached the disk or not, at random.
   */
  public void losePower(Path directory) {
    restore(directory, copy(directory));
  }

  /** Returns what each file in this directory would contain if the power failed now. */
  public Map<Path, byte[]> copy(Path directory) {
    Map<Path, byte[]> copy = new LinkedHashMap<>();
    for (Path file : files(directory)) {
      byte[] now = read(file);
      byte[] safe = Arrays.copyOf(flushed.getOrDefault(file, NOTHING), now.length);
      for (int from = 0; from < now.length; from += SECTOR) {
        int to = Math.min(from + SECTOR, now.length);
        if (!Arrays.equals(now, from, to, safe, from, to) && random.nextBoolean()) {
          System.arraycopy(safe, from, now, from, to - from);
        }
      }
      copy.put(file, now);
    }
    return copy;
  }

  /** Replaces the contents of this directory with a {@link #copy}. */
  public void restore(Path directory, Map<Path, byte[]> copy) {
    try {
      for (Path file : files(directory)) {
        Files.delete(file);
        deleted(file);
      }
      for (Map.Entry<Path, byte[]> each : copy.entrySet()) {
        Files.createDirectories(each.getKey().getParent());
        Files.write(each.getKey(), each.getValue());
        flushed.put(each.getKey(), each.getValue());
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
    try (Stream<Path> all = Files.walk(normal(directory))) {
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
