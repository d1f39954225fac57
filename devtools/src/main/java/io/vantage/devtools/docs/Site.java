package io.vantage.devtools.docs;

import com.google.common.escape.Escaper;
import com.google.common.html.HtmlEscapers;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.commonmark.ext.gfm.tables.TablesExtension;
import org.commonmark.ext.heading.anchor.HeadingAnchorExtension;
import org.commonmark.node.FencedCodeBlock;
import org.commonmark.node.Node;
import org.commonmark.renderer.html.HtmlRenderer;

/** Renders a {@link Book} as plain HTML files that need no external resources. Not thread-safe. */
final class Site {
  private static final String STYLE = "style.css";
  private static final Escaper HTML = HtmlEscapers.htmlEscaper();
  private static final Pattern ANCHOR = Pattern.compile("href=\"([^\"]*)#([^\"]+)\"");

  private final Path projectRoot;
  private final Path docs;
  private final Book book;
  private final Map<String, Page> pages;

  /** Files that pages link to, by their path on the website. */
  private final Map<String, Path> files = new TreeMap<>();

  private final Map<String, String> texts = new LinkedHashMap<>();
  private final List<String> problems = new ArrayList<>();

  /**
   * Renders all pages in memory.
   *
   * @param projectRoot the directory of the project. Links may point to any file in it.
   * @param docs the folder that contains the pages
   */
  Site(Path projectRoot, Path docs, Book book) {
    this.projectRoot = projectRoot;
    this.docs = docs;
    this.book = book;
    pages = book.pages().stream().collect(Collectors.toMap(Page::path, page -> page));
    for (Page page : book.pages()) {
      texts.put(page.target(), render(page));
    }
    texts.forEach(this::checkAnchors);
  }

  /** Returns the broken links, each with its page. */
  List<String> problems() {
    return problems;
  }

  void write(Path out) throws IOException {
    for (Map.Entry<String, String> text : texts.entrySet()) {
      Path file = out.resolve(text.getKey());
      Files.createDirectories(file.getParent());
      Files.writeString(file, text.getValue());
    }
    for (Map.Entry<String, Path> file : files.entrySet()) {
      Path target = out.resolve(file.getKey());
      Files.createDirectories(target.getParent());
      Files.copy(file.getValue(), target, StandardCopyOption.REPLACE_EXISTING);
    }
    try (InputStream style = Site.class.getResourceAsStream(STYLE)) {
      Files.copy(style, out.resolve(STYLE), StandardCopyOption.REPLACE_EXISTING);
    }
  }

  private String render(Page page) {
    return """
    <!doctype html>
    <html lang="en">
    <meta charset="utf-8">
    <meta name="viewport" content="width=device-width">
    <title>%s · Vantage</title>
    <link rel="stylesheet" href="%s">
    <nav aria-label="Pages">
    <a class="home" href="%sindex.html">Vantage</a>
    %s</nav>
    <main>
    %s</main>
    </html>
    """
        .formatted(
            HTML.escape(page.title()),
            page.pathToRoot() + STYLE,
            page.pathToRoot(),
            chapters(page),
            renderer(page).render(page.tree()));
  }

  /** Renders the chapters as expandable lists. The chapter of the current page is expanded. */
  private String chapters(Page current) {
    StringBuilder all = new StringBuilder();
    book.chapters()
        .forEach(
            (title, list) -> {
              boolean open = list.contains(current) || current.equals(book.index());
              all.append(open ? "<details open>" : "<details>");
              all.append("<summary>").append(HTML.escape(title)).append("</summary>\n");
              for (Page page : list) {
                all.append("<a href=\"")
                    .append(current.pathToRoot())
                    .append(page.target())
                    .append('"');
                all.append(page.equals(current) ? " aria-current=\"page\">" : ">");
                all.append(HTML.escape(page.title())).append("</a>\n");
              }
              all.append("</details>\n");
            });
    return all.toString();
  }

  private HtmlRenderer renderer(Page page) {
    return HtmlRenderer.builder()
        .extensions(List.of(TablesExtension.create(), HeadingAnchorExtension.create()))
        .attributeProviderFactory(
            context -> (node, tag, attributes) -> adjust(page, node, tag, attributes))
        .build();
  }

  private void adjust(Page page, Node node, String tag, Map<String, String> attributes) {
    attributes.computeIfPresent("href", (name, link) -> siteLink(page, link));
    attributes.computeIfPresent("src", (name, link) -> siteLink(page, link));
    if (tag.equals("pre") && node instanceof FencedCodeBlock block) {
      // The style sheet shows a label for the second word of the info string.
      String[] words = block.getInfo().strip().split(" +");
      if (words.length > 1) {
        attributes.put("class", words[1]);
      }
    }
  }

  /** Converts a link in a Markdown page to the corresponding link on the website. */
  private String siteLink(Page page, String link) {
    if (link.startsWith("#") || link.matches("[a-z]+:.*")) {
      return link;
    }
    String[] parts = link.split("#", 2);
    Path target = docs.resolve(page.path()).resolveSibling(parts[0]).normalize();
    if (Files.isDirectory(target)) {
      target = target.resolve(Page.INDEX);
    }
    Page other = pages.get(docs.relativize(target).toString());
    if (other != null) {
      return page.pathToRoot() + other.target() + (parts.length > 1 ? "#" + parts[1] : "");
    }
    if (!target.startsWith(projectRoot) || !Files.isRegularFile(target)) {
      problems.add("docs/" + page.path() + ": there is no " + link);
      return link;
    }
    Optional<String> javadoc = Javadoc.pageOf(projectRoot.relativize(target));
    if (javadoc.isPresent()) {
      return page.pathToRoot() + javadoc.get();
    }
    String sitePath =
        target.startsWith(docs)
            ? docs.relativize(target).toString()
            : "source/" + projectRoot.relativize(target);
    files.put(sitePath, target);
    return page.pathToRoot() + sitePath;
  }

  private void checkAnchors(String target, String text) {
    Matcher links = ANCHOR.matcher(text);
    while (links.find()) {
      if (links.group(1).matches("[a-z]+:.*")) {
        continue;
      }
      String file =
          links.group(1).isEmpty()
              ? target
              : URI.create("/" + target).resolve(links.group(1)).getPath().substring(1);
      Optional<String> other = Optional.ofNullable(texts.get(file));
      if (other.isPresent() && !other.get().contains("id=\"" + links.group(2) + "\"")) {
        problems.add("%s: %s has no heading #%s".formatted(target, file, links.group(2)));
      }
    }
  }
}
