package io.vantage.northbound;

import java.util.Optional;

/**
 * A network application. An instance runs on every replica; packets go to the one on the replica
 * that leads the switch they came from.
 *
 * <p>An installed app has its own thread, on which everything in it is called, one call at a time.
 * A call that takes longer than 100 ms is late: packets bypass the app meanwhile. A call may wait
 * for an answer of the cluster itself, as in {@code map.put(key, value).join()}, but not for a
 * stage that depends on one, such as {@code thenApply} or {@code allOf}: that runs on this thread,
 * after the wait. Built-in apps get packets on the event loops of switches instead.
 */
public interface App {
  /** Version of the app API. An app declares the one it was built for. */
  int API = 1;

  /**
   * Returns the unique lower-case name, used in the configuration and as owner of the app's rules.
   */
  String name();

  /**
   * Returns whether the app leaves no packet to the next one, as a forwarding app does. Of the
   * built-in apps, such an app is offered packets after those that answer only some.
   */
  default boolean takesAllPackets() {
    return false;
  }

  /**
   * Returns the defaults that {@link #start} gives to {@link AppContext#configure}, if any. With
   * them, the settings of a built-in app can be shown and checked while it is stopped.
   */
  default Optional<Record> defaultSettings() {
    return Optional.empty();
  }

  /** Registers handlers; called once, before the first packet. */
  void start(AppContext context);

  /** Releases what {@link #start} acquired; the context ends handlers and timers. */
  default void stop() {}
}
