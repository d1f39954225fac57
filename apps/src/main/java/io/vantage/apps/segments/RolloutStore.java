package io.vantage.apps.segments;

import com.google.common.base.Splitter;
import io.vantage.apps.policy.RuleList;
import io.vantage.network.NetworkView;
import io.vantage.network.StateKey;
import io.vantage.northbound.AppMap;
import io.vantage.northbound.InternalContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Stores the latest {@link Rollout} and its current phase in the replicated state, so that a new
 * leader can continue it. A rollout may be too large for one entry, so its parts are written first,
 * and then a header that names them. Must be used only on the app's thread.
 */
final class RolloutStore {
  private static final String MAP = "rollout";

  /** The key of the {@link Header}. */
  private static final String PROGRESS = "progress";

  private static final int PART_LENGTH = 40_000;

  /**
   * A rollout and its current phase.
   *
   * @param version the version of the stored header
   */
  record Progress(
      String name,
      int parts,
      Rollout rollout,
      List<DesiredPhase> phases,
      int phaseIndex,
      long version) {
    DesiredPhase phase() {
      return phases.get(Math.min(phaseIndex, phases.size() - 1));
    }

    /** Returns whether all switches have confirmed the last phase. */
    boolean isDone() {
      return phaseIndex == phases.size();
    }
  }

  /**
   * The stored form of a {@link Progress}. It names the rollout, whose parts are in other entries.
   */
  private record Header(String name, int parts, int phaseIndex, int phases) {
    static Header parse(String text) {
      String[] words = text.split(" ", -1);
      return new Header(
          words[0],
          Integer.parseInt(words[1]),
          Integer.parseInt(words[2]),
          Integer.parseInt(words[3]));
    }

    String text() {
      return name + " " + parts + " " + phaseIndex + " " + phases;
    }
  }

  private final AppMap<String> map;
  private Optional<Progress> lastRead = Optional.empty();

  RolloutStore(InternalContext context) {
    this.map = context.map(MAP, Function.identity(), Function.identity());
  }

  /** Registers a listener that is called after each change, on any thread. */
  void onChange(Runnable listener) {
    map.onChange((key, value) -> listener.run());
  }

  /** Returns whether a rollout is in progress. */
  static boolean isInProgress(NetworkView view) {
    return view.state(new StateKey(Segments.NAME, StateKey.ofMap(MAP), PROGRESS))
        .map(entry -> Header.parse(entry.value()))
        .filter(header -> header.phaseIndex != header.phases)
        .isPresent();
  }

  /** Returns whether there has ever been a rollout. */
  boolean exists() {
    return map.get(PROGRESS).isPresent();
  }

  /**
   * Returns the latest rollout, or empty if there is none, or this replica lacks parts of it yet.
   */
  Optional<Progress> read() {
    lastRead =
        map.versioned(PROGRESS)
            .flatMap(stored -> read(Header.parse(stored.value()), stored.version()));
    return lastRead;
  }

  private Optional<Progress> read(Header header, long version) {
    String name = header.name;
    int parts = header.parts;
    int phaseIndex = header.phaseIndex;
    if (lastRead.isPresent() && lastRead.get().name.equals(name)) {
      return lastRead.map(
          same -> new Progress(name, parts, same.rollout, same.phases, phaseIndex, version));
    }
    List<String> texts =
        IntStream.range(0, parts)
            .boxed()
            .flatMap(part -> map.get(name + "/" + part).stream())
            .toList();
    return Optional.of(texts)
        .filter(all -> all.size() == parts)
        .map(all -> Rollout.read(String.join("", all)))
        .map(rollout -> new Progress(name, parts, rollout, rollout.phases(), phaseIndex, version));
  }

  /** Stores a new rollout, unless the stored one has changed since it was last read. */
  CompletableFuture<?> begin(Rollout rollout) {
    String text = rollout.text();
    String name = Long.toHexString(RuleList.cookie(text));
    String before = lastRead.map(Progress::name).orElse(name);
    long version = lastRead.map(Progress::version).orElse(0L);
    List<CompletableFuture<?>> puts = new ArrayList<>();
    for (String part : Splitter.fixedLength(PART_LENGTH).split(text)) {
      puts.add(map.put(name + "/" + puts.size(), part));
    }
    map.all().keySet().stream()
        .filter(key -> Stream.of(PROGRESS, name, before).noneMatch(key::startsWith))
        .forEach(map::remove);
    Progress first = new Progress(name, puts.size(), rollout, rollout.phases(), 0, version);
    return CompletableFuture.allOf(puts.toArray(CompletableFuture[]::new))
        .thenCompose(done -> write(first, 0));
  }

  /** Advances to the next phase, unless that has happened already. */
  void advance(Progress progress) {
    var _ = write(progress, progress.phaseIndex + 1);
  }

  private CompletableFuture<Boolean> write(Progress progress, int phaseIndex) {
    return map.putIf(
        PROGRESS,
        new Header(progress.name, progress.parts, phaseIndex, progress.phases.size()).text(),
        progress.version);
  }
}
