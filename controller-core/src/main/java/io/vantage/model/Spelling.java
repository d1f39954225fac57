package io.vantage.model;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import org.apache.commons.text.similarity.DamerauLevenshteinDistance;

/** Suggests corrections for misspelt names. */
public final class Spelling {
  /** Longer words get no suggestion. */
  private static final int MAX_LENGTH = 100;

  /** Counts missing, extra, wrong and swapped letters. */
  private static final DamerauLevenshteinDistance TYPOS = new DamerauLevenshteinDistance();

  private Spelling() {}

  /** Returns the most similar candidate, if it is similar enough. */
  public static Optional<String> closest(String word, Collection<String> candidates) {
    if (word.length() > MAX_LENGTH) {
      return Optional.empty();
    }
    int maxDistance = Math.max(1, word.length() / 3);
    return candidates.stream()
        .filter(
            // a cheap test first
            candidate -> Math.abs(word.length() - candidate.length()) <= maxDistance)
        .filter(candidate -> TYPOS.apply(word, candidate) <= maxDistance)
        .sorted() // the first name wins a tie
        .min(Comparator.comparingInt(candidate -> TYPOS.apply(word, candidate)));
  }

  /** Returns the end of an error message, with a suggestion or else with all candidates. */
  public static String hint(String word, Collection<String> candidates) {
    return closest(word, candidates)
        .map(near -> ". Did you mean " + near + "?")
        .orElseGet(() -> ". Known: " + String.join(", ", candidates));
  }
}
