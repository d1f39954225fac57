package io.vantage.apps.intent;

import io.vantage.annotation.PublicApi;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Link;
import io.vantage.path.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The status of an intent, as the leader of the system partition reports it.
 *
 * @param reason why the intent has failed or is waiting, or an empty string
 * @param version the {@linkplain io.vantage.northbound.AppMap.Versioned version} of the stored
 *     intent that this status describes
 * @param routes one route for each direction or branch. The list is empty if the intent has failed,
 *     or if the routes have more than {@link #MAX_LINKS} links in total
 */
@PublicApi
public record IntentStatus(State state, String reason, long version, List<Route> routes) {
  /**
   * Maximum number of links in a status. More would not fit into one entry of the replicated state.
   */
  public static final int MAX_LINKS = 500;

  public IntentStatus {
    routes = List.copyOf(routes);
  }

  /** The state of an intent. */
  public enum State {
    /** The switches have not confirmed all of its rules yet. */
    INSTALLING,
    /** The switches have confirmed all of its rules. */
    INSTALLED,
    /** The intent cannot be satisfied now. Its earlier rules may still work. */
    FAILED
  }

  /**
   * The path of one direction or branch of an intent, and its backup.
   *
   * @param backup path that is kept ready in case the first fails
   * @param unprotected why there is no backup although one was requested, or an empty string
   */
  public record Route(Path path, Optional<Path> backup, String unprotected) {
    /** Returns the ingress port and the egress port. */
    List<ConnectPoint> endpoints() {
      return List.of(path.from(), path.to());
    }

    List<Path> paths() {
      return backup.map(other -> List.of(path, other)).orElse(List.of(path));
    }

    Stream<Link> links() {
      return paths().stream().flatMap(each -> each.links().stream());
    }
  }

  /** Returns the status to show until the app has reported on this version of the intent. */
  public static IntentStatus unknown(long version) {
    return new IntentStatus(State.INSTALLING, "", version, List.of());
  }

  /** Returns the stored status if it is for this version of the intent. */
  public static IntentStatus of(Optional<String> stored, long version) {
    return stored
        .flatMap(IntentCodec::decodeStatus)
        .filter(status -> status.version == version)
        .orElseGet(() -> unknown(version));
  }
}
