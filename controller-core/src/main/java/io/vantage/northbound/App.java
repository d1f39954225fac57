package io.vantage.northbound;

import io.vantage.annotation.PublicApi;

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
 * <em>late</em>, and packets skip the app until it returns. A packet waits for up to ten seconds
 * instead, if no later app wants it and no handler has requested it with a match. A call may block
 * on a future that the context has returned, as in {@code map.put(key, value).join()}. It must not
 * block on a dependent stage such as {@code thenApply} or {@code allOf}, because that stage needs
 * the same thread. For a stage of {@code thenApply} and its relatives, that throws an exception.
 * Built-in apps get their packets on the event loops of the switches instead.
 */
@PublicApi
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
   * Returns whether the app's rules see only the packets that all other apps, intents and rules of
   * operators leave to the built-in forwarding. That suits an app that merely improves paths,
   * because it then cannot undo a decision of others. Two such apps can run at a time.
   */
  default boolean yieldsToOthers() {
    return false;
  }

  /**
   * Starts a new instance of the app. It is called once each time that the app is started on a
   * replica, before the first packet. Create the state of the instance here, and register its
   * handlers with the context. The runtime removes handlers and timers when the instance stops. Use
   * {@link AppContext#onStop} to release anything else.
   */
  void start(AppContext context);
}
