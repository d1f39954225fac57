package io.vantage.devtools.docs;

import io.vantage.server.cli.Main;
import io.vantage.server.cli.base.LocalCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Writes everything that the documentation takes from the code. */
@Command(
    name = "reference",
    description = {
      "Generates the reference pages, the Javadoc and the man pages.",
      "'vantage docs' calls this, and then builds the site."
    },
    footer = {"", "Example:", "  scripts/devtools reference target/reference"})
public final class ReferenceCommand extends LocalCommand {
  private static final Path HOME = Path.of(System.getProperty("vantage.home", "")).toAbsolutePath();

  /** The pages that are kept in the repository, so that they can be read without the site. */
  private static final Set<String> COMMITTED = Set.of("commands", "rest");

  @Parameters(paramLabel = "DIR", description = "Folder for the generated files.")
  private Path folder;

  @Override
  public Integer call() throws IOException {
    CommandLine vantage = Main.commandLine();
    ManPage.writeAll(vantage, folder.resolve("man1"));
    for (Map.Entry<String, String> page : Reference.pages(vantage).entrySet()) {
      if (COMMITTED.contains(page.getKey())) {
        update(HOME.resolve("docs/reference/" + page.getKey() + ".md"), page.getValue());
      } else {
        Files.writeString(folder.resolve(page.getKey() + ".md"), page.getValue());
      }
    }
    List<String> problems = Javadoc.write(HOME, folder.resolve("html/reference/javadoc"));
    problems.forEach(err()::println);
    return problems.isEmpty() ? 0 : 1;
  }

  /** Replaces what follows the first comment of a page. */
  private static void update(Path page, String generated) throws IOException {
    String old = Files.readString(page);
    String text = old.substring(0, old.indexOf("-->")) + "-->\n" + generated;
    if (!text.equals(old)) {
      Files.writeString(page, text);
    }
  }
}
