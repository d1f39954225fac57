package io.vantage.devtools.docs;

import io.vantage.server.cli.Main;
import io.vantage.server.cli.base.LocalCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Builds the documentation website and checks its links and commands. */
@Command(
    name = "docs",
    description = {
      "Builds and checks the documentation site.",
      "The site needs no server or network, and includes reference pages that are"
          + " generated from the code. The exit code is 1 if a page has a broken link or an"
          + " invalid command."
    },
    footer = {"", "Example:", "  scripts/devtools docs --out /tmp/site"})
public final class DocsCommand extends LocalCommand {
  private static final Path HOME = Path.of(System.getProperty("vantage.home", "")).toAbsolutePath();

  @Option(
      names = "--out",
      paramLabel = "DIR",
      description = "Folder for the site (default: target/docs of the project).")
  private Optional<Path> out = Optional.empty();

  @Option(
      names = "--man",
      paramLabel = "DIR",
      description = "Also writes man pages to this folder.")
  private Optional<Path> man = Optional.empty();

  @Override
  public Integer call() throws IOException {
    CommandLine vantage = Main.commandLine();
    List<String> problems = new ArrayList<>();
    if (man.isPresent()) {
      ManPage.writeAll(vantage, man.get());
    }
    Path docs = HOME.resolve("docs");
    Path folder = out.orElse(HOME.resolve("target/docs")).toAbsolutePath();
    Book book = Book.read(docs, Reference.CHAPTER, Reference.pages(vantage));
    Site site = new Site(HOME, docs, book);
    site.write(folder);
    problems.addAll(Javadoc.write(HOME, folder));
    out().println(folder.resolve("index.html").toUri());
    problems.addAll(site.problems());
    CommandCheck check = new CommandCheck(vantage);
    book.pages().forEach(page -> problems.addAll(check.problems(page)));
    String readme = "../" + Page.INDEX;
    problems.addAll(check.problems(Page.of(readme, Files.readString(docs.resolve(readme)))));
    problems.forEach(err()::println);
    return problems.isEmpty() ? 0 : 1;
  }
}
