package io.vantage.apps.policy;

import io.vantage.apps.support.SettingLine;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.MatchField;
import java.util.ArrayList;
import java.util.List;

/** The TCP or UDP ports from {@code first} to {@code last}, both included. */
public record PortRange(int first, int last) {
  private static final int MAX_PORT = 0xffff;

  /**
   * Parses a port such as {@code 80}, or a range such as {@code 6000-6063}. A range leaves out port
   * 0, which no service has, because a switch sees that port in every fragment.
   *
   * @param key the name of the value, for errors
   */
  static PortRange parse(String key, String text) {
    String problem =
        key + " must be a whole number from 0 to 65535, or a range such as 6000-6063, not " + text;
    String[] ends = text.split("-", 2);
    int first = SettingLine.number(ends[0], 0, MAX_PORT, problem);
    int last = SettingLine.number(ends[ends.length - 1], first, MAX_PORT, problem);
    return new PortRange(first == last ? first : Math.max(1, first), last);
  }

  public boolean isSingle() {
    return first == last;
  }

  boolean covers(PortRange other) {
    return first <= other.first && other.last <= last;
  }

  /** Returns the fewest masked conditions that together match the range. They are at most 30. */
  List<MatchField> conditions(Field field) {
    List<MatchField> blocks = new ArrayList<>();
    for (int start = first, size; start <= last; start += size) {
      size = Integer.lowestOneBit(start | Integer.highestOneBit(last - start + 1));
      blocks.add(field.is(start, -size));
    }
    return blocks;
  }

  @Override
  public String toString() {
    return isSingle() ? Integer.toString(first) : first + "-" + last;
  }
}
