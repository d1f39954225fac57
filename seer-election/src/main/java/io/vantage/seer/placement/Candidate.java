package io.vantage.seer.placement;

import io.vantage.annotation.PublicApi;
import io.vantage.cluster.ReplicaId;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A replica as a possible leader of a partition.
 *
 * @param score the value that the strategy minimises, in milliseconds, or NaN if it is unknown
 * @param parts the components of the score by name, in milliseconds, in display order
 * @param note why the replica has no score or may not lead, or an empty string
 */
@PublicApi
public record Candidate(ReplicaId replica, double score, Map<String, Double> parts, String note) {
  /** Orders the best first and those without a score last. */
  public static final Comparator<Candidate> BEST_FIRST =
      Comparator.comparingDouble(Candidate::score).thenComparing(Candidate::replica);

  /** Returns the score of a replica, or NaN if it is unknown. */
  public static double scoreOf(List<Candidate> all, Optional<ReplicaId> replica) {
    return all.stream()
        .filter(each -> replica.equals(Optional.of(each.replica)))
        .mapToDouble(Candidate::score)
        .findFirst()
        .orElse(Double.NaN);
  }

  /**
   * Returns a candidate whose score is the sum of its parts.
   *
   * @param parts the components. A component is NaN if its paths are not measured yet.
   */
  public static Candidate of(ReplicaId replica, Map<String, Double> parts) {
    double score = 0;
    for (double part : parts.values()) {
      score += part;
    }
    return Double.isNaN(score)
        ? new Candidate(replica, score, Map.of(), "its paths are not measured yet")
        : new Candidate(replica, score, parts, "");
  }
}
