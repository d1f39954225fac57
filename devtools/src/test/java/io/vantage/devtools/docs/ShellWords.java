package io.vantage.devtools.docs;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Splits shell code into commands, and each command into words. It supports quotes, but not
 * variables.
 */
final class ShellWords {
  private static final String OPERATORS = "|&;()<>\n";

  /** Matches text in single quotes, text in double quotes, or one escaped character. */
  private static final Pattern QUOTED =
      Pattern.compile("'([^']*)'|\"((?:\\\\.|[^\"\\\\])*)\"|\\\\(.)", Pattern.DOTALL);

  /** Matches a comment, an operator or a word. Parts of a word may be quoted. */
  private static final Pattern TOKEN =
      Pattern.compile(
          "#[^\n]*|[%s]|(?:[^\\s%s'\"\\\\]++|%s)+".formatted(OPERATORS, OPERATORS, QUOTED),
          Pattern.DOTALL);

  private ShellWords() {}

  static List<List<String>> commands(String text) {
    List<List<String>> commands = new ArrayList<>();
    commands.add(new ArrayList<>());
    for (Matcher next = TOKEN.matcher(text.replace("\\\n", " ")); next.find(); ) {
      String token = next.group();
      if (OPERATORS.contains(token)) {
        commands.add(new ArrayList<>());
      } else if (!token.startsWith("#")) {
        commands.get(commands.size() - 1).add(unquoted(token));
      }
    }
    commands.removeIf(List::isEmpty);
    return commands;
  }

  private static String unquoted(String word) {
    return QUOTED
        .matcher(word)
        .replaceAll(part -> {
          String inDoubleQuotes = part.group(2);
          String text =
              inDoubleQuotes == null
                  ? part.group(1) == null ? part.group(3) : part.group(1)
                  : inDoubleQuotes.replaceAll("\\\\(.)", "$1");
          return Matcher.quoteReplacement(text);
        });
  }
}
