package io.vantage.devtools.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.vantage.server.cli.Main;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Tag("slow")
class DocsCommandTest {
  @TempDir Path home;

  private void write(String path, String text) throws IOException {
    Path file = home.resolve(path);
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
  }

  private static List<String> complaints(String markdown) {
    return new CommandCheck(Main.commandLine()).problems(Page.of("a.md", markdown));
  }

  @Test
  void shouldFindNothingWrongWithTheDocumentation() throws IOException {
    StringWriter complaints = new StringWriter();
    CommandLine vantage = new CommandLine(new DocsCommand()).setErr(new PrintWriter(complaints));

    int code = vantage.execute("--out", home.toString());

    assertThat(complaints.toString()).isEmpty();
    assertThat(code).isZero();
    assertThat(home.resolve("tutorial.html")).exists();
    assertThat(home.resolve("reference/commands.html")).content().contains("vantage seer explain");
    assertThat(home.resolve("reference/configuration.html")).content().contains("echo-interval");
    assertThat(home.resolve("reference/rest.html"))
        .content()
        .contains("Vantage REST API", "fetch(&quot;data:application/json;base64,");
    assertThat(home.resolve("reference/metrics.html")).content().contains("vantage_applied_index");
    assertThat(home.resolve("reference/javadoc/io/vantage/northbound/AppContext.html"))
        .content()
        .contains("onPacketIn", "cluster/ReplicaId.html");
    for (String type : List.of("kit/Fabric", "seer/placement/StrategyApp")) {
      String page = "reference/javadoc/io/vantage/" + type + ".html";
      assertThat(home.resolve(page)).exists();
      assertThat(home.resolve("apps.html")).content().contains("href=\"" + page);
    }
  }

  @Test
  void shouldTellCommandsThatVantageDoesNotTake() {
    assertThat(
            complaints(
                """
                # Page
                ```sh
                cd x && ../vantage flow add 1 --prioritaet 200 --actions drop   # a comment
                sudo ./vantage switch list | grep 'vantage nothing'
                ```
                ```
                vantage cluster begin         starts it
                no command
                ```
                `vantage app start NAME` and `vantage flow list --stat FAILED`, `vantage leader move`
                """))
        .satisfiesExactly(
            flow -> assertThat(flow).startsWith("docs/a.md:2: ").contains("--prioritaet"),
            cluster -> assertThat(cluster).startsWith("docs/a.md:6: ").contains("begin"),
            option -> assertThat(option).contains("there is no option --stat"),
            leader -> assertThat(leader).contains("there is no command move"));
  }

  /** That is all that a list of commands shows of it. */
  @Test
  void shouldBeginTheDescriptionOfEachCommandWithASentence() {
    assertThat(withSubcommands(Main.commandLine()))
        .filteredOn(command -> !command.getCommandSpec().usageMessage().hidden())
        .hasSizeGreaterThan(50)
        .allSatisfy(
            command ->
                assertThat(command.getCommandSpec().usageMessage().description())
                    .as(command.getCommandSpec().qualifiedName())
                    .isNotEmpty()
                    .satisfies(lines -> assertThat(lines[0]).endsWith(".")));
  }

  private static Stream<CommandLine> withSubcommands(CommandLine command) {
    return Stream.concat(
        Stream.of(command),
        command.getSubcommands().values().stream().flatMap(DocsCommandTest::withSubcommands));
  }

  @Test
  void shouldTellLinksThatLeadNowhereAndCopyFilesThatAreNoPages() throws IOException {
    write("docs/README.md", "# Top\n## First\n[b](b.md) [gone](c.md) [code](../x/code.txt)\n");
    write("docs/b.md", "# B\n[there](apps/one.md#here) [not there](apps/one.md#nowhere)\n");
    write("docs/apps/one.md", "# One\n## Here\n[up](../b.md)\n");
    write("x/code.txt", "code");
    Path docs = home.resolve("docs");
    Book book = Book.read(docs, "Reference", List.of(Page.of("reference/made.md", "# Made\n")));

    Site site = new Site(home, docs, book);
    site.write(home.resolve("out"));

    assertThat(book.chapters().keySet()).containsExactly("First", "Reference", "More");
    assertThat(site.problems())
        .containsExactly(
            "docs/README.md: there is no c.md", "b.html: apps/one.html has no heading #nowhere");
    assertThat(home.resolve("out/source/x/code.txt")).hasContent("code");
    assertThat(home.resolve("out/apps/one.html")).content().contains("href=\"../b.html\"");
  }
}
