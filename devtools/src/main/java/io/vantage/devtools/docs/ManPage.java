package io.vantage.devtools.docs;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Renders the help of a command as a man page. Picocli's own generator is not used, because it
 * writes AsciiDoc, which would need Ruby to convert.
 */
record ManPage(CommandSpec command) {
  /** Writes the pages of a command and of all its subcommands. */
  static void writeAll(CommandLine command, Path folder) throws IOException {
    ManPage page = new ManPage(command.getCommandSpec());
    Files.writeString(Files.createDirectories(folder).resolve(page.name() + ".1"), page.text());
    for (ManPage each : page.subcommands()) {
      writeAll(each.command.commandLine(), folder);
    }
  }

  private String name() {
    return command.qualifiedName("-");
  }

  private String summary() {
    return escaped(command.usageMessage().description()[0]);
  }

  private List<ManPage> subcommands() {
    return command.subcommands().values().stream()
        .distinct()
        .map(CommandLine::getCommandSpec)
        .filter(each -> !each.usageMessage().hidden())
        .map(ManPage::new)
        .toList();
  }

  private String text() {
    Help help = new Help(command, Help.defaultColorScheme(Help.Ansi.OFF));
    String synopsis = help.synopsis(0).replaceAll("(?<=[=:.,/-])\\R +", "").replaceAll("\\s+", " ");
    Stream<String> parent = Stream.ofNullable(command.parent()).map(up -> new ManPage(up).link());
    return ".TH %s 1 %s Vantage\n.nh\n.ad l\n".formatted(name(), LocalDate.now(ZoneOffset.UTC))
        + section("NAME", Stream.of(name() + " \\- " + summary()))
        + section("SYNOPSIS", Stream.of(escaped(synopsis)))
        + section("DESCRIPTION", paragraphs(command.usageMessage().description()))
        + section("ARGUMENTS", items(command.positionalParameters()))
        + section("OPTIONS", items(command.options()))
        + section("COMMANDS", subcommands().stream().map(sub -> item(sub.link(), sub.summary())))
        + section("NOTES", paragraphs(command.usageMessage().footer()))
        + section(
            "SEE ALSO",
            Stream.concat(parent, Stream.of(".PP\n\\fBvantage docs\\fR locates the guides.")));
  }

  private String link() {
    return "\\fB" + escaped(name()) + "\\fR(1)";
  }

  private static String section(String title, Stream<String> parts) {
    String body = parts.collect(joining("\n"));
    return body.isEmpty() ? "" : ".SH " + title + "\n" + body + "\n";
  }

  private static Stream<String> paragraphs(String[] lines) {
    return Stream.of(lines).filter(line -> !line.isBlank()).map(line -> ".PP\n" + escaped(line));
  }

  private static Stream<String> items(List<? extends ArgSpec> arguments) {
    return arguments.stream()
        .filter(each -> !each.hidden())
        .map(each -> item(label(each), escaped(String.join(" ", each.description()))));
  }

  private static String item(String label, String text) {
    return ".TP\n" + label + "\n" + text;
  }

  private static String label(ArgSpec argument) {
    String value = "\\fI" + escaped(argument.paramLabel()) + "\\fR";
    if (!(argument instanceof OptionSpec option)) {
      return value;
    }
    String names = "\\fB" + escaped(String.join(", ", option.names())) + "\\fR";
    return option.arity().max() == 0 ? names : names + "=" + value;
  }

  /** Converts a help text, which is a format string in picocli, into one line of roff. */
  private static String escaped(String text) {
    String line = text.replace("%n", " ").replace("%%", "%").strip();
    return "\\&" + line.replace("\\", "\\e").replace("-", "\\-").replace("'", "\\(aq");
  }
}
