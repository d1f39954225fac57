package io.vantage.seer.paper;

import io.vantage.seer.paper.Predictor.Sample;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * A bounded memory of old training samples. They are mixed with the new samples, so that a model
 * does not forget earlier states when it is fitted again (option H in section III-E of the SEER
 * paper). Every sample ever added has the same chance of being in it (reservoir sampling, algorithm
 * R). A capacity of 0 switches rehearsal off. Not thread-safe.
 */
final class Rehearsal {
  private final int capacity;
  private final RandomGenerator random;
  private final List<Sample> memory = new ArrayList<>();
  private long seen;

  Rehearsal(int capacity, RandomGenerator random) {
    this.capacity = capacity;
    this.random = random;
  }

  /**
   * Returns the new samples followed by the same number of old samples, drawn uniformly without
   * replacement (all of them if there are fewer). Does not add the new ones to the memory.
   */
  List<Sample> mix(List<Sample> fresh) {
    int count = Math.min(fresh.size(), memory.size());
    for (int i = 0; i < count; i++) {
      Collections.swap(memory, i, random.nextInt(i, memory.size()));
    }
    List<Sample> mixed = new ArrayList<>(fresh);
    mixed.addAll(memory.subList(0, count));
    return mixed;
  }

  /** Adds samples that no longer count as new. */
  void remember(List<Sample> samples) {
    for (Sample sample : samples) {
      seen++;
      if (memory.size() < capacity) {
        memory.add(sample);
      } else {
        long slot = random.nextLong(seen);
        if (slot < capacity) {
          memory.set((int) slot, sample);
        }
      }
    }
  }
}
