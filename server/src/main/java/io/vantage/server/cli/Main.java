package io.vantage.server.cli;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.rule.Match;
import io.vantage.model.text.MatchText;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.Commit;
import io.vantage.server.api.Cookie;
import io.vantage.server.api.HostName;
import io.vantage.server.api.Json;
import io.vantage.server.api.Key;
import io.vantage.server.api.schema.Role;
import io.vantage.server.cli.base.ApiOptions;
import io.vantage.server.cli.base.CliException;
import io.vantage.server.cli.base.EscapingWriter;
import io.vantage.server.cli.base.ExitCode;
import io.vantage.server.cli.base.Version;
import io.vantage.server.config.BadConfigurationException;
import java.io.PrintWriter;
import java.nio.file.AccessDeniedException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.Stack;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;
import picocli.CommandLine.UnmatchedArgumentException;

/** The entry point of the {@code vantage} command. */
@Command(
    name = "vantage",
    description = CommandCatalog.SUMMARY,
    mixinStandardHelpOptions = true,
    versionProvider = Version.class)
public final class Main implements Runnable {
  @Spec private CommandSpec spec;

  private Main() {}

  public static void main(String[] args) {
    if (args.length == 0
        || (args.length == 1 && Set.of("--help", "-h", "help").contains(args[0]))) {
      // This needs no parser, and so is five times as fast.
      System.out.print(CommandCatalog.help());
      return;
    }
    if (List.of(args).equals(List.of("--version"))) {
      System.out.println(String.join("\n", new Version().getVersion()));
      return;
    }
    // Picocli would search all jars for Groovy, and load the classes for dates and databases.
    System.setProperty("picocli.disable.closures", "true");
    System.setProperty(
        "picocli.converters.excludes", "java\\.sql\\..*,java\\.time\\.(?!Duration).*");
    System.exit(commandLine(args).execute(args));
  }

  /** Returns a command line that is ready to execute these words. It may lack other commands. */
  public static CommandLine commandLine(String[] words) {
    return Stream.of(words)
        .findFirst()
        .flatMap(CommandCatalog::find)
        .map(command -> with(List.of(withOnlyNamedSubcommand(command, words))))
        .orElseGet(Main::commandLine);
  }

  /** Returns the command line with all commands, ready to {@link CommandLine#execute}. */
  public static CommandLine commandLine() {
    return with(
        Lists.newArrayList(
            Iterables.concat(
                CommandCatalog.all(),
                List.of(CompletionCommand.class, CommandLine.HelpCommand.class))));
  }

  /**
   * Leaves out the other subcommands if the second word names one with a class of its own, such as
   * {@code replica run}, because picocli would build the parsers of all of them.
   */
  private static Object withOnlyNamedSubcommand(Class<?> command, String[] words) {
    Command group = command.getAnnotation(Command.class);
    for (Class<?> subcommand : group.subcommands()) {
      String name = subcommand.getAnnotation(Command.class).name();
      if (words.length > 1 && words[0].equals(group.name()) && words[1].equals(name)) {
        return new CommandLine(CommandSpec.create().name(group.name())).addSubcommand(subcommand);
      }
    }
    return command;
  }

  private static CommandLine with(List<?> commands) {
    CommandLine line = new CommandLine(new Main());
    commands.forEach(line::addSubcommand);
    line.getSubcommands().values().forEach(Main::addHelp);
    line.getCommandSpec().preprocessor(Main::expandAlias);
    line.getCommandSpec()
        .usageMessage()
        .sectionKeys(List.of("all"))
        .sectionMap(Map.of("all", help -> CommandCatalog.help()));
    return line.registerConverter(PartitionId.class, Json::partition)
        .registerConverter(ReplicaId.class, Json::replica)
        .registerConverter(HostName.class, HostName::parse)
        .registerConverter(Match.class, MatchText::parse)
        .registerConverter(Cookie.class, Cookie::parse)
        .registerConverter(Commit.class, Commit::parse)
        .registerConverter(Role.class, Role::parse)
        .registerConverter(Key.class, Key::new)
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setUsageHelpAutoWidth(true)
        .setExecutionStrategy(Main::runLast)
        .setParameterExceptionHandler(Main::wrongUsage)
        .setExecutionExceptionHandler((e, command, parsed) -> failed(e, command));
  }

  private static boolean expandAlias(
      Stack<String> words, CommandSpec command, ArgSpec argument, Map<String, Object> info) {
    if (words.size() > 1 && words.peek().equals("help")) {
      // 'help flow add' becomes 'flow add --help'. The last word is at the bottom of the stack.
      words.pop();
      words.add(0, "--help");
    }
    if (!words.isEmpty()) {
      String first = words.pop();
      Optional<String> next = words.isEmpty() ? Optional.empty() : Optional.of(words.peek());
      Lists.reverse(CommandCatalog.expand(first, next)).forEach(words::push);
    }
    return false;
  }

  /** Adds {@code --help} to a command and its subcommands, and gives their help its layout. */
  private static void addHelp(CommandLine command) {
    CommandSpec spec = command.getCommandSpec();
    if (!spec.helpCommand() && !spec.mixinStandardHelpOptions()) {
      OptionSpec help =
          OptionSpec.builder("-h", "--help")
              .usageHelp(true)
              .description("Shows this help.")
              .build();
      spec.addMixin("help", CommandSpec.create().addOption(help));
    }
    if (!(spec.userObject() instanceof Runnable || spec.userObject() instanceof Callable)) {
      spec.usageMessage().synopsisSubcommandLabel("COMMAND"); // It is not optional here.
    }
    if (spec.usageMessage().footer().length > 0
        && spec.usageMessage().footer()[0].startsWith("  ")) {
      spec.usageMessage().footerHeading("%nExample:%n");
    }
    spec.usageMessage().sectionMap().put(UsageMessageSpec.SECTION_KEY_FOOTER, Main::footer);
    command.getSubcommands().values().forEach(Main::addHelp);
  }

  /**
   * Returns the footer. Its indented lines are examples, which stay whole so that they can be
   * pasted.
   */
  private static String footer(CommandLine.Help help) {
    UsageMessageSpec usage = help.commandSpec().usageMessage();
    StringBuilder text = new StringBuilder();
    for (String line : usage.footer()) {
      int width = line.startsWith("  ") ? line.length() + usage.width() : usage.width();
      CommandLine.Help.join(help.ansi(), width, false, new String[] {line}, text);
    }
    return text.toString();
  }

  /**
   * Runs the last command that was named. Options before its name are refused, because it would not
   * get them. Without its {@code --url}, it might change the wrong cluster.
   */
  private static int runLast(ParseResult parsed) {
    for (ParseResult each = parsed; each.hasSubcommand(); each = each.subcommand()) {
      for (OptionSpec option : each.matchedOptions()) {
        if (!option.usageHelp() && !option.versionHelp()) {
          throw new ParameterException(
              each.commandSpec().commandLine(),
              option.longestName() + " must follow " + each.subcommand().commandSpec().name());
        }
      }
    }
    return new CommandLine.RunLast().execute(parsed);
  }

  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }

  private static int wrongUsage(ParameterException e, String[] args) {
    CommandLine command = e.getCommandLine();
    String message = messageOf(e);
    if (e.getCause() instanceof ApiException unknownName) {
      return failed(unknownName, command);
    } else if (e.getCause() instanceof IllegalArgumentException invalid && e.getArgSpec() != null) {
      ArgSpec argument = e.getArgSpec();
      message =
          (argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel())
              + ": "
              + messageOf(invalid);
    } else if (e instanceof UnmatchedArgumentException unmatched
        && !unmatched.getSuggestions().isEmpty()) {
      message += ". Did you mean " + unmatched.getSuggestions().get(0) + "?";
    } else if (e instanceof UnmatchedArgumentException unmatched
        && !unmatched.isUnknownOption()
        && unmatched.getUnmatched().stream().anyMatch(word -> word.contains("="))) {
      message += ". Put quotes around a rule or value that contains spaces";
    }
    String name = command.getCommandSpec().qualifiedName();
    command.getErr().println(name + ": " + message + " (see '" + name + " --help')");
    return ExitCode.USAGE;
  }

  private static int failed(Exception e, CommandLine command) {
    PrintWriter err = EscapingWriter.around(command.getErr());
    String prefix = command.getCommandSpec().qualifiedName() + ": ";
    if (e instanceof BadConfigurationException bad) {
      bad.problems().forEach(problem -> err.println(prefix + problem));
      return ExitCode.USAGE;
    }
    Optional<CliException> expected = CliException.from(e);
    if (expected.isPresent()) {
      String message = oneLine(expected.get().messageFor(command.getCommandSpec()));
      for (ApiOptions api : Iterables.filter(command.getMixins().values(), ApiOptions.class)) {
        message = api.withNames(message);
      }
      err.println(prefix + message);
      return expected.get().exitCode();
    }
    err.println(
        prefix + (e instanceof AccessDeniedException ? "no permission for " : "") + messageOf(e));
    if (System.getenv("VANTAGE_TRACE") != null) {
      e.printStackTrace(err);
    }
    return ExitCode.FAILED;
  }

  private static String messageOf(Exception e) {
    return oneLine(e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage());
  }

  private static String oneLine(String message) {
    return message.strip().replaceAll("\\s*\\R\\s*", " ");
  }
}
