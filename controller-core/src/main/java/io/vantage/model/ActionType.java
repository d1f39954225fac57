package io.vantage.model;

import io.vantage.model.Action.DecrementTtl;
import io.vantage.model.Action.PopVlan;
import io.vantage.model.Action.PushVlan;
import io.vantage.model.Action.SetQueue;
import io.vantage.model.Action.ToGroup;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.ToIntFunction;

/**
 * Describes an action that has at most one numeric argument. The OpenFlow codec and the text form
 * are both derived from the table {@link #ALL}.
 *
 * @param code the action type in OpenFlow 1.3
 * @param bits the width of the argument, or 0 if there is none
 * @param maker creates the action from its argument
 * @param number returns the argument of an action
 */
public record ActionType<A extends Action>(
    String name, int code, int bits, Class<A> type, IntFunction<A> maker, ToIntFunction<A> number) {
  public static final List<ActionType<?>> ALL =
      List.of(
          new ActionType<>("group", 22, 32, ToGroup.class, ToGroup::new, ToGroup::group),
          new ActionType<>("push_vlan", 17, 16, PushVlan.class, PushVlan::new, PushVlan::etherType),
          new ActionType<>("pop_vlan", 18, 0, PopVlan.class, none -> new PopVlan(), pop -> 0),
          new ActionType<>("set_queue", 21, 32, SetQueue.class, SetQueue::new, SetQueue::queue),
          new ActionType<>(
              "dec_ttl", 24, 0, DecrementTtl.class, none -> new DecrementTtl(), ttl -> 0));

  /** Returns the type of an action other than {@code Output} and {@code SetField}. */
  public static ActionType<?> of(Action action) {
    return ALL.stream().filter(each -> each.type.isInstance(action)).findFirst().orElseThrow();
  }

  /** Returns the numeric argument of an action of this type. */
  public int numberOf(Action action) {
    return number.applyAsInt(type.cast(action));
  }
}
