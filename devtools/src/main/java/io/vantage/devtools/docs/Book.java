package io.vantage.devtools.docs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.commonmark.node.Heading;
import org.commonmark.node.Node;

/**
 * All pages in the chapters and the order of the index. Pages that it does not list follow the
 * others of their folder, or form a last chapter if it lists none from there.
 *
 * @param chapters pages by chapter title
 */
record Book(Page index, Map<String, List<Page>> chapters) {
  private static final String REST = "More";

  /**
   * Reads a folder and its subfolders.
   *
   * @param made generated pages without a file, which get their own chapter
   */
  static Book read(Path folder, String chapterOfMade, List<Page> made) throws IOException {
    if (!Files.isRegularFile(folder.resolve(Page.INDEX))) {
      throw new IOException(
          folder + " has no " + Page.INDEX + ": run this in the project's source directory");
    }
    Map<String, Page> found = new TreeMap<>();
    try (Stream<Path> tree = Files.walk(folder)) {
      for (Path file : tree.filter(path -> path.toString().endsWith(".md")).toList()) {
        String path = folder.relativize(file).toString().replace('\\', '/');
        found.put(path, Page.of(path, Files.readString(file)));
      }
    }
    Page index = found.remove(Page.INDEX);
    Map<String, List<Page>> chapters = named(index, found);
    chapters.computeIfAbsent(chapterOfMade, title -> new ArrayList<>()).addAll(made);
    found.values().forEach(page -> chapterOf(page, chapters).add(page));
    chapters.values().removeIf(List::isEmpty);
    return new Book(index, chapters);
  }

  /**
   * Moves the pages that the index links to from {@code found} to chapters, one per second-level
   * heading.
   */
  private static Map<String, List<Page>> named(Page index, Map<String, Page> found) {
    Map<String, List<Page>> chapters = new LinkedHashMap<>();
    List<Page> chapter = new ArrayList<>();
    for (Node node = index.tree().getFirstChild(); node != null; node = node.getNext()) {
      if (node instanceof Heading heading && heading.getLevel() == 2) {
        chapter = new ArrayList<>();
        chapters.put(Page.text(heading), chapter);
      }
      for (String link : Page.links(node)) {
        Page page = found.remove(link);
        if (page != null) {
          chapter.add(page);
        }
      }
    }
    return chapters;
  }

  private static List<Page> chapterOf(Page page, Map<String, List<Page>> chapters) {
    return chapters.values().stream()
        .filter(pages -> !page.folder().isEmpty())
        .filter(pages -> pages.stream().anyMatch(other -> other.folder().equals(page.folder())))
        .findFirst()
        .orElseGet(() -> chapters.computeIfAbsent(REST, title -> new ArrayList<>()));
  }

  /** Returns all pages in order, the index first. */
  List<Page> pages() {
    List<Page> all = new ArrayList<>(List.of(index));
    chapters.values().forEach(all::addAll);
    return all;
  }
}
