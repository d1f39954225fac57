package io.vantage.model.text;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.CharMatcher;
import io.vantage.model.rule.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * One element of a match or an action list: {@code name}, {@code name=value}, {@code name:value} or
 * {@code name(value)}.
 *
 * @param name the name in lower case
 * @param value the value, or an empty string if there is none
 * @param text the whole element, for error messages
 */
record Clause(String name, String value, String text) {

  private static final CharMatcher END_OF_NAME = CharMatcher.anyOf("=:(");
  private static final Pattern SPACED_SIGN =
      Pattern.compile(" *+(=|->) *+|(?<=[a-z])(:) ++(?=\\d)");

  static Clause of(String name, String value) {
    return new Clause(name.strip().toLowerCase(Locale.ROOT), value.strip(), name + "=" + value);
  }

  /** Splits a text at the commas and spaces that are outside of parentheses and quotes. */
  static List<Clause> split(String original) {
    String text =
        original.indexOf(' ') < 0
            ? original
            : SPACED_SIGN
                .matcher(CharMatcher.whitespace().collapseFrom(original, ' '))
                .replaceAll("$1$2");
    List<Clause> clauses = new ArrayList<>();
    int depth = 0;
    boolean isQuoted = false;
    for (int start = 0, at = 0; at <= text.length(); at++) {
      char next = at < text.length() ? text.charAt(at) : ',';
      isQuoted ^= next == '"';
      depth += isQuoted ? 0 : next == '(' ? 1 : next == ')' ? -1 : 0;
      if (depth == 0 && !isQuoted && (next == ',' || Character.isWhitespace(next))) {
        if (at > start) {
          clauses.add(parse(text.substring(start, at)));
        }
        start = at + 1;
      }
    }
    checkArgument(depth == 0 && !isQuoted, "parentheses or quotes are not in pairs");
    return clauses;
  }

  private static Clause parse(String text) {
    int end = END_OF_NAME.indexIn(text);
    if (end < 0) {
      return new Clause(text.toLowerCase(Locale.ROOT), "", text);
    }
    boolean hasParentheses = text.charAt(end) == '(';
    checkArgument(!hasParentheses || text.endsWith(")"), "'%s' needs a comma after its ')'", text);
    String value = text.substring(end + 1, text.length() - (hasParentheses ? 1 : 0));
    return new Clause(text.substring(0, end).toLowerCase(Locale.ROOT), value.strip(), text);
  }

  /** Returns the value, which must be a number from 0 to {@code max}. */
  int number(long max) {
    checkArgument(!value.isEmpty(), "must be %s:NUMBER", name);
    return (int) Field.number(value, max);
  }

  /** Checks that there is no value. */
  void requireNoValue() {
    checkArgument(value.isEmpty(), "%s takes no argument", name);
  }

  /** Runs code that reads this clause, and puts a label in front of the message of its errors. */
  static void labelErrors(String label, Runnable reading) {
    try {
      reading.run();
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(label + ": " + e.getMessage(), e);
    }
  }
}
