package io.vantage.testbed;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Streams;
import com.google.common.graph.Traverser;
import io.vantage.server.cli.Main;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;

/** Checks the help of all commands, including those that the testbed adds. */
class HelpTest {
  private static final int MAX_SUMMARY_LENGTH = 70;

  static Stream<CommandLine> commands() {
    return Streams.stream(
            Traverser.<CommandLine>forTree(command -> command.getSubcommands().values())
                .depthFirstPreOrder(Main.commandLine()))
        .skip(1)
        .filter(command ->
            !command.getCommandSpec().usageMessage().hidden()
                && !command.getCommandSpec().helpCommand());
  }

  @Test
  void shouldFitOnOneScreen() {
    String help = Main.commandLine().getUsageMessage();

    assertThat(help).contains("  demo ", "  flow ", "  experiment ");
    assertThat(help.lines()).hasSizeLessThanOrEqualTo(50).allMatch(line -> line.length() <= 100);
  }

  @Test
  void shouldShowTheHelpOfACommandUnderItsAliasToo() {
    StringWriter out = new StringWriter();

    int exitCode = Main.commandLine().setOut(new PrintWriter(out)).execute("help", "flows");

    assertThat(exitCode).isZero();
    assertThat(out.toString()).startsWith("Usage: vantage flow list");
  }

  @Test
  void shouldNotShowNamesOfJavaFieldsAsValues() {
    assertThat(commands().flatMap(command -> command.getCommandSpec().args().stream()))
        .filteredOn(argument -> argument.arity().max() > 0 && !argument.hidden())
        .extracting(ArgSpec::paramLabel)
        .noneMatch(label -> label.startsWith("<"));
  }

  @Test
  void shouldGiveEveryCommandAShortSummary() {
    assertThat(commands().map(command -> command.getCommandSpec().usageMessage().description()[0]))
        .allSatisfy(summary ->
            assertThat(summary).endsWith(".").hasSizeLessThanOrEqualTo(MAX_SUMMARY_LENGTH));
  }

  @Test
  void shouldGiveEveryCommandAnExampleThatParses() {
    assertThat(commands().filter(command -> command.getSubcommands().isEmpty()))
        .allSatisfy(command -> {
          String name = command.getCommandSpec().qualifiedName();
          String footer = String.join("\n", command.getCommandSpec().usageMessage().footer());
          Matcher example = Pattern.compile("(" + name + "\\b[^<>&|)#\\n]*)").matcher(footer);
          assertThat(example.find()).as(name).isTrue();
          assertThat(command.getUsageMessage())
              .as("on one line")
              .contains(example.group(1).formatted().strip());
          String[] words = example.group(1).replace("'", "").strip().split(" +");
          Main.commandLine(new String[] {words[1]})
              .parseArgs(Arrays.copyOfRange(words, 1, words.length));
        });
  }
}
