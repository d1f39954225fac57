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
 * @param effect a sentence for the reference, in which N stands for the argument
 * @param code the action type in OpenFlow 1.3
 * @param bits the width of the argument, or 0 if there is none
 * @param maker creates the action from its argument
 * @param number returns the argument of an action
 */
public record ActionType<A extends Action>(
    String name,
    String effect,
    int code,
    int bits,
    Class<A> type,
    IntFunction<A> maker,
    ToIntFunction<A> number) {
  public static final List<ActionType<?>> ALL =
      List.of(
          new ActionType<>(
              "group",
              "Sends the packet to group N.",
              22,
              32,
              ToGroup.class,
              ToGroup::new,
              ToGroup::group),
          new ActionType<>(
              "push_vlan",
              "Adds a VLAN tag of Ethernet type N, by default 0x8100.",
              17,
              16,
              PushVlan.class,
              PushVlan::new,
              PushVlan::etherType),
          new ActionType<>(
              "pop_vlan",
              "Removes the outer VLAN tag.",
              18,
              0,
              PopVlan.class,
              none -> new PopVlan(),
              pop -> 0),
          new ActionType<>(
              "set_queue",
              "Selects queue N for the outputs that follow.",
              21,
              32,
              SetQueue.class,
              SetQueue::new,
              SetQueue::queue),
          new ActionType<>(
              "dec_ttl",
              "Decrements the IP time to live, as a router does.",
              24,
              0,
              DecrementTtl.class,
              none -> new DecrementTtl(),
              ttl -> 0));

  /** Returns the type of an action other than {@code Output} and {@code SetField}. */
  public static ActionType<?> of(Action action) {
    return ALL.stream().filter(each -> each.type.isInstance(action)).findFirst().orElseThrow();
  }

  /** Returns the numeric argument of an action of this type. */
  public int numberOf(Action action) {
    return number.applyAsInt(type.cast(action));
  }
}
