package io.vantage.path;

import io.vantage.model.DatapathId;
import java.util.Collections;
import java.util.List;

/**
 * Two paths with the same ends and without a common cable: if one port or cable fails, one of them
 * stays intact. If both ends are on one switch, nothing can fail and the paths are equal.
 *
 * @param primary the better one
 */
public record PathPair(Path primary, Path backup) {
  /** How disjoint the two paths are. */
  public enum Disjoint {
    /** No common cable, and no common switch except the first and the last. */
    SWITCHES,
    /** No common cable, but at least one common switch in between. */
    LINKS
  }

  public Disjoint disjoint() {
    return Collections.disjoint(crossed(primary), crossed(backup))
        ? Disjoint.SWITCHES
        : Disjoint.LINKS;
  }

  /** Returns the switches between the first and the last. */
  private static List<DatapathId> crossed(Path path) {
    return path.links().stream().skip(1).map(link -> link.from().dpid()).toList();
  }
}
