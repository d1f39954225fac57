package io.vantage.server.apps.supervisor;

import java.util.Optional;

/**
 * One run of an app on this replica: the loaded classes of a Java app, or the process of a Python
 * app. Only the thread of its {@link Supervisor} uses it.
 */
public interface Instance {
  /** How far an instance has come. */
  enum Phase {
    STARTING,
    /** It can take over from an older instance. */
    READY,
    /** It works, or has worked. */
    PROVEN
  }

  /** Starts the instances of one app. */
  interface Launcher {
    /**
     * Starts an instance. That blocks for a Java app, which then has replaced the older instance.
     *
     * @param onChange is called on any thread when the instance changes its phase, or ends
     * @return empty if the instance cannot start yet, because its jar is still being fetched
     * @throws BadAppException if the start fails
     */
    Optional<Instance> launch(Release release, Runnable onChange) throws BadAppException;
  }

  default Phase phase() {
    return Phase.PROVEN;
  }

  /**
   * Returns why the instance must be stopped and replaced, or empty if it is healthy.
   *
   * @param seconds how long the replica has run since the last call. Time in which the replica was
   *     paused does not count, because the app may have been paused too
   */
  default Optional<String> check(int seconds) {
    return Optional.empty();
  }

  /** Ends the instance, and frees everything that it holds. It blocks for a few seconds at most. */
  void stop();
}
