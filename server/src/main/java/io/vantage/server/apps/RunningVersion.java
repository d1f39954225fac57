package io.vantage.server.apps;

/**
 * The classes or the process of an installed app, which must be closed when the app has stopped.
 */
interface RunningVersion {
  AppJar jar();

  /** Returns whether the app has ended by itself, and must be started again. */
  default boolean hasEnded() {
    return false;
  }

  void close();
}
