package io.vantage.apps.policy;

import io.vantage.apps.support.CoalescingTask;
import io.vantage.apps.support.DesiredRules;
import io.vantage.apps.support.RuleChanges;
import io.vantage.model.Field;
import io.vantage.model.FlowRule;
import io.vantage.model.Match;
import io.vantage.model.Stage;
import io.vantage.model.SwitchInfo;
import io.vantage.model.TableLayout;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkView;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Turns an ordered list of lines, of which the first matching one applies, into the rules of one
 * table. A line is known by what it says, not by its position: its rules carry that as their
 * cookie, and keep their priority as long as the order allows. So a change of the list touches only
 * the lines that differ, and {@link RuleChanges} puts it in an order that is safe.
 */
public final class RuleList {

  /** Where a new list begins, which leaves room for lines in front. */
  private static final int START = 29_000;

  /** Distance between lines, where there is room. */
  private static final int STEP = 8;

  private static final long MARK = 0x70;
  private static final int MARK_SHIFT = 40;

  private final SwitchInfo sw;
  private final Stage stage;
  private final String owner;

  /** By cookie; a line that repeats an earlier one can never apply. */
  private final Map<Long, List<FlowRule>> lines = new LinkedHashMap<>();

  private final List<FlowRule> guards = new ArrayList<>();

  public RuleList(SwitchInfo sw, Stage stage, String owner) {
    this.sw = sw;
    this.stage = stage;
    this.owner = owner;
  }

  /** Returns the cookie for the rules of a line, given a text that identifies it. */
  public static long cookie(String identity) {
    long hash =
        UUID.nameUUIDFromBytes(identity.getBytes(StandardCharsets.UTF_8)).getLeastSignificantBits();
    return MARK << MARK_SHIFT | (hash & (1L << MARK_SHIFT) - 1);
  }

  /** Returns whether a rule stands for a line, or for its fragments. */
  public static boolean isOfLine(FlowRule rule) {
    return rule.cookie() >>> MARK_SHIFT == MARK;
  }

  /** Returns whether an event may change the rules of a policy. */
  public static boolean dependsOn(NetworkEvent event) {
    return CoalescingTask.isTopologyChange(event) || SecondPass.isOf(event);
  }

  /**
   * Appends a line.
   *
   * @param effect adds instructions to each of its rules
   */
  public void add(long cookie, List<Match> matches, Consumer<FlowRule.Builder> effect) {
    List<FlowRule> rules = new ArrayList<>();
    for (Match match : matches) {
      FlowRule.Builder rule = DesiredRules.rule(sw, stage, 0, match, owner).cookie(cookie);
      effect.accept(rule);
      rules.add(rule.build());
    }
    if (!rules.isEmpty()) {
      lines.putIfAbsent(cookie, rules);
    }
  }

  /**
   * Drops frames with two VLAN tags. A switch does not look behind the second one, but hosts do, so
   * such frames would evade the list.
   */
  public void dropDoubleTags() {
    for (int type : List.of(0x8100, 0x88a8)) {
      guards.add(
          DesiredRules.rule(
                  sw,
                  stage,
                  TableLayout.DOUBLE_TAG_PRIORITY,
                  Match.of(Field.ETH_TYPE.is(type)),
                  owner)
              .build());
    }
  }

  /** Returns the rules, with those for fragments and for the {@link SecondPass}. */
  public List<FlowRule> rules(NetworkView view) {
    if (lines.isEmpty()) {
      return List.of();
    }
    Map<Long, Integer> present = new HashMap<>();
    DesiredRules.rulesOn(
            view,
            sw.id(),
            rule ->
                rule.owner().equals(owner)
                    && rule.priority() > TableLayout.POLICY_FLOOR_PRIORITY
                    && rule.priority() <= TableLayout.POLICY_TOP_PRIORITY)
        .forEach(rule -> present.put(rule.cookie(), rule.priority()));
    int[] priorities =
        priorities(
            lines.keySet().stream().mapToInt(line -> present.getOrDefault(line, 0)).toArray());
    List<FlowRule> rules = new ArrayList<>();
    int position = 0;
    for (List<FlowRule> line : lines.values()) {
      int priority = priorities[position++];
      line.forEach(rule -> rules.add(rule.toBuilder().priority(priority).build()));
    }
    List<FlowRule> again = SecondPass.beside(rules, view, sw, stage);
    rules.addAll(new FragmentRules(sw, stage, owner).beside(rules));
    rules.addAll(again);
    rules.addAll(guards);
    return rules;
  }

  /**
   * Returns descending priorities, of which most are as before.
   *
   * @param before 0 for a new line
   */
  static int[] priorities(int[] before) {
    int[] after = longestDescent(before);
    for (int first = 0; first < after.length; first++) {
      if (after[first] != 0) {
        continue;
      }
      int high = first == 0 ? TableLayout.POLICY_TOP_PRIORITY + 1 : after[first - 1];
      int end = first;
      int needed = 1;
      while (end < after.length
          && (after[end] == 0 || high - after[end] < needed * (end - first + 1))) {
        if (after[end] != 0) {
          needed = STEP / 2; // a line that gives way leaves room for more
        }
        end++;
      }
      int low = end == after.length ? TableLayout.POLICY_FLOOR_PRIORITY : after[end];
      if (first == 0 && end == after.length) {
        high = START + STEP;
      }
      int step = Math.min(STEP, (high - low) / (end - first + 1));
      if (step < needed) {
        return priorities(new int[before.length]);
      }
      high = first == 0 && end < after.length ? low + step * (end + 1) : high;
      for (int line = first; line < end; line++) {
        after[line] = high - step * (line - first + 1);
      }
    }
    return after;
  }

  /** Returns a longest strictly descending subsequence, with 0 in place of all other values. */
  private static int[] longestDescent(int[] values) {
    TreeMap<Integer, Integer> ends = new TreeMap<>(); // positions of the best end of each length
    int[] previous = new int[values.length];
    for (int at = 0; at < values.length; at++) {
      if (values[at] != 0) {
        Map.Entry<Integer, Integer> above = ends.higherEntry(values[at]);
        previous[at] = above == null ? -1 : above.getValue();
        Optional.ofNullable(ends.floorKey(values[at])).ifPresent(ends::remove);
        ends.put(values[at], at);
      }
    }
    int[] kept = new int[values.length];
    for (int at = ends.isEmpty() ? -1 : ends.firstEntry().getValue(); at >= 0; at = previous[at]) {
      kept[at] = values[at];
    }
    return kept;
  }
}
