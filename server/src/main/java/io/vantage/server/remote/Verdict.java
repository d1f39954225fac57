package io.vantage.server.remote;

import io.vantage.model.rule.Action;
import java.util.List;

/**
 * The decision about a packet-in that was offered to a remote app.
 *
 * @param actions the actions for a claimed packet. An empty list drops it
 */
public record Verdict(Outcome outcome, List<Action> actions) {
  /** The packet goes on to the next app. */
  public static final Verdict PASS = new Verdict(Outcome.PASSED, List.of());

  /** The app has given no valid answer in time. */
  public static final Verdict LATE = new Verdict(Outcome.LATE, List.of());

  /** Whether the app has claimed the packet, passed it on, or not answered in time. */
  public enum Outcome {
    CLAIMED,
    PASSED,
    LATE
  }

  public static Verdict claim(List<Action> actions) {
    return new Verdict(Outcome.CLAIMED, actions);
  }
}
