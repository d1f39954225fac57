package io.vantage.apps.segments;

import io.vantage.apps.policy.RuleList;
import io.vantage.network.NetworkView;
import io.vantage.network.StateKey;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.AppMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The latest rollout and its phase in the replicated state, so that the next leader continues it. A
 * rollout may be larger than an entry: its parts are written first, and then the one entry that
 * names them. Confined to the app's thread.
 */
final class RolloutStore {
  private static final String MAP = "rollout";

  /** Holds the name of the rollout, the number of its parts, its phase and its last phase. */
  private static final String PROGRESS = "progress";

  private static final int PART_LENGTH = 40_000;

  /**
   * The state of a rollout.
   *
   * @param version of the stored progress
   */
  record Progress(
      String name, int parts, Rollout rollout, List<Phase> phases, int at, long version) {
    Phase phase() {
      return phases.get(Math.min(at, phases.size() - 1));
    }

    /** Returns whether all switches have confirmed the last phase. */
    boolean isDone() {
      return at == phases.size();
    }
  }

  private final AppMap<String> map;
  private Optional<Progress> known = Optional.empty();

  RolloutStore(AppContext context) {
    this.map = context.map(MAP, Function.identity(), Function.identity());
  }

  /** Registers a listener, which any thread calls after each change. */
  void onChange(Runnable listener) {
    map.onChange((key, value) -> listener.run());
  }

  /** Returns whether a rollout is under way. */
  static boolean isUnderWay(NetworkView view) {
    return view.state(new StateKey(Segments.NAME, StateKey.ofMap(MAP), PROGRESS))
        .map(entry -> entry.value().split(" "))
        .filter(words -> !words[2].equals(words[3]))
        .isPresent();
  }

  /** Returns whether there has ever been a rollout. */
  boolean exists() {
    return map.get(PROGRESS).isPresent();
  }

  /** Returns the latest rollout; empty if there is none, or this replica lacks parts of it yet. */
  Optional<Progress> read() {
    known =
        map.versioned(PROGRESS)
            .flatMap(stored -> read(stored.value().split(" "), stored.version()));
    return known;
  }

  private Optional<Progress> read(String[] words, long version) {
    String name = words[0];
    int parts = Integer.parseInt(words[1]);
    int at = Integer.parseInt(words[2]);
    if (known.isPresent() && known.get().name.equals(name)) {
      return known.map(same -> new Progress(name, parts, same.rollout, same.phases, at, version));
    }
    List<String> texts =
        IntStream.range(0, parts)
            .boxed()
            .flatMap(part -> map.get(name + "/" + part).stream())
            .toList();
    return Optional.of(texts)
        .filter(all -> all.size() == parts)
        .map(all -> Rollout.read(String.join("", all)))
        .map(rollout -> new Progress(name, parts, rollout, rollout.phases(), at, version));
  }

  /** Stores a rollout in place of the one that was read last, unless that has changed. */
  CompletableFuture<?> begin(Rollout rollout) {
    String text = rollout.text();
    String name = Long.toHexString(RuleList.cookie(text));
    String before = known.map(Progress::name).orElse(name);
    long version = known.map(Progress::version).orElse(0L);
    List<CompletableFuture<?>> puts = new ArrayList<>();
    for (int at = 0; at < text.length(); at += PART_LENGTH) {
      puts.add(
          map.put(
              name + "/" + puts.size(),
              text.substring(at, Math.min(text.length(), at + PART_LENGTH))));
    }
    map.all().keySet().stream()
        .filter(key -> Stream.of(PROGRESS, name, before).noneMatch(key::startsWith))
        .forEach(map::remove);
    Progress first = new Progress(name, puts.size(), rollout, rollout.phases(), 0, version);
    return CompletableFuture.allOf(puts.toArray(CompletableFuture[]::new))
        .thenCompose(done -> write(first, 0));
  }

  /** Goes on to the next phase, unless somebody has done so already. */
  void advance(Progress progress) {
    var unused = write(progress, progress.at + 1);
  }

  private CompletableFuture<Boolean> write(Progress of, int at) {
    return map.putIf(
        PROGRESS, of.name + " " + of.parts + " " + at + " " + of.phases.size(), of.version);
  }
}
