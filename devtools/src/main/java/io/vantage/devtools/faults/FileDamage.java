package io.vantage.devtools.faults;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * Damage to one stored file, as a bad disk, a file system check or a careless user causes it.
 *
 * @param offset the first byte that is damaged
 */
record FileDamage(Path file, Kind kind, int offset) {
  enum Kind {
    FLIPPED,
    CUT,
    ZEROED,
    DELETED
  }

  /** Draws damage to one of these files. Half of it hits the logs, and most hits used bytes. */
  static FileDamage draw(Map<Path, byte[]> files, SplittableRandom random) {
    List<Path> logs =
        files.keySet().stream().filter(file -> file.toString().endsWith(".log")).toList();
    Path file = Plan.oneOf(random.nextBoolean() ? logs : List.copyOf(files.keySet()), random);
    byte[] bytes = files.get(file);
    int used = bytes.length;
    while (used > 0 && bytes[used - 1] == 0) {
      used--;
    }
    int range = Plan.oneOf(List.of(1, Math.min(64, used), used, used, used), random);
    Kind kind = used == 0 ? Kind.DELETED : Plan.oneOf(List.of(Kind.values()), random);
    return new FileDamage(file, kind, random.nextInt(Math.max(1, range)));
  }

  /** Returns a damaged copy of the files. */
  Map<Path, byte[]> applyTo(Map<Path, byte[]> files) {
    Map<Path, byte[]> damaged = new LinkedHashMap<>(files);
    byte[] bytes = files.get(file).clone();
    damaged.put(file, bytes);
    switch (kind) {
      case FLIPPED -> bytes[offset] ^= (byte) (1 << (bytes.length + offset) % 7);
      case CUT -> damaged.put(file, Arrays.copyOf(bytes, offset));
      case ZEROED -> Arrays.fill(bytes, offset, bytes.length, (byte) 0);
      case DELETED -> damaged.remove(file);
    }
    return damaged;
  }

  @Override
  public String toString() {
    Path name = file.subpath(file.getNameCount() - 2, file.getNameCount());
    return name
        + " is "
        + kind.name().toLowerCase(Locale.ROOT)
        + (kind == Kind.DELETED ? "" : " at byte " + offset);
  }
}
