package io.vantage.server.text;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/** Suggests corrections for misspelt names. */
public final class Nearest {
  /** Longer words are no misspelt names. */
  private static final int MAX_LENGTH = 100;

  private Nearest() {}

  /** Returns the most similar candidate, if it is similar enough. */
  public static Optional<String> to(String word, Collection<String> candidates) {
    if (word.length() > MAX_LENGTH) {
      return Optional.empty();
    }
    int most = Math.max(1, word.length() / 3);
    return candidates.stream()
        .filter(candidate -> errors(word, candidate) <= most)
        .sorted() // so that it is the first of equally similar ones
        .min(Comparator.comparingInt(candidate -> errors(word, candidate)));
  }

  /** Returns the end of an error message: a suggestion, or else all candidates. */
  public static String hint(String word, Collection<String> candidates) {
    return to(word, candidates)
        .map(near -> "; did you mean " + near + "?")
        .orElseGet(() -> "; known: " + String.join(", ", candidates));
  }

  /** Returns the edit distance: insertions, deletions, replacements and swaps of neighbours. */
  private static int errors(String a, String b) {
    int[][] table = new int[a.length() + 1][b.length() + 1];
    for (int j = 0; j <= b.length(); j++) {
      table[0][j] = j;
    }
    for (int i = 1; i <= a.length(); i++) {
      table[i][0] = i;
      for (int j = 1; j <= b.length(); j++) {
        boolean same = a.charAt(i - 1) == b.charAt(j - 1);
        int least = table[i - 1][j - 1] + (same ? 0 : 1);
        least = Math.min(least, 1 + Math.min(table[i - 1][j], table[i][j - 1]));
        if (i > 1
            && j > 1
            && a.charAt(i - 1) == b.charAt(j - 2)
            && a.charAt(i - 2) == b.charAt(j - 1)) {
          least = Math.min(least, table[i - 2][j - 2] + 1);
        }
        table[i][j] = least;
      }
    }
    return table[a.length()][b.length()];
  }
}
