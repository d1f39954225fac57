package io.vantage.devtools.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.server.cli.Main;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** The pages name only commands and options that exist, also where no test runs them. */
class PageCommandsTest {
  private static final Path PROJECT = Path.of("..");

  private final CommandCheck check = new CommandCheck(Main.commandLine());

  @Test
  void shouldAcceptAllCommandsOfTheDocumentation() throws IOException {
    List<Path> pages = new ArrayList<>(List.of(PROJECT.resolve("README.md")));
    try (Stream<Path> files = Files.walk(PROJECT.resolve("docs"))) {
      files.filter(file -> file.toString().endsWith(".md")).forEach(pages::add);
    }
    List<String> problems = new ArrayList<>();
    for (Path page : pages) {
      check.problems(Files.readString(page)).forEach(each -> problems.add(page + ": " + each));
    }

    assertThat(pages).hasSizeGreaterThan(35);
    assertThat(problems).isEmpty();
  }

  @Test
  void shouldReportCommandsThatVantageRejects() {
    String page =
        """
        ```sh
        cd x && ../vantage flow add 1 --prioritaet 200 --actions drop   # a comment
        sudo ./vantage switch list | grep 'vantage nothing'
        ```
        ```sh
        vantage cluster \\
            begin
        ```
        `vantage app start NAME` and `vantage flow list --stat FAILED`, `vantage leader move`
        """;

    assertThat(check.problems(page))
        .satisfiesExactly(
            flow -> assertThat(flow).contains("--prioritaet"),
            cluster -> assertThat(cluster).contains("begin"),
            option -> assertThat(option).contains("there is no option --stat"),
            leader -> assertThat(leader).contains("there is no command move"));
  }

  /** A list of commands shows only this first sentence. */
  @Test
  void shouldBeginTheDescriptionOfEachCommandWithASentence() {
    assertThat(withSubcommands(Main.commandLine()))
        .filteredOn(command -> !command.getCommandSpec().usageMessage().hidden())
        .hasSizeGreaterThan(50)
        .allSatisfy(command ->
            assertThat(command.getCommandSpec().usageMessage().description())
                .as(command.getCommandSpec().qualifiedName())
                .isNotEmpty()
                .satisfies(lines -> assertThat(lines[0]).endsWith(".")));
  }

  private static Stream<CommandLine> withSubcommands(CommandLine command) {
    return Stream.concat(
        Stream.of(command),
        command.getSubcommands().values().stream().flatMap(PageCommandsTest::withSubcommands));
  }
}
