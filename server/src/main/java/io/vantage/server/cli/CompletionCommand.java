package io.vantage.server.cli;

import com.google.common.base.Ascii;
import com.google.common.collect.Iterables;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.Multimap;
import com.google.common.io.Resources;
import io.vantage.network.names.Names;
import io.vantage.server.api.apps.AppApi;
import io.vantage.server.api.network.NameApi;
import io.vantage.server.cli.base.ApiOptions;
import io.vantage.server.cli.base.ExitCode;
import io.vantage.server.cli.base.LocalCommand;
import io.vantage.server.client.ApiClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

/**
 * Prints the script for completion. It holds a table of all commands and options, so only names
 * need a request.
 */
@Command(
    name = "completion",
    description = {
      "Prints a script that completes commands and names in bash and zsh.",
      "Put the example into ~/.bashrc or ~/.zshrc, so that the Tab key works in every terminal."
    },
    footer = "  source <(vantage completion)")
final class CompletionCommand extends LocalCommand {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private enum Subject {
    SWITCH,
    PORT,
    HOST,
    TABLE,
    APP
  }

  @Option(
      names = "--names",
      split = ",",
      hidden = true,
      description = "Prints the names of these kinds instead.")
  private List<Subject> subjects = List.of();

  @Option(
      names = "--url",
      hidden = true,
      description = "URL of the replica that is asked for names.")
  private Optional<String> url = Optional.empty();

  @Override
  public Integer call() throws IOException {
    if (!subjects.isEmpty()) {
      // A switch chooses its own name, and the shell must not run what it says.
      subjects.stream().flatMap(this::names).filter(Names::isName).forEach(out()::println);
      return ExitCode.OK;
    }
    Multimap<String, String> table = LinkedHashMultimap.create();
    addCommand("vantage", Main.commandLine().getCommandSpec(), table);
    // An alias is not offered, but what follows it is completed.
    new TreeMap<>(CommandCatalog.ALIASES)
        .forEach((alias, words) -> table.put("alias " + alias, words));
    table.putAll("vantage", CommandCatalog.OF_LAUNCHER.keySet());
    CommandCatalog.OF_LAUNCHER.forEach(
        (name, options) -> table.put("vantage " + name, options + " --help"));
    String cases =
        table.keySet().stream()
            .map(key -> "    '%s') echo ' %s ' ".formatted(key, String.join(" ", table.get(key))))
            .collect(Collectors.joining(";;\n", "", ";;\n"));
    out()
        .println(
            Resources.toString(
                    Resources.getResource(CompletionCommand.class, "completion.bash"),
                    StandardCharsets.UTF_8)
                .replace("    # TABLE\n", cases));
    return ExitCode.OK;
  }

  private Stream<String> names(Subject kind) {
    ApiClient client =
        url.map(given -> ApiClient.ofNamed(ApiOptions.baseUrl(given), TIMEOUT))
            .orElseGet(() -> new ApiClient(ApiOptions.localUrls(), TIMEOUT));
    return kind == Subject.APP
        ? client.of(AppApi.class).listApps().stream().map(AppApi.AppResponse::name)
        : client.of(NameApi.class).listNames(Optional.of(Names.Kind.valueOf(kind.name()))).stream()
            .map(each -> each.name());
  }

  private static void addCommand(String path, CommandSpec command, Multimap<String, String> table) {
    command
        .subcommands()
        .forEach((name, child) -> {
          if (!child.getCommandSpec().usageMessage().hidden()
              || CommandCatalog.RARELY_USED.contains(name)) {
            table.put(path, child.getCommandName());
            addCommand(path + " " + name, child.getCommandSpec(), table);
          }
        });
    for (OptionSpec option : Iterables.filter(command.options(), each -> !each.hidden())) {
      table.put(path, option.longestName());
      if (option.arity().min() > 0) {
        Stream.of(option.names()).forEach(name -> table.put(path + " " + name, valuesOf(option)));
      }
    }
    command
        .positionalParameters()
        .forEach(argument -> table.put(path + " #" + argument.index().min(), valuesOf(argument)));
  }

  /**
   * Returns the possible values, or a placeholder such as {@code @host} for names that the script
   * must ask for. With {@code @previous}, the previous argument says which kind of names.
   */
  private static String valuesOf(ArgSpec argument) {
    if (argument.completionCandidates() != null) {
      return Ascii.toLowerCase(String.join(" ", argument.completionCandidates()));
    }
    return switch (argument.paramLabel()) {
      case "SWITCH" -> "@switch";
      case "HOST" -> "@host";
      case "FROM", "TO" -> "@host,switch";
      case "TABLE" -> "@table";
      case "TARGET" -> "@previous";
      case "APP", "OWNER" -> "@app";
      default -> "";
    };
  }
}
