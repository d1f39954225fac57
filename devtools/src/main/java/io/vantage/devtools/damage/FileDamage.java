package io.vantage.devtools.damage;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Damage to one stored file, as a bad disk, a file system check or a careless user causes it.
 *
 * @param offset the first byte that is damaged
 */
public record FileDamage(Path file, Kind kind, int offset) {
  /** How the file is damaged. */
  public enum Kind {
    FLIPPED,
    CUT,
    ZEROED,
    DELETED
  }

  /** Draws damage to one of these files. Half of it hits the logs, and most hits used bytes. */
  public static FileDamage draw(Map<Path, byte[]> files, SplittableRandom random) {
    List<Path> logs =
        files.keySet().stream().filter(file -> file.toString().endsWith(".log")).toList();
    Path file = oneOf(random.nextBoolean() ? logs : List.copyOf(files.keySet()), random);
    byte[] bytes = files.get(file);
    int used = usedBytes(bytes);
    int range = oneOf(List.of(1, Math.min(64, used), used, used, used), random);
    Kind kind = used == 0 ? Kind.DELETED : oneOf(List.of(Kind.values()), random);
    return new FileDamage(file, kind, random.nextInt(Math.max(1, range)));
  }

  private static <T> T oneOf(List<T> choices, SplittableRandom random) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** Returns flips at evenly spread places of a file, and one damage of each other kind. */
  static Stream<FileDamage> sweep(Path file, byte[] bytes, int places) {
    int used = usedBytes(bytes);
    int flips = Math.min(places, used);
    return Stream.concat(
        LongStream.range(0, flips)
            .map(i -> (used - 1) - i * (used - 1) / Math.max(1, flips - 1))
            .mapToObj(offset -> new FileDamage(file, Kind.FLIPPED, (int) offset)),
        Stream.of(
            new FileDamage(file, Kind.CUT, used / 2),
            new FileDamage(file, Kind.ZEROED, 0),
            new FileDamage(file, Kind.DELETED, 0)));
  }

  /** Returns the length of a file without the zeros at its end, which are reserved space. */
  static int usedBytes(byte[] bytes) {
    int used = bytes.length;
    while (used > 0 && bytes[used - 1] == 0) {
      used--;
    }
    return used;
  }

  /** Returns a damaged copy of the files. */
  public Map<Path, byte[]> applyTo(Map<Path, byte[]> files) {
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
