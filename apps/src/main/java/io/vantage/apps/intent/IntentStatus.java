package io.vantage.apps.intent;

import io.vantage.model.ConnectPoint;
import io.vantage.model.Link;
import io.vantage.path.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The status of an intent, reported by the replica that maintains intents. Immutable.
 *
 * @param reason why it has failed or is waiting; otherwise empty
 * @param version version of the entry described; see {@link io.vantage.northbound.AppMap.Versioned}
 * @param routes paths of its packets, one for each direction or branch; empty if it has failed, or
 *     if they have more than {@link #MAX_LINKS} links together
 */
public record IntentStatus(State state, String reason, long version, List<Route> routes) {
  /** More links would not fit into an entry. */
  public static final int MAX_LINKS = 500;

  public IntentStatus {
    routes = List.copyOf(routes);
  }

  /** The state of an intent. */
  public enum State {
    /** Its rules are on their way to the switches, or will be. */
    INSTALLING,
    /** The switches have confirmed all of its rules. */
    INSTALLED,
    /** It cannot be satisfied at present; its earlier rules may still work. */
    FAILED
  }

  /**
   * A path that packets take.
   *
   * @param backup path that is kept ready in case the first fails
   * @param unprotected why there is no backup although one was requested; otherwise empty
   */
  public record Route(Path path, Optional<Path> backup, String unprotected) {
    /** Returns where packets come in and leave. */
    List<ConnectPoint> ends() {
      return List.of(path.from(), path.to());
    }

    List<Path> paths() {
      return backup.map(other -> List.of(path, other)).orElse(List.of(path));
    }

    Stream<Link> links() {
      return paths().stream().flatMap(each -> each.links().stream());
    }
  }

  /** Returns the status of a version about which nothing has been reported yet. */
  public static IntentStatus unknown(long version) {
    return new IntentStatus(State.INSTALLING, "", version, List.of());
  }
}
