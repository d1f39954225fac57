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
 * Checks that {@code vantage} accepts the commands that pages show: names, options and types of
 * arguments. For commands within text, whose arguments may be placeholders, it checks names and
 * options only. Blocks marked {@code sh} are read as a shell reads them; in unmarked blocks, lines
 * that begin with {@code vantage} count, up to an explanation after three spaces.
 */
record CommandCheck(CommandLine vantage) {
  private static final String LAUNCHER = "(\\.{0,2}/)*vantage";

  /** Commands that the launcher handles itself. */
  private static final Set<String> OWN = Set.of("build", "docs", "package", "sbom", "test");

  /** Returns the problems of a page, each with its place. */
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
    for (String code : page.words()) {
      if (code.matches(LAUNCHER + " .*")) {
        mentioned(ShellWords.commands(code).get(0))
            .ifPresent(what -> problems.add("docs/%s: %s: %s".formatted(page.path(), code, what)));
      }
    }
    return problems;
  }

  /** Returns the unknown part of a command within text, if any. */
  private Optional<String> mentioned(List<String> words) {
    CommandLine command = vantage;
    for (String word : words.subList(1, words.size())) {
      String bare = word.replaceAll("[\\[\\]]", "").replaceFirst("=.*", "");
      CommandLine next = command.getSubcommands().get(bare);
      if (next != null) {
        command = next;
      } else if (OWN.contains(bare)) {
        break; // the launcher runs this command, and has its options
      } else if (bare.startsWith("--") && command.getCommandSpec().findOption(bare) == null) {
        return Optional.of("there is no option " + bare);
      } else if (!command.getSubcommands().isEmpty() && bare.matches("[a-z].*")) {
        return Optional.of("there is no command " + bare);
      }
    }
    return Optional.empty();
  }

  private static List<List<String>> commands(FencedCodeBlock block) {
    String mark = block.getInfo().strip().replaceFirst(" .*", "");
    if (mark.equals("sh")) {
      return vantageOnly(block.getLiteral());
    }
    return vantageOnly(
        block
            .getLiteral()
            .lines()
            .filter(line -> mark.isEmpty() && line.matches(LAUNCHER + " .*"))
            .map(line -> line.replaceFirst(" {3}.*", ""))
            .collect(joining("\n")));
  }

  /** Returns the arguments of all calls of the launcher, with or without sudo. */
  private static List<List<String>> vantageOnly(String shell) {
    List<List<String>> calls = new ArrayList<>();
    for (List<String> words : ShellWords.commands(shell)) {
      List<String> call = words.get(0).equals("sudo") ? words.subList(1, words.size()) : words;
      if (!call.isEmpty() && call.get(0).matches(LAUNCHER) && Collections.disjoint(call, OWN)) {
        calls.add(call.subList(1, call.size()));
      }
    }
    return calls;
  }
}
