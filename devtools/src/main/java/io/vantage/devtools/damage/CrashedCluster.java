package io.vantage.devtools.damage;

import static com.google.common.base.Preconditions.checkState;
import static com.google.common.util.concurrent.Uninterruptibles.sleepUninterruptibly;

import com.google.common.collect.Lists;
import io.vantage.server.local.Scratch;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The files of one or three replicas, as {@code kill -9} leaves them, and the values that they had
 * confirmed. Of three replicas, the last one lags. Not thread-safe.
 */
final class CrashedCluster {
  /** What a store makes of damage, from the best to the worst. */
  enum Outcome {
    /** All replicas have all values. This includes damage that does no harm. */
    REPAIRED,
    /** A replica does not start, or serves no reads. */
    REFUSED,
    /** Only the last write is lost. */
    TORN_LAST_APPEND,
    /** A replica serves a state in which other values are missing or changed. */
    SILENTLY_WRONG
  }

  /** The bulk of the writes fills each log enough for a snapshot, and for a second log file. */
  private static final int BULK_WRITES = 2340;

  private static final int BULK_KEYS = 100;
  private static final int BULK_BYTES = 4000;
  private static final int LATE_WRITES = 20;
  private static final Duration START_TIMEOUT = Duration.ofSeconds(30);

  /** The time in which the damaged and the lagging replica could elect a leader. */
  private static final Duration ELECTION_TIME = Duration.ofSeconds(5);

  private final Store store;
  private final Map<String, String> confirmed = new HashMap<>();
  private final Map<Path, byte[]> files = new TreeMap<>();

  /** Starts a store, fills it, copies its files while it runs, and stops it. */
  CrashedCluster(Store store) throws IOException {
    this.store = store;
    try {
      for (int replica = 1; replica <= store.size; replica++) {
        store.start(replica);
      }
      checkState(awaitValues(1, START_TIMEOUT).isPresent(), "the store does not start");
      for (int i = 0; i < BULK_WRITES; i++) {
        write("bulk" + i % BULK_KEYS, i + "x".repeat(BULK_BYTES));
      }
      store.stop(3);
      sleepUninterruptibly(ELECTION_TIME);
      for (int i = 1; i <= LATE_WRITES; i++) {
        write("late" + i, "value" + i);
      }
      sleepUninterruptibly(Duration.ofSeconds(1)); // so that no file changes during the copy
      try (Stream<Path> all = Files.walk(store.directory)) {
        for (Path file : all.filter(Files::isRegularFile).toList()) {
          files.put(file, Files.readAllBytes(file));
        }
      }
    } finally {
      stop();
    }
    checkState(
        restart(files, folder -> false) == Outcome.REPAIRED, "the store fails even without damage");
  }

  private void write(String key, String value) throws IOException {
    store.write(key, value);
    confirmed.put(key, value);
  }

  /** Returns a list with damage of every kind for each file of the first replica. */
  List<List<FileDamage>> possibleDamage(int places) {
    return files.entrySet().stream()
        .filter(file -> file.getKey().startsWith(store.dataDirectory(1)))
        .map(file -> FileDamage.sweep(file.getKey(), file.getValue(), places).toList())
        .toList();
  }

  /** Returns damage to each folder with files, on one, two and all replicas. */
  List<FolderDamage> possibleFolderDamage() {
    Path first = store.dataDirectory(1);
    List<Path> folders =
        files.keySet().stream()
            .map(Path::getParent)
            .filter(folder -> folder.startsWith(first) && !folder.equals(first))
            .distinct()
            .map(first::relativize)
            .toList();
    List<List<Integer>> groups =
        store.size == 1
            ? List.of(List.of(1))
            : List.of(List.of(1), List.of(1, 2), List.of(1, 3), List.of(1, 2, 3));
    return FolderDamage.sweep(
        folders, Lists.transform(groups, group -> Lists.transform(group, store::dataDirectory)));
  }

  Outcome restartWith(FileDamage damage) throws IOException {
    return restart(damage.applyTo(files), folder -> false);
  }

  Outcome restartWith(FolderDamage damage) throws IOException {
    return restart(damage.applyTo(files), damage::deletes);
  }

  private Outcome restart(Map<Path, byte[]> contents, Predicate<Path> isDeleted)
      throws IOException {
    replaceFiles(contents, isDeleted);
    Set<Outcome> seen = EnumSet.noneOf(Outcome.class);
    try {
      store.start(1);
      if (store.size == 3 && store.isRunning(1)) {
        // The intact copy comes last, so that the other two have the chance to overrule it.
        store.start(3);
        awaitValues(1, ELECTION_TIME).map(this::judge).ifPresent(seen::add);
        store.start(2);
      }
      for (int replica = 1; replica <= store.size; replica++) {
        // While one replica has kept us waiting, the others have had their time too.
        Duration timeout = seen.contains(Outcome.REFUSED) ? ELECTION_TIME : START_TIMEOUT;
        seen.add(awaitValues(replica, timeout).map(this::judge).orElse(Outcome.REFUSED));
      }
    } finally {
      stop();
    }
    return Collections.max(seen);
  }

  private void replaceFiles(Map<Path, byte[]> contents, Predicate<Path> isDeleted)
      throws IOException {
    Scratch.delete(store.directory);
    for (Path file : files.keySet()) {
      if (!isDeleted.test(file.getParent())) {
        Files.createDirectories(file.getParent());
      }
    }
    for (Map.Entry<Path, byte[]> file : contents.entrySet()) {
      try (RandomAccessFile out = new RandomAccessFile(file.getKey().toFile(), "rw")) {
        out.write(file.getValue(), 0, FileDamage.usedBytes(file.getValue()));
        out.setLength(file.getValue().length);
      }
    }
  }

  private Optional<Map<String, String>> awaitValues(int replica, Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (store.isRunning(replica) && System.nanoTime() - deadline < 0) {
      try {
        return Optional.of(store.readAll(replica));
      } catch (IOException notReady) {
        sleepUninterruptibly(Duration.ofMillis(100));
      }
    }
    return Optional.empty();
  }

  private Outcome judge(Map<String, String> served) {
    List<String> wrong =
        confirmed.keySet().stream()
            .filter(key -> !confirmed.get(key).equals(served.get(key)))
            .toList();
    if (wrong.isEmpty()) {
      return Outcome.REPAIRED;
    }
    String last = "late" + LATE_WRITES;
    return wrong.equals(List.of(last)) && !served.containsKey(last)
        ? Outcome.TORN_LAST_APPEND
        : Outcome.SILENTLY_WRONG;
  }

  private void stop() {
    IntStream.rangeClosed(1, store.size).forEach(store::stop);
  }
}
