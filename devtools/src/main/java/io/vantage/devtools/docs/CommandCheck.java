package io.vantage.devtools.docs;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.commonmark.node.FencedCodeBlock;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/**
 * Checks that {@code vantage} accepts the commands that a page shows.
 *
 * <p>In code blocks, it checks the commands, the options and the types of arguments. Blocks marked
 * {@code sh} are parsed as shell code. In unmarked blocks, it checks the lines that begin with
 * {@code vantage}, and ignores an explanation after three spaces.
 *
 * <p>In inline code, it checks only commands and options, because the arguments may be
 * placeholders.
 */
record CommandCheck(CommandLine vantage) {
  private static final String LAUNCHER = "(\\.{0,2}/)*vantage";

  /** The commands that the launcher script handles itself. */
  private static final Set<String> LAUNCHER_COMMANDS =
      Set.of("build", "docs", "package", "sbom", "test");

  /** Returns the problems of a page, each with its location. */
  List<String> problems(Page page) {
    List<String> problems = new ArrayList<>();
    for (FencedCodeBlock block : page.blocks()) {
      int line = block.getSourceSpans().get(0).getLineIndex() + 1;
      for (List<String> words : commands(block)) {
        try {
          vantage.parseArgs(words.toArray(String[]::new));
        } catch (ParameterException e) {
          problems.add(
              "docs/%s:%d: vantage %s: %s"
                  .formatted(page.path(), line, String.join(" ", words), e.getMessage()));
        }
      }
    }
    for (String code : page.inlineCode()) {
      if (code.matches(LAUNCHER + " .*")) {
        checkInline(ShellWords.commands(code).get(0))
            .ifPresent(what -> problems.add("docs/%s: %s: %s".formatted(page.path(), code, what)));
      }
    }
    return problems;
  }

  /** Checks a command in inline code, and returns its first problem, if any. */
  private Optional<String> checkInline(List<String> words) {
    CommandLine command = vantage;
    for (String word : words.subList(1, words.size())) {
      String bare = word.replaceAll("[\\[\\]]", "").replaceFirst("=.*", "");
      CommandLine next = command.getSubcommands().get(bare);
      if (next != null) {
        command = next;
      } else if (LAUNCHER_COMMANDS.contains(bare)) {
        break; // picocli does not know the options of this command
      } else if (bare.startsWith("--") && command.getCommandSpec().findOption(bare) == null) {
        return Optional.of("there is no option " + bare);
      } else if (!command.getSubcommands().isEmpty() && bare.matches("[a-z].*")) {
        return Optional.of("there is no command " + bare);
      }
    }
    return Optional.empty();
  }

  private static List<List<String>> commands(FencedCodeBlock block) {
    String language = block.getInfo().strip().replaceFirst(" .*", "");
    if (language.equals("sh")) {
      return launcherCalls(block.getLiteral());
    }
    return launcherCalls(
        block
            .getLiteral()
            .lines()
            .filter(line -> language.isEmpty() && line.matches(LAUNCHER + " .*"))
            .map(line -> line.replaceFirst(" {3}.*", ""))
            .collect(joining("\n")));
  }

  /** Returns the arguments of all calls of the launcher, with or without sudo. */
  private static List<List<String>> launcherCalls(String shell) {
    List<List<String>> calls = new ArrayList<>();
    for (List<String> words : ShellWords.commands(shell)) {
      List<String> call = words.get(0).equals("sudo") ? words.subList(1, words.size()) : words;
      if (!call.isEmpty()
          && call.get(0).matches(LAUNCHER)
          && Collections.disjoint(call, LAUNCHER_COMMANDS)) {
        calls.add(call.subList(1, call.size()));
      }
    }
    return calls;
  }
}
