package io.vantage.server.cli;

import static java.util.Comparator.comparing;

import com.google.common.base.Ascii;
import com.google.common.base.Strings;
import com.google.common.collect.ImmutableMap;
import io.vantage.server.cli.apps.AppCommands;
import io.vantage.server.cli.apps.IntentCommands;
import io.vantage.server.cli.apps.PolicyCommands;
import io.vantage.server.cli.apps.RouteCommands;
import io.vantage.server.cli.apps.TrafficCommands;
import io.vantage.server.cli.backup.BackupCommand;
import io.vantage.server.cli.backup.ExportCommand;
import io.vantage.server.cli.backup.ImportCommand;
import io.vantage.server.cli.backup.RestoreCommand;
import io.vantage.server.cli.cluster.AlarmCommands;
import io.vantage.server.cli.cluster.ClusterCommands;
import io.vantage.server.cli.cluster.LeaderCommands;
import io.vantage.server.cli.cluster.PartitionCommands;
import io.vantage.server.cli.cluster.ReplicaCommands;
import io.vantage.server.cli.cluster.RunCommand;
import io.vantage.server.cli.cluster.SeerCommands;
import io.vantage.server.cli.diagnosis.CaptureCommand;
import io.vantage.server.cli.diagnosis.DoctorCommand;
import io.vantage.server.cli.network.EventsCommand;
import io.vantage.server.cli.network.FlowCommands;
import io.vantage.server.cli.network.GroupCommands;
import io.vantage.server.cli.network.HostCommands;
import io.vantage.server.cli.network.LinkCommands;
import io.vantage.server.cli.network.MeterCommands;
import io.vantage.server.cli.network.NameCommands;
import io.vantage.server.cli.network.PortCommands;
import io.vantage.server.cli.network.QueueCommands;
import io.vantage.server.cli.network.SwitchCommands;
import io.vantage.server.cli.network.TopologyCommand;
import io.vantage.server.cli.network.TraceCommand;
import io.vantage.server.cli.security.CertificateCommands;
import io.vantage.server.cli.security.LoginCommand;
import io.vantage.server.cli.security.TokenCommands;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.Predicate;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/**
 * Lists the top-level commands and their aliases. It reads only annotations, because building the
 * parsers of all commands takes longer than most commands run.
 */
final class CommandCatalog {
  static final String SUMMARY =
      "Vantage is a distributed SDN controller that moves its leaders to the best-placed replicas.";

  /** Other spellings that help does not show: plurals, older names, and the terms of ONOS. */
  static final Map<String, String> ALIASES =
      Map.ofEntries(
          Map.entry("alarms", "alarm list"),
          Map.entry("apps", "app list"),
          Map.entry("audit", "cluster audit"),
          Map.entry("certificates", "certificate"),
          Map.entry("counters", "port counters"),
          Map.entry("device", "switch"),
          Map.entry("devices", "switch list"),
          Map.entry("flows", "flow list"),
          Map.entry("groups", "group list"),
          Map.entry("hosts", "host list"),
          Map.entry("init", "cluster init"),
          Map.entry("intents", "intent list"),
          Map.entry("links", "link list"),
          Map.entry("member", "replica"),
          Map.entry("meters", "meter list"),
          Map.entry("names", "name list"),
          Map.entry("node", "replica run"),
          Map.entry("partitions", "partition list"),
          Map.entry("places", "locations"),
          Map.entry("routes", "route list"),
          Map.entry("ports", "port list"),
          Map.entry("replicas", "replica list"),
          Map.entry("switches", "switch list"),
          Map.entry("tokens", "token list"),
          Map.entry("upgrade", "cluster upgrade"));

  /** The commands that the launcher passes to scripts, with their options. They have no class. */
  static final Map<String, String> OF_LAUNCHER =
      ImmutableMap.of(
          "ryu",
          "--clear --url --ryu-source --observe-links --ofp-listen-host --ofp-tcp-listen-port",
          "pox",
          "--clear --url --pox-source",
          "gateway",
          "--clear --url --release",
          "docs",
          "",
          "sbom",
          "",
          "build",
          "",
          "test",
          "--slow --release --coverage --reverse",
          "package",
          "");

  /** The commands that help only names at its end, so that it fits on one screen. */
  static final List<String> RARELY_USED =
      List.of("gateway", "locations", "completion", "docs", "sbom");

  private static final String RYU_HELP =
      "  ryu, pox     Runs apps of Ryu or components of POX unchanged.\n";

  private CommandCatalog() {}

  private static List<Class<?>> builtIn(CommandGroup group) {
    return switch (group) {
      case START ->
          List.of(RunCommand.class, ClusterCommands.class, LoginCommand.class, DoctorCommand.class);
      case NETWORK ->
          List.of(
              TopologyCommand.class,
              SwitchCommands.class,
              PortCommands.class,
              LinkCommands.class,
              HostCommands.class,
              NameCommands.class,
              FlowCommands.class,
              GroupCommands.class,
              MeterCommands.class,
              QueueCommands.class,
              TraceCommand.class,
              CaptureCommand.class,
              EventsCommand.class,
              AppCommands.class,
              IntentCommands.class,
              RouteCommands.class,
              TrafficCommands.class,
              PolicyCommands.class);
      case OPERATIONS ->
          List.of(
              ReplicaCommands.class,
              PartitionCommands.class,
              LeaderCommands.class,
              SeerCommands.class,
              AlarmCommands.class,
              BackupCommand.class,
              RestoreCommand.class,
              ExportCommand.class,
              ImportCommand.class,
              TokenCommands.class,
              CertificateCommands.class);
      case EXPERIMENTS -> List.of();
    };
  }

  private static List<Class<?>> in(CommandGroup group) {
    List<Class<?>> commands = new ArrayList<>();
    for (CommandProvider provider : ServiceLoader.load(CommandProvider.class)) {
      commands.addAll(provider.commands(group));
    }
    commands.addAll(builtIn(group));
    return commands;
  }

  static List<Class<?>> all() {
    return Stream.of(CommandGroup.values()).flatMap(group -> in(group).stream()).toList();
  }

  /** Returns the command that a name or an alias stands for. */
  static Optional<Class<?>> find(String word) {
    String name = expand(word, Optional.empty()).get(0);
    Predicate<Class<?>> hasName = type -> type.getAnnotation(Command.class).name().equals(name);
    // Reading annotations is slow, so a class with the name of the command is tried first. The
    // commands of other modules come last, because the search for them opens every jar.
    return Stream.concat(
            Stream.of(CompletionCommand.class),
            Stream.of(CommandGroup.values()).flatMap(group -> builtIn(group).stream()))
        .sorted(comparing(type -> !Ascii.toLowerCase(type.getSimpleName()).startsWith(name)))
        .filter(hasName)
        .findFirst()
        .or(() -> all().stream().filter(hasName).findFirst());
  }

  /** Returns the words that the first word of a command line stands for. */
  static List<String> expand(String word, Optional<String> next) {
    boolean hasVerb = next.filter(verb -> !verb.startsWith("-")).isPresent();
    String words =
        word.equals("certificates") && !hasVerb
            ? "certificate list"
            : ALIASES.getOrDefault(word, word);
    return List.of(words.split(" ", -1));
  }

  /** Returns the text of {@code vantage --help}. */
  static String help() {
    StringBuilder text =
        new StringBuilder(
            SUMMARY
                + """

                Usage: vantage COMMAND [OPTIONS]. For details and an example, type 'vantage COMMAND --help'.
                """);
    for (CommandGroup group : CommandGroup.values()) {
      text.append(group == CommandGroup.START ? "" : "\n").append(group.heading).append(":\n");
      for (Class<?> type : in(group)) {
        Command command = type.getAnnotation(Command.class);
        if (!command.hidden()) {
          text.append("  ")
              .append(Strings.padEnd(command.name(), 13, ' '))
              .append(command.description()[0])
              .append('\n');
        }
      }
      text.append(group == CommandGroup.START ? RYU_HELP : "");
    }
    return text
        + """
        Also: %s, --version. In a checkout: build, test, package.
        Exit codes: 1 failed, 2 wrong usage, 3 not found, 4 unreachable, 5 timeout, 6 not allowed.
        """
            .formatted(String.join(", ", RARELY_USED));
  }
}
