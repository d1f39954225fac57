package io.vantage.model.rule;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.List;
import java.util.function.IntFunction;
import java.util.function.ToIntFunction;

/**
 * Describes an action that has at most one numeric argument. The OpenFlow codec and the text form
 * are both derived from the table {@link #ALL}.
 *
 * @param effect a sentence for the reference, in which N stands for the argument
 * @param code the action type in OpenFlow 1.3, or {@link #NICIRA} plus the subtype of an extension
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
  public ActionType {
    checkArgument(
        code < NICIRA || bits == 0,
        "%s has an argument, so it needs its own code in NiciraActions",
        name);
  }

  /** Marks the code of an extension of Open vSwitch. */
  public static final int NICIRA = 1 << 16;

  public static final List<ActionType<?>> ALL =
      List.of(
          new ActionType<>(
              "group",
              "Sends the packet to group N.",
              22,
              32,
              Action.ToGroup.class,
              Action.ToGroup::new,
              Action.ToGroup::group),
          new ActionType<>(
              "set_queue",
              "Selects queue N for the outputs that follow.",
              21,
              32,
              Action.SetQueue.class,
              Action.SetQueue::new,
              Action.SetQueue::queue),
          plain(
              "pop_queue",
              "Undoes set_queue. Open vSwitch only.",
              NICIRA + 5,
              new Action.PopQueue()),
          new ActionType<>(
              "push_vlan",
              "Adds a VLAN tag of Ethernet type N, by default 0x8100.",
              17,
              16,
              Action.PushVlan.class,
              Action.PushVlan::new,
              Action.PushVlan::etherType),
          plain("pop_vlan", "Removes the outer VLAN tag.", 18, new Action.PopVlan()),
          new ActionType<>(
              "push_mpls",
              "Adds an MPLS label of Ethernet type N, by default 0x8847.",
              19,
              16,
              Action.PushMpls.class,
              Action.PushMpls::new,
              Action.PushMpls::etherType),
          new ActionType<>(
              "pop_mpls",
              "Removes the outer MPLS label. The payload has Ethernet type N.",
              20,
              16,
              Action.PopMpls.class,
              Action.PopMpls::new,
              Action.PopMpls::etherType),
          new ActionType<>(
              "push_pbb",
              "Adds a PBB header. N is 0x88e7, which is the default.",
              26,
              16,
              Action.PushPbb.class,
              Action.PushPbb::new,
              Action.PushPbb::etherType),
          plain("pop_pbb", "Removes the outer PBB header.", 27, new Action.PopPbb()),
          plain(
              "dec_ttl",
              "Decrements the IP time to live, as a router does.",
              24,
              new Action.DecrementTtl()),
          new ActionType<>(
              "mod_nw_ttl",
              "Sets the IP time to live.",
              23,
              8,
              Action.SetTtl.class,
              Action.SetTtl::new,
              Action.SetTtl::ttl),
          plain(
              "dec_mpls_ttl",
              "Decrements the time to live of the outer MPLS label.",
              16,
              new Action.DecrementMplsTtl()),
          new ActionType<>(
              "set_mpls_ttl",
              "Sets the time to live of the outer MPLS label.",
              15,
              8,
              Action.SetMplsTtl.class,
              Action.SetMplsTtl::new,
              Action.SetMplsTtl::ttl),
          plain(
              "copy_ttl_out",
              "Copies the time to live from the next header to the outer label.",
              11,
              new Action.CopyTtlOut()),
          plain(
              "copy_ttl_in",
              "Copies the time to live from the outer label to the next header.",
              12,
              new Action.CopyTtlIn()),
          plain(
              "ct_clear",
              "Forgets what ct has found out. Open vSwitch only.",
              NICIRA + 43,
              new Action.ClearConntrack()),
          plain(
              "exit",
              "Skips all further actions and tables. Open vSwitch only.",
              NICIRA + 17,
              new Action.Exit()));

  @SuppressWarnings(
      "unchecked") // an object's class is that of its type, because actions are records
  private static <A extends Action> ActionType<A> plain(
      String name, String effect, int code, A action) {
    return new ActionType<>(
        name, effect, code, 0, (Class<A>) action.getClass(), none -> action, any -> 0);
  }

  /** Returns the type of an action, which must be one of those in {@link #ALL}. */
  public static ActionType<?> of(Action action) {
    return ALL.stream().filter(each -> each.type.isInstance(action)).findFirst().orElseThrow();
  }

  /** Returns the numeric argument of an action of this type. */
  public int numberOf(Action action) {
    return number.applyAsInt(type.cast(action));
  }
}
