package io.vantage.devtools.docs;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.commonmark.node.AbstractVisitor;
import org.commonmark.node.Code;
import org.commonmark.node.FencedCodeBlock;
import org.commonmark.parser.Parser;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/**
 * Checks that {@code vantage} accepts the commands that a page shows.
 *
 * <p>In {@code sh} blocks, which no test runs, it checks the commands, the options and the types of
 * arguments.
 *
 * <p>In inline code, it checks only commands and options, because the arguments may be
 * placeholders.
 */
record CommandCheck(CommandLine vantage) {
  private static final String LAUNCHER = "(\\.{0,2}/)*vantage";

  /** The commands that the launcher script handles itself. */
  private static final Set<String> LAUNCHER_COMMANDS =
      Set.of("build", "docs", "gateway", "package", "pox", "ryu", "sbom", "test");

  /** Returns the problems of a page in Markdown. Each names the command. */
  List<String> problems(String markdown) {
    List<String> problems = new ArrayList<>();
    Parser.builder()
        .build()
        .parse(markdown)
        .accept(
            new AbstractVisitor() {
              @Override
              public void visit(FencedCodeBlock block) {
                commands(block).forEach(words -> check(words).ifPresent(problems::add));
              }

              @Override
              public void visit(Code inline) {
                String code = inline.getLiteral();
                if (code.matches(LAUNCHER + " .*")) {
                  checkInline(ShellWords.commands(code).get(0))
                      .ifPresent(problem -> problems.add(code + ": " + problem));
                }
              }
            });
    return problems;
  }

  private Optional<String> check(List<String> arguments) {
    try {
      vantage.parseArgs(arguments.toArray(String[]::new));
      return Optional.empty();
    } catch (ParameterException e) {
      return Optional.of("vantage %s: %s".formatted(String.join(" ", arguments), e.getMessage()));
    }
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
      } else if (!command.getSubcommands().isEmpty()
          && command.getCommandSpec().positionalParameters().isEmpty()
          && bare.matches("[a-z].*")) {
        return Optional.of("there is no command " + bare);
      }
    }
    return Optional.empty();
  }

  private static List<List<String>> commands(FencedCodeBlock block) {
    return block.getInfo().equals("sh") ? launcherCalls(block.getLiteral()) : List.of();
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
