package io.vantage.northbound;

import java.util.List;
import java.util.Optional;

/** An app that is part of Vantage: a built-in app, or the proxy of a remote one. */
public interface InternalApp extends App {
  /**
   * Returns whether the app handles every packet-in that is offered to it, as a forwarding app
   * does. Such an app would leave no packets for the apps after it. So if it is built in or remote,
   * it is offered packets after the other apps. Only one such built-in app can run at a time, and
   * its rules are removed when it is stopped.
   */
  default boolean isFallbackPacketHandler() {
    return false;
  }

  /**
   * Returns whether this built-in app runs like an installed one: on a thread and in a table of its
   * own, and without leaving rules behind.
   */
  default boolean isOrdinary() {
    return false;
  }

  /** Returns the built-in apps without which this built-in app cannot work. */
  default List<String> requires() {
    return List.of();
  }

  /**
   * Returns the default settings that {@link #start} passes to {@link AppContext#configure}, if
   * any. They allow the settings of a built-in app to be shown and validated while the app is
   * stopped.
   */
  default Optional<Record> defaultSettings() {
    return Optional.empty();
  }

  /** See {@link App#start}. */
  void start(InternalContext context);

  @Override
  default void start(AppContext context) {
    start(InternalContext.of(context));
  }
}
