package io.vantage.path;

import io.vantage.annotation.PublicApi;
import io.vantage.model.DatapathId;
import java.util.Collections;
import java.util.List;

/**
 * Two paths that have the same endpoints and share no cable. If one port or cable fails, one of
 * them stays intact. If both endpoints are on one switch, the paths are equal.
 *
 * @param primary the better path
 */
@PublicApi
public record PathPair(Path primary, Path backup) {
  /** How disjoint the two paths are. */
  public enum Disjoint {
    /** No common cable, and no common switch except the first and the last. */
    SWITCHES,
    /** No common cable, but at least one common switch in between. */
    LINKS
  }

  public Disjoint disjoint() {
    return Collections.disjoint(intermediateSwitches(primary), intermediateSwitches(backup))
        ? Disjoint.SWITCHES
        : Disjoint.LINKS;
  }

  /** Returns the switches between the first and the last. */
  private static List<DatapathId> intermediateSwitches(Path path) {
    return path.links().stream().skip(1).map(link -> link.from().dpid()).toList();
  }
}
