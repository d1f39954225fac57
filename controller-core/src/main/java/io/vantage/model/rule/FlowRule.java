package io.vantage.model.rule;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.annotation.PublicApi;
import io.vantage.model.DatapathId;
import io.vantage.model.layout.AppStage;
import io.vantage.model.layout.Stage;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Stream;

/**
 * A flow rule for one switch.
 *
 * @param table the flow table, from 0 to 254
 * @param priority from 0 to 65535. The matching rule with the highest priority wins.
 * @param actions the actions, applied in order, and then any instructions (see {@link Action}). An
 *     empty list drops the packet, unless {@code gotoTable} is set.
 * @param gotoTable the table that processes the packet next, which must be greater than {@code
 *     table}
 * @param meter the meter that the packet passes first
 * @param cookie a number that the owner chooses. It is reported back in statistics and removals.
 * @param idleTimeoutSeconds the time without packets until the rule is removed, at most 65535, or 0
 *     for never
 * @param hardTimeoutSeconds the time until the rule is removed, at most 65535, or 0 for never
 * @param owner the name of the app or user that requested the rule
 * @param purpose why the rule exists. Changing only this does not touch the switch
 */
@PublicApi
public record FlowRule(
    DatapathId dpid,
    int table,
    int priority,
    Match match,
    List<Action> actions,
    OptionalInt gotoTable,
    OptionalInt meter,
    long cookie,
    int idleTimeoutSeconds,
    int hardTimeoutSeconds,
    String owner,
    Purpose purpose) {
  /**
   * The value of {@link #gotoTable} in a rule that {@linkplain Builder#allow allows} its packets.
   */
  public static final int ALLOW = AppStage.NEXT_APP.number();

  public FlowRule {
    check("table", table, 254);
    check("priority", priority, 0xffff);
    check("idle timeout", idleTimeoutSeconds, 0xffff);
    check("hard timeout", hardTimeoutSeconds, 0xffff);
    int next = gotoTable.orElse(Integer.MAX_VALUE);
    checkArgument(next > table, "goto_table %s must be greater than table %s", next, table);
    actions = List.copyOf(actions);
    for (int i = 1; i < actions.size(); i++) {
      checkArgument(
          !actions.get(i - 1).isInstruction() || rank(actions.get(i - 1)) < rank(actions.get(i)),
          "clear_actions, write_actions and write_metadata must follow all other actions, once and in this order");
    }
  }

  private static int rank(Action action) {
    return List.of(Action.ClearActions.class, Action.WriteActions.class, Action.WriteMetadata.class)
        .indexOf(action.getClass());
  }

  /** Returns the actions that the rule applies, and those that it writes to the action set. */
  public Stream<Action> allActions() {
    return actions.stream()
        .flatMap(each ->
            each instanceof Action.WriteActions set ? set.actions().stream() : Stream.of(each));
  }

  private static void check(String what, int value, int max) {
    checkArgument(value >= 0 && value <= max, "%s %s not in 0..%s", what, value, max);
  }

  public FlowKey key() {
    return new FlowKey(dpid, table, priority, match);
  }

  /** Returns whether the rule has a timeout, after which the switch removes it on its own. */
  public boolean hasTimeout() {
    return idleTimeoutSeconds > 0 || hardTimeoutSeconds > 0;
  }

  /**
   * Returns whether this is the rule for packets that match no other (OpenFlow 1.3, section 5.4).
   */
  public boolean isTableMiss() {
    return priority == 0 && match.equals(Match.ANY);
  }

  public FlowRule withCookie(long value) {
    return toBuilder().cookie(value).build();
  }

  /** Returns the rule without its owner and purpose, as a switch lists it. */
  public FlowRule withoutOwner() {
    return toBuilder().owner("").purpose(Purpose.NONE).build();
  }

  /** Returns whether the rule does nothing with its packets. */
  public boolean drops() {
    return actions.isEmpty() && gotoTable.isEmpty();
  }

  /** Returns whether the rule lets its packets go on to the other apps. */
  public boolean allows() {
    return gotoTable.orElse(0) == ALLOW;
  }

  /** Returns a builder that starts with the values of this rule. */
  public Builder toBuilder() {
    Builder same = on(dpid).table(table).priority(priority).match(match).actions(actions);
    same.idleTimeoutSeconds(idleTimeoutSeconds).hardTimeoutSeconds(hardTimeoutSeconds);
    same.gotoTable = gotoTable;
    same.meter = meter;
    return same.cookie(cookie).owner(owner).purpose(purpose);
  }

  /**
   * Returns a builder for a rule with priority 100 that drops every packet. An app's rule goes into
   * the app's own table, unless it names another one.
   */
  public static Builder on(DatapathId dpid) {
    return new Builder(dpid);
  }

  /** Builds a flow rule. Not thread-safe. */
  public static final class Builder {
    private final DatapathId dpid;
    private int table = Stage.FORWARDING.ordinal();
    private int priority = 100;
    private Match match = Match.ANY;
    private List<Action> actions = List.of();
    private OptionalInt gotoTable = OptionalInt.empty();
    private OptionalInt meter = OptionalInt.empty();
    private long cookie;
    private int idleTimeoutSeconds;
    private int hardTimeoutSeconds;

    private String owner = "";
    private Purpose purpose = Purpose.NONE;

    private Builder(DatapathId dpid) {
      this.dpid = dpid;
    }

    public Builder table(int value) {
      table = value;
      return this;
    }

    public Builder priority(int value) {
      priority = value;
      return this;
    }

    public Builder match(MatchField... fields) {
      return match(Match.of(fields));
    }

    public Builder match(Match value) {
      match = value;
      return this;
    }

    public Builder actions(Action... value) {
      return actions(List.of(value));
    }

    public Builder actions(List<Action> value) {
      actions = value;
      return this;
    }

    /** Same as {@code actions(new Action.Output(port))}. */
    public Builder output(int port) {
      return actions(new Action.Output(port));
    }

    /** Drops the packets, whatever other apps would do with them. */
    public Builder drop() {
      gotoTable = OptionalInt.empty();
      return actions();
    }

    /**
     * Lets the packets go on, unless another app drops them. Use it for an exception to your own
     * drop rule. If the rule also has outputs, they get copies.
     */
    public Builder allow() {
      return gotoTable(ALLOW);
    }

    /** Same as {@link #allow}, for a rule that exists for its counters or its meter. */
    public Builder count() {
      return allow();
    }

    public Builder gotoTable(int value) {
      gotoTable = OptionalInt.of(value);
      return this;
    }

    public Builder meter(int value) {
      meter = OptionalInt.of(value);
      return this;
    }

    public Builder withoutMeter() {
      meter = OptionalInt.empty();
      return this;
    }

    public Builder cookie(long value) {
      cookie = value;
      return this;
    }

    public Builder idleTimeoutSeconds(int value) {
      idleTimeoutSeconds = value;
      return this;
    }

    public Builder hardTimeoutSeconds(int value) {
      hardTimeoutSeconds = value;
      return this;
    }

    public Builder owner(String value) {
      owner = value;
      return this;
    }

    /** Says why the rule exists, for example "no Telnet". Lists and traces show the text. */
    public Builder purpose(String text) {
      return purpose(Purpose.requested(text));
    }

    public Builder purpose(Purpose value) {
      purpose = value;
      return this;
    }

    public FlowRule build() {
      return new FlowRule(
          dpid,
          table,
          priority,
          match,
          actions,
          gotoTable,
          meter,
          cookie,
          idleTimeoutSeconds,
          hardTimeoutSeconds,
          owner,
          purpose);
    }
  }
}
