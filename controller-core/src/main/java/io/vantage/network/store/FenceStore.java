package io.vantage.network.store;

import io.vantage.network.Fence;
import io.vantage.network.OutdatedDecisionException;
import java.util.List;
import org.pcollections.TreePMap;

/** Stores the highest epoch that one partition has seen of each subject. */
final class FenceStore {
  private TreePMap<String, Long> epochs = TreePMap.empty();

  private long epochOf(String subject) {
    return epochs.getOrDefault(subject, 0L);
  }

  TreePMap<String, Long> epochs() {
    return epochs;
  }

  /**
   * Applies a decision if its fences hold, and then remembers the newer ones.
   *
   * @param leader the term in which this partition's leader has appended the decision
   * @throws OutdatedDecisionException if this partition has seen a higher epoch
   */
  void admit(List<Fence> fences, Fence leader, Runnable decision) {
    for (Fence fence : fences) {
      boolean isOwn = fence.subject().equals(leader.subject());
      if (fence.epoch() < (isOwn ? leader.epoch() : epochOf(fence.subject()))) {
        throw new OutdatedDecisionException(
            fence.subject() + " has changed since this change was decided");
      }
    }
    decision.run();
    for (Fence fence : fences) {
      if (!fence.subject().equals(leader.subject())) {
        raise(fence);
      }
    }
  }

  void raise(Fence fence) {
    if (fence.epoch() > epochOf(fence.subject())) {
      epochs = epochs.plus(fence.subject(), fence.epoch());
    }
  }
}
