package io.vantage.apps.policy;

import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.Stage;
import io.vantage.model.layout.TableLayout;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.Purpose;
import io.vantage.northbound.DesiredRules;
import io.vantage.northbound.RuleChanges;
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
 * Turns an ordered list of policy lines into the flow rules of one table. A line is one entry in
 * the settings of an app, such as {@code deny src=10.0.0.1}. The first line that matches a packet
 * applies.
 *
 * <p>A line is identified by its content and not by its position. Its rules carry a hash of the
 * content as their cookie, and keep their priority as long as the order allows. So a change of the
 * list touches only the lines that differ, and {@link RuleChanges} can apply the change in a safe
 * order.
 */
public final class RuleList {

  /** The priority of the first line of a new list. It leaves room to insert lines before it. */
  private static final int FIRST_PRIORITY = 29_000;

  /** The distance between the priorities of adjacent lines, if there is enough room. */
  private static final int PRIORITY_GAP = 8;

  /** Marks the cookies of policy rules. The 40 bits below the tag hold the hash of the line. */
  private static final long COOKIE_TAG = 0x70;

  private static final int COOKIE_TAG_SHIFT = 40;

  private final SwitchInfo sw;
  private final Stage stage;
  private final Policy policy;

  /** The rules of each line, by cookie. A repeated line is left out, because it can never apply. */
  private final Map<Long, List<FlowRule>> lines = new LinkedHashMap<>();

  private final List<FlowRule> doubleTagDrops = new ArrayList<>();

  public RuleList(SwitchInfo sw, Stage stage, Policy policy) {
    this.sw = sw;
    this.stage = stage;
    this.policy = policy;
  }

  /** Returns the cookie for the rules of a line, given a text that identifies it. */
  public static long cookie(String identity) {
    long hash =
        UUID.nameUUIDFromBytes(identity.getBytes(StandardCharsets.UTF_8)).getLeastSignificantBits();
    return COOKIE_TAG << COOKIE_TAG_SHIFT | (hash & (1L << COOKIE_TAG_SHIFT) - 1);
  }

  /** Returns whether a rule belongs to a policy line. This includes the line's fragment rules. */
  public static boolean isPolicyRule(FlowRule rule) {
    return rule.cookie() >>> COOKIE_TAG_SHIFT == COOKIE_TAG;
  }

  /**
   * Appends a line.
   *
   * @param effect adds instructions to each of its rules
   */
  public void add(
      long cookie, Purpose purpose, List<Match> matches, Consumer<FlowRule.Builder> effect) {
    List<FlowRule> rules = new ArrayList<>();
    for (Match match : matches) {
      FlowRule.Builder rule = DesiredRules.rule(sw, stage, 0, match, purpose).cookie(cookie);
      effect.accept(rule);
      rules.add(rule.build());
    }
    if (!rules.isEmpty()) {
      lines.putIfAbsent(cookie, rules);
    }
  }

  /**
   * Drops frames with two VLAN tags. A switch does not parse the headers after the second tag, but
   * hosts do, so such frames would evade the list.
   */
  public void dropDoubleTags() {
    for (int type : List.of(0x8100, 0x88a8)) {
      doubleTagDrops.add(
          DesiredRules.rule(
                  sw,
                  stage,
                  TableLayout.EVASION_PRIORITY,
                  Match.of(Field.ETH_TYPE.is(type)),
                  Purpose.internal("frames with two VLAN tags"))
              .build());
    }
  }

  /**
   * Returns the rules of all lines, including their fragment rules and their copies for the {@link
   * SecondPass}.
   */
  public List<FlowRule> rules() {
    if (lines.isEmpty()) {
      return List.of();
    }
    Map<Long, Integer> priorityByCookie = new HashMap<>();
    policy
        .context
        .rules()
        .on(
            sw.id(),
            rule ->
                rule.table() == sw.table(stage)
                    && rule.priority() > TableLayout.POLICY_FLOOR_PRIORITY
                    && rule.priority() <= TableLayout.POLICY_TOP_PRIORITY)
        .forEach(rule -> priorityByCookie.put(rule.cookie(), rule.priority()));
    int[] priorities =
        priorities(
            lines.keySet().stream()
                .mapToInt(line -> priorityByCookie.getOrDefault(line, 0))
                .toArray());
    List<FlowRule> rules = new ArrayList<>();
    int position = 0;
    for (List<FlowRule> line : lines.values()) {
      int priority = priorities[position++];
      line.forEach(rule -> rules.add(rule.toBuilder().priority(priority).build()));
    }
    List<FlowRule> secondPass = SecondPass.forRules(rules, policy.services.all(), sw, stage);
    rules.addAll(new FragmentRules(sw, stage).forRules(rules));
    rules.addAll(secondPass);
    rules.addAll(doubleTagDrops);
    return rules;
  }

  /**
   * Assigns descending priorities to the lines, and keeps as many previous priorities as possible.
   *
   * @param before the previous priority of each line, or 0 for a new line
   */
  static int[] priorities(int[] before) {
    int[] after = longestDecreasing(before);
    for (int first = 0; first < after.length; first++) {
      if (after[first] != 0) {
        continue;
      }
      // The lines from "first" up to "end" need new priorities between "high" and "low". The range
      // grows until there is enough room for them.
      int high = first == 0 ? TableLayout.POLICY_TOP_PRIORITY + 1 : after[first - 1];
      int end = first;
      int minGap = 1;
      while (end < after.length
          && (after[end] == 0 || high - after[end] < minGap * (end - first + 1))) {
        if (after[end] != 0) {
          minGap = PRIORITY_GAP / 2; // if a line must move anyway, leave gaps for later insertions
        }
        end++;
      }
      int low = end == after.length ? TableLayout.POLICY_FLOOR_PRIORITY : after[end];
      if (first == 0 && end == after.length) {
        high = FIRST_PRIORITY + PRIORITY_GAP;
      }
      int step = Math.min(PRIORITY_GAP, (high - low) / (end - first + 1));
      if (step < minGap) {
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
  private static int[] longestDecreasing(int[] values) {
    // Has one entry for the best subsequence of each length. It maps the last value of that
    // subsequence to the index of the value.
    TreeMap<Integer, Integer> ends = new TreeMap<>();
    int[] previous = new int[values.length];
    for (int index = 0; index < values.length; index++) {
      if (values[index] != 0) {
        Map.Entry<Integer, Integer> above = ends.higherEntry(values[index]);
        previous[index] = above == null ? -1 : above.getValue();
        Optional.ofNullable(ends.floorKey(values[index])).ifPresent(ends::remove);
        ends.put(values[index], index);
      }
    }
    int[] kept = new int[values.length];
    for (int index = ends.isEmpty() ? -1 : ends.firstEntry().getValue();
        index >= 0;
        index = previous[index]) {
      kept[index] = values[index];
    }
    return kept;
  }
}
