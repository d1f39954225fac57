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
 * Groups all pages into chapters, in the order of the index page. A page that the index does not
 * list is added to the chapter of its folder, or else to a last chapter.
 *
 * @param chapters the pages by chapter title
 */
record Book(Page index, Map<String, List<Page>> chapters) {
  private static final String LAST_CHAPTER = "More";

  /**
   * Reads a folder and its subfolders.
   *
   * @param generated the pages that have no source file. They get a chapter of their own.
   */
  static Book read(Path folder, String generatedChapter, List<Page> generated) throws IOException {
    if (!Files.isRegularFile(folder.resolve(Page.INDEX))) {
      throw new IOException(
          folder + " has no " + Page.INDEX + ". Run this in the project's source directory");
    }
    Map<String, Page> found = new TreeMap<>();
    try (Stream<Path> tree = Files.walk(folder)) {
      for (Path file : tree.filter(path -> path.toString().endsWith(".md")).toList()) {
        String path = folder.relativize(file).toString().replace('\\', '/');
        found.put(path, Page.of(path, Files.readString(file)));
      }
    }
    Page index = found.remove(Page.INDEX);
    Map<String, List<Page>> chapters = listedChapters(index, found);
    chapters.computeIfAbsent(generatedChapter, title -> new ArrayList<>()).addAll(generated);
    found.values().forEach(page -> chapterOf(page, chapters).add(page));
    chapters.values().removeIf(List::isEmpty);
    return new Book(index, chapters);
  }

  /**
   * Returns one chapter for each second-level heading of the index, with the pages linked below it.
   * These pages are removed from {@code found}.
   */
  private static Map<String, List<Page>> listedChapters(Page index, Map<String, Page> found) {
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
        .orElseGet(() -> chapters.computeIfAbsent(LAST_CHAPTER, title -> new ArrayList<>()));
  }

  /** Returns all pages in order, the index first. */
  List<Page> pages() {
    List<Page> all = new ArrayList<>(List.of(index));
    chapters.values().forEach(all::addAll);
    return all;
  }
}
