package io.vantage.server.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import io.vantage.server.config.BadConfigurationException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.UnmatchedArgumentException;

/** The {@code vantage} command. */
@Command(
    name = "vantage",
    addMethodSubcommands = false,
    mixinStandardHelpOptions = true,
    versionProvider = Version.class,
    description = "A distributed SDN controller that places its leaders where they serve best.",
    synopsisSubcommandLabel = "COMMAND",
    commandListHeading = "%nCommands:%n",
    footer = {
      "",
      "Commands use the cluster that runs on this machine, whoever started it; --url selects"
          + " another.",
      "",
      "Exit codes: 0 success, 1 failure, 2 invalid usage or configuration, 3 no such switch,"
          + " replica or partition, 4 no replica answers, 5 timeout, 6 not allowed.",
      "",
      "'vantage COMMAND --help' explains a command. 'vantage build' rebuilds what has changed, as"
          + " other commands do when necessary. 'vantage test' runs the project's tests."
          + " 'vantage package' makes a .deb and a tar archive. These three need the sources."
          + " 'vantage sbom' lists the libraries, as CycloneDX."
    })
public final class Main implements Runnable {
  /** Commands by name: classes, or classes with a method of that name. */
  private static final Map<String, Class<?>> COMMANDS =
      ImmutableMap.<String, Class<?>>builder()
          .put("run", RunCommand.class)
          .put("init", InitCommand.class)
          .put("node", RunCommand.class)
          .put("cluster", ClusterCommand.class)
          .putAll(Maps.toMap(Lists.names(), name -> Lists.class))
          .put("member", MemberCommand.class)
          .put("replica", ReplicaCommand.class)
          .put("upgrade", UpgradeCommand.class)
          .put("partition", PartitionCommand.class)
          .put("leader", LeaderCommand.class)
          .put("seer", SeerCommand.class)
          .put("switch", SwitchCommand.class)
          .put("port", PortCommand.class)
          .put("queue", QueueCommand.class)
          .put("flow", FlowCommand.class)
          .put("intent", IntentCommand.class)
          .put("app", AppCommand.class)
          .put("policy", PolicyCommand.class)
          .put("counters", CountersCommand.class)
          .put("trace", TraceCommand.class)
          .put("events", EventsCommand.class)
          .put("token", TokenCommand.class)
          .put("login", Main.class)
          .put("certificates", CertificatesCommand.class)
          .put("doctor", Main.class)
          .put("support", SupportCommand.class)
          .put("completion", Main.class)
          .buildOrThrow();

  @Spec private CommandSpec spec;

  private Main() {}

  public static void main(String[] args) {
    System.exit(commandLine(args).execute(args));
  }

  /**
   * Returns a command line with only the command that these words name, because building all of
   * them takes longer than most commands run.
   */
  static CommandLine commandLine(String[] words) {
    return words.length > 0 && COMMANDS.containsKey(words[0])
        ? commandLine(List.of(words[0]), List.of())
        : commandLine();
  }

  /** Returns the class or method of a command. */
  private static Object command(String name) {
    Class<?> type = COMMANDS.get(name);
    return Iterables.<Object>getFirst(CommandLine.getCommandMethods(type, name), type);
  }

  /** Returns the command line with all commands, ready to {@link CommandLine#execute}. */
  public static CommandLine commandLine() {
    List<Object> more = new ArrayList<>();
    for (CommandProvider provider : ServiceLoader.load(CommandProvider.class)) {
      more.addAll(provider.commands());
    }
    more.add(new CommandLine.HelpCommand());
    return commandLine(COMMANDS.keySet(), more);
  }

  /** Returns a command line with the {@link #COMMANDS} of these names and with other objects. */
  private static CommandLine commandLine(Collection<String> names, List<Object> more) {
    CommandLine line = new CommandLine(new Main());
    for (String name : names) {
      CommandLine command = new CommandLine(command(name));
      if (Stream.of(Runnable.class, Callable.class)
          .noneMatch(it -> it.isAssignableFrom(COMMANDS.get(name)))) { // else it is optional
        command.getCommandSpec().usageMessage().synopsisSubcommandLabel("COMMAND");
      }
      line.addSubcommand(name, command);
    }
    more.forEach(line::addSubcommand);
    line.getSubcommands().values().forEach(Main::addHelp);
    line.setCaseInsensitiveEnumValuesAllowed(true);
    line.setUsageHelpAutoWidth(true);
    line.setExecutionStrategy(Main::runLast);
    line.setParameterExceptionHandler(Main::wrongUsage);
    line.setExecutionExceptionHandler(Main::failed);
    return line;
  }

  /** Adds the standard options to a command and its subcommands. */
  private static void addHelp(CommandLine command) {
    CommandSpec spec = command.getCommandSpec();
    boolean plain = spec.helpCommand() || spec.usageMessage().hidden();
    if (!plain && !spec.mixinStandardHelpOptions()) {
      // Under their usual name, picocli would expect them before the options of a method.
      spec.addMixin("help", CommandSpec.create().mixinStandardHelpOptions(true));
    }
    command.getSubcommands().values().forEach(Main::addHelp);
  }

  /**
   * Runs the last command named. It would not get options given to one before, so those are
   * refused: without its {@code --url}, it might change the wrong cluster.
   */
  private static int runLast(CommandLine.ParseResult parsed) {
    for (var each = parsed; each.hasSubcommand(); each = each.subcommand()) {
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

  @Command(
      description = {
        "Prints a script that completes commands and options in bash and zsh.",
        "To use it: source <(./vantage completion)"
      })
  void completion() {
    spec.commandLine().getOut().println(AutoComplete.bash("vantage", commandLine()));
  }

  @Command(
      description = "Prints a link that logs a browser in to the web page, once, for 12 hours.")
  void login(@Mixin RequestOptions api) {
    JsonNode answer = api.request("POST", "logins", JsonText.object());
    api.print(answer, answer.path("url").asText());
  }

  /** The checks are a script, so that the launcher can run them before Vantage is built. */
  @Command(
      description = {
        "Checks this machine and says how to fix what is missing.",
        "Fails if Vantage cannot run here."
      })
  int doctor(@Option(names = "--json", description = "Prints JSON.") boolean json)
      throws IOException, InterruptedException {
    Process doctor =
        new ProcessBuilder("bash", "-s", "--", json ? "--json" : "")
            .redirectErrorStream(true)
            .start();
    try (InputStream script = Main.class.getResourceAsStream("/io/vantage/server/doctor.sh");
        OutputStream in = doctor.getOutputStream()) {
      script.transferTo(in);
    }
    String answer = new String(doctor.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    spec.commandLine().getOut().print(answer);
    spec.commandLine().getOut().flush();
    return doctor.waitFor() == 0 ? ExitCode.OK : ExitCode.FAILED;
  }

  private static int wrongUsage(ParameterException e, String[] args) {
    CommandLine command = e.getCommandLine();
    String name = command.getCommandSpec().qualifiedName();
    String all = command.getCommandName() + "s";
    boolean isListed = COMMANDS.containsKey(all) && !command.getSubcommands().isEmpty();
    String hint = isListed ? "; 'vantage %s' lists all %s".formatted(all, all) : "";
    if (e instanceof UnmatchedArgumentException unmatched) {
      List<String> similar = unmatched.getSuggestions();
      if (!similar.isEmpty()) {
        hint = "; did you mean " + similar.get(0) + "?";
      } else if (unmatched.isUnknownOption()) {
        hint = "";
      }
    }
    command.getErr().println(name + ": " + text(e) + hint + " (see '" + name + " --help')");
    return ExitCode.USAGE;
  }

  private static int failed(Exception e, CommandLine command, CommandLine.ParseResult parsed) {
    PrintWriter err = command.getErr();
    String name = command.getCommandSpec().qualifiedName() + ": ";
    if (e instanceof CliException known) {
      err.println(name + oneLine(known.messageFor(command.getCommandSpec())));
      return known.exitCode();
    } else if (e instanceof BadConfigurationException bad) {
      bad.problems().forEach(problem -> err.println(name + problem));
      return ExitCode.USAGE;
    }
    err.println(name + text(e));
    if (System.getenv("VANTAGE_TRACE") != null) {
      e.printStackTrace(err);
    }
    return ExitCode.FAILED;
  }

  private static String text(Exception e) {
    String message = e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage();
    return (e instanceof AccessDeniedException ? "no permission for " : "") + oneLine(message);
  }

  private static String oneLine(String message) {
    return message.strip().replaceAll("\\s*\\R\\s*", " ");
  }
}
