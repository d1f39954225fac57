package io.vantage.devtools.damage;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Damage to the same folder of one or more replicas, as an operator causes it by mistake.
 *
 * @param folder the damaged folder, relative to a data directory
 * @param sibling another folder of each data directory, which only {@link Kind#SWAPPED} uses
 * @param replicas the data directories
 */
record FolderDamage(Kind kind, Path folder, Path sibling, List<Path> replicas) {
  enum Kind {
    DELETED,
    EMPTIED,

    /** The folder has changed places with its sibling. */
    SWAPPED,

    /** Each of the replicas has the folder of the one before it. */
    ROTATED
  }

  /** Returns damage of every kind for each folder, on each of these groups of replicas. */
  static List<FolderDamage> sweep(List<Path> folders, List<List<Path>> groups) {
    List<FolderDamage> all = new ArrayList<>();
    for (int i = 0; i < folders.size(); i++) {
      Path sibling = folders.get((i + 1) % folders.size());
      for (List<Path> group : groups) {
        for (Kind kind : Kind.values()) {
          if (kind != Kind.ROTATED || group.size() > 1) {
            all.add(new FolderDamage(kind, folders.get(i), sibling, group));
          }
        }
      }
    }
    return all;
  }

  /** Returns a damaged copy of the files. */
  Map<Path, byte[]> applyTo(Map<Path, byte[]> files) {
    Map<Path, byte[]> damaged = new TreeMap<>();
    files.forEach((file, bytes) ->
        newPlaceOf(file.getParent())
            .ifPresent(place -> damaged.put(place.resolve(file.getFileName()), bytes)));
    return damaged;
  }

  private Optional<Path> newPlaceOf(Path place) {
    for (int i = 0; i < replicas.size(); i++) {
      Path replica = replicas.get(i);
      if (place.equals(replica.resolve(folder))) {
        return switch (kind) {
          case DELETED, EMPTIED -> Optional.empty();
          case SWAPPED -> Optional.of(replica.resolve(sibling));
          case ROTATED -> Optional.of(replicas.get((i + 1) % replicas.size()).resolve(folder));
        };
      } else if (kind == Kind.SWAPPED && place.equals(replica.resolve(sibling))) {
        return Optional.of(replica.resolve(folder));
      }
    }
    return Optional.of(place);
  }

  /** Returns whether a folder is gone altogether. */
  boolean deletes(Path place) {
    return kind == Kind.DELETED && newPlaceOf(place).isEmpty();
  }

  @Override
  public String toString() {
    return "%s is %s on %s"
        .formatted(
            folder,
            kind.name().toLowerCase(Locale.ROOT),
            replicas.stream().map(Path::getFileName).toList());
  }
}
