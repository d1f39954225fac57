package io.vantage.northbound;

import java.util.List;
import java.util.Optional;

/**
 * Describes a network application: its name, its default settings, and how to start it. An instance
 * of the app runs on every replica. A packet goes to the instance on the replica that leads the
 * packet's switch.
 *
 * <p>An {@code App} needs no fields. A small app keeps its state in local variables of {@link
 * #start}. A larger app creates an object there, which holds the context and the state in final
 * fields.
 *
 * <p>An installed app (one that is loaded from a jar, and not built in) has its own thread, on
 * which all its code is called, one call at a time. A call that takes longer than 100 ms is
 * <em>late</em>, and packets skip the app until it returns. A call may block on a future that the
 * context has returned, as in {@code map.put(key, value).join()}. It must not block on a dependent
 * stage such as {@code thenApply} or {@code allOf}, because that stage needs the same thread. For a
 * stage of {@code thenApply} and its relatives, that throws an exception. Built-in apps get their
 * packets on the event loops of the switches instead.
 */
public interface App {
  /** The version of the app API. The jar of an app declares which version it was built for. */
  int API = 1;

  /**
   * Returns the unique lower-case name, used in the configuration and as owner of the app's rules.
   */
  String name();

  /** Returns one sentence that says what the app does, for the web UI. */
  default String description() {
    return "";
  }

  /**
   * Returns whether the app handles every packet-in that is offered to it, as a forwarding app
   * does. Such an app would leave no packets for the apps after it. So if it is built in or remote,
   * it is offered packets after the other apps. Only one such built-in app can run at a time, and
   * its rules are removed when it is stopped.
   */
  default boolean isFallbackPacketHandler() {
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

  /**
   * Starts a new instance of the app. It is called once each time that the app is started on a
   * replica, before the first packet. Create the state of the instance here, and register its
   * handlers with the context. The runtime removes handlers and timers when the instance stops. Use
   * {@link AppContext#onStop} to release anything else.
   */
  void start(AppContext context);
}
