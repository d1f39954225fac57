package io.vantage.model.packet;

import com.google.common.collect.Streams;
import io.vantage.model.rule.Action;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Puts an action set, such as a group's bucket, into the order in which a switch runs it (OpenFlow
 * 1.3, section 5.10).
 */
final class ActionSet {

  private static final List<Class<?>> FIRST =
      List.of(
          Action.CopyTtlIn.class,
          Action.PopVlan.class,
          Action.PopMpls.class,
          Action.PopPbb.class,
          Action.PushMpls.class,
          Action.PushPbb.class,
          Action.PushVlan.class,
          Action.CopyTtlOut.class,
          Action.DecrementTtl.class,
          Action.DecrementMplsTtl.class);

  /** Only one of these actions runs, the first in this order. */
  private static final List<Class<?>> FINAL =
      List.of(
          Action.ToGroup.class,
          Action.Output.class,
          Action.Resubmit.class,
          Action.ClearConntrack.class,
          Action.Conntrack.class);

  private ActionSet() {}

  /**
   * Returns the actions to run. The list is empty if the set does not send the packet anywhere.
   *
   * @param written the actions in the order in which they were added
   */
  static List<Action> inOrder(List<Action> written) {
    Map<Class<?>, Action> latest = new HashMap<>();
    written.forEach(action -> latest.put(action.getClass(), action));
    Optional<Action> last = FINAL.stream().map(latest::get).filter(Objects::nonNull).findFirst();
    if (last.isEmpty()) {
      return List.of();
    }
    return Streams.concat(
            FIRST.stream().map(latest::get).filter(Objects::nonNull),
            written.stream()
                .filter(it -> !FIRST.contains(it.getClass()) && !FINAL.contains(it.getClass())),
            last.stream())
        .toList();
  }
}
