package io.vantage.network;

import io.vantage.model.DatapathId;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.Purpose;
import io.vantage.model.text.RuleText;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Keeps the apps of users from replacing or removing each other's rules.
 *
 * <p>Two apps may want rules with the same table, priority and match. If one of them drops, or if
 * they do the same, both are stored, and the later one gets a neighbouring priority. Its purpose
 * says so, and its app can still name it by the priority that it has asked for. Otherwise, the
 * later rule is refused.
 */
public record RuleOwnership(Function<FlowKey, Optional<FlowEntry>> stored) {
  private static final int MAX_DISTANCE = 4;
  private static final Pattern MOVED = Pattern.compile("\\(moved from priority (\\d{1,5})\\) ?");

  public List<FlowRule> place(List<FlowRule> rules) {
    return rules.stream().map(this::place).toList();
  }

  /**
   * Returns a rule as it must be stored.
   *
   * @throws CommandRejectedException if it would replace a rule of another owner
   */
  public FlowRule place(FlowRule rule) {
    Optional<FlowRule> own = find(asRequested(rule).key(), rule.owner());
    Optional<FlowRule> other =
        at(rule.key(), 0).filter(old -> !(old.isTableMiss() && old.owner().equals(StateKey.CORE)));
    if (own.isPresent() || other.isEmpty()) {
      return withPriority(rule, own.orElse(rule).priority());
    }
    int direction = direction(rule, other.get());
    return IntStream.rangeClosed(1, MAX_DISTANCE)
        .map(distance -> direction * distance)
        .filter(offset -> isPriority(rule.priority() + offset) && at(rule.key(), offset).isEmpty())
        .mapToObj(offset -> withPriority(rule, rule.priority() + offset))
        .findFirst()
        .orElseThrow(
            () ->
                new CommandRejectedException(
                    "'%s' would replace a rule of %s on switch %s. Choose another priority, or stop that app"
                        .formatted(RuleText.text(rule), other.get().owner(), rule.dpid())));
  }

  /**
   * Returns 1 if a rule must go above the one that has its key, -1 if it must go below, and 0 if
   * the two are in conflict.
   */
  private static int direction(FlowRule rule, FlowRule other) {
    if (other.owner().equals(rule.owner())) {
      return Integer.signum(rule.priority() - asRequested(other).priority());
    } else if (rule.drops()) {
      return 1;
    }
    boolean doesTheSame =
        rule.actions().equals(other.actions())
            && rule.gotoTable().equals(other.gotoTable())
            && rule.meter().equals(other.meter());
    return other.drops() || doesTheSame ? -1 : 0;
  }

  /** Returns the stored rule that an owner has added with this key. */
  public Optional<FlowRule> find(FlowKey key, String owner) {
    for (int offset = -MAX_DISTANCE; offset <= MAX_DISTANCE; offset++) {
      Optional<FlowRule> found =
          at(key, offset)
              .filter(
                  rule ->
                      rule.owner().equals(owner) && asRequested(rule).priority() == key.priority());
      if (found.isPresent()) {
        return found;
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the keys under which an owner's rules are stored, without those that do not exist.
   *
   * @throws CommandRejectedException if one of the keys belongs only to another owner
   */
  public List<FlowKey> keysToRemove(Collection<FlowKey> keys, String owner) {
    List<FlowKey> own = new ArrayList<>();
    for (FlowKey key : keys) {
      find(key, owner)
          .or(() -> at(key, 0))
          .ifPresent(
              rule -> {
                requireOwner(owner, rule.owner(), "the rule '" + RuleText.text(rule) + "'");
                own.add(rule.key());
              });
    }
    return own;
  }

  /** Throws a {@link CommandRejectedException} if a group exists, and has another owner. */
  public static void requireOwnGroup(NetworkView view, DatapathId dpid, int id, String owner) {
    view.groups(dpid).stream()
        .filter(entry -> entry.group().id() == id && entry.state() != FlowState.PENDING_REMOVE)
        .forEach(
            entry ->
                requireOwner(
                    owner, entry.group().owner(), "the group " + Integer.toUnsignedString(id)));
  }

  /** Throws a {@link CommandRejectedException} if a meter exists, and has another owner. */
  public static void requireOwnMeter(NetworkView view, DatapathId dpid, int id, String owner) {
    view.meters(dpid).stream()
        .filter(entry -> entry.meter().id() == id && entry.state() != FlowState.PENDING_REMOVE)
        .forEach(entry -> requireOwner(owner, entry.meter().owner(), "the meter " + id));
  }

  private static void requireOwner(String app, String owner, String entry) {
    if (!app.equals(owner)) {
      throw new CommandRejectedException(
          entry + " belongs to " + owner + ", so " + app + " cannot change it");
    }
  }

  /** Undoes {@link #place}. */
  public static FlowRule asRequested(FlowRule rule) {
    if (rule.purpose().text().indexOf('(') < 0) {
      return rule;
    }
    Matcher moved = MOVED.matcher(rule.purpose().text());
    return moved.find() && isPriority(Integer.parseInt(moved.group(1)))
        ? rule.toBuilder()
            .priority(Integer.parseInt(moved.group(1)))
            .purpose(new Purpose(rule.purpose().kind(), moved.replaceFirst("")))
            .build()
        : rule;
  }

  private static FlowRule withPriority(FlowRule rule, int priority) {
    return priority == rule.priority()
        ? rule
        : rule.toBuilder()
            .priority(priority)
            .purpose(
                new Purpose(
                    rule.purpose().kind(),
                    ("(moved from priority " + rule.priority() + ") " + rule.purpose().text())
                        .strip()))
            .build();
  }

  private static boolean isPriority(int number) {
    return number >= 0 && number <= 0xffff;
  }

  private Optional<FlowRule> at(FlowKey key, int offset) {
    return isPriority(key.priority() + offset)
        ? stored
            .apply(new FlowKey(key.dpid(), key.table(), key.priority() + offset, key.match()))
            .filter(entry -> entry.state() != FlowState.PENDING_REMOVE)
            .map(FlowEntry::rule)
        : Optional.empty();
  }
}
