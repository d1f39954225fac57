package io.vantage.devtools.docs;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.commonmark.ext.gfm.tables.TablesExtension;
import org.commonmark.node.Code;
import org.commonmark.node.FencedCodeBlock;
import org.commonmark.node.Heading;
import org.commonmark.node.Link;
import org.commonmark.node.Node;
import org.commonmark.parser.IncludeSourceSpans;
import org.commonmark.parser.Parser;
import org.commonmark.renderer.text.TextContentRenderer;

/**
 * A page of the documentation, parsed from Markdown.
 *
 * @param path the path of its file within the documentation folder, such as {@code apps/acl.md}
 */
record Page(String path, Node tree) {
  static final String INDEX = "README.md";
  private static final Parser PARSER =
      Parser.builder()
          .extensions(List.of(TablesExtension.create()))
          .includeSourceSpans(IncludeSourceSpans.BLOCKS)
          .build();
  private static final TextContentRenderer TEXT = TextContentRenderer.builder().build();

  static Page of(String path, String markdown) {
    return new Page(path, PARSER.parse(markdown));
  }

  /** Returns the first heading. */
  String title() {
    return all(Heading.class, tree).findFirst().map(Page::text).orElse(path);
  }

  /** Returns the path of the page on the website. */
  String target() {
    return path.replaceAll("README\\.md$", "index.html").replaceAll("\\.md$", ".html");
  }

  /** Returns the relative path from this page to the root of the website, such as {@code ../}. */
  String pathToRoot() {
    return "../".repeat((int) path.chars().filter(c -> c == '/').count());
  }

  String folder() {
    return path.substring(0, path.lastIndexOf('/') + 1);
  }

  static String text(Node node) {
    return TEXT.render(node).strip();
  }

  /** Returns all fenced blocks in order. */
  List<FencedCodeBlock> blocks() {
    return all(FencedCodeBlock.class, tree).toList();
  }

  /** Returns all inline code in order. */
  List<String> inlineCode() {
    return all(Code.class, tree).map(Code::getLiteral).toList();
  }

  /** Returns the targets of all links below a node, as written. */
  static List<String> links(Node below) {
    return all(Link.class, below).map(Link::getDestination).toList();
  }

  /** Returns all nodes of the given type in a subtree, in document order. */
  private static <T extends Node> Stream<T> all(Class<T> type, Node node) {
    Stream<T> below =
        Stream.iterate(node.getFirstChild(), Objects::nonNull, Node::getNext)
            .flatMap(child -> all(type, child));
    return type.isInstance(node) ? Stream.concat(Stream.of(type.cast(node)), below) : below;
  }
}
