package io.vantage.testbed.topology;

import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.vantage.testbed.topology.GraphFile.Element;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.text.StringEscapeUtils;

/**
 * Parses the Graph Modelling Language (GML). JGraphT's importer cannot be used, because it refuses
 * the named edges of the Topology Zoo, and does not say in which line an element is.
 */
final class GmlParser {
  /** A comment, a string, a bracket or a word. */
  private static final Pattern TOKEN = Pattern.compile("#.*|\"[^\"]*\"?|[\\[\\]]|[^\\s\\[\\]\"]+");

  private static final int MAX_DEPTH = 20;

  private final String text;
  private final Matcher tokens;

  /** The lists in brackets by their path, such as {@code /graph/node}. */
  private final ListMultimap<String, Element> lists = ArrayListMultimap.create();

  private int line = 1;
  private int position;

  private GmlParser(String text) {
    this.text = text;
    this.tokens = TOKEN.matcher(text);
  }

  /**
   * Returns the graph of a text.
   *
   * @throws IllegalArgumentException with the line of a syntax error
   */
  static GraphFile parse(String text) {
    GmlParser parser = new GmlParser(text);
    parser.list("", 0);
    return new GraphFile(
        parser.lists.get("/graph/node"),
        parser.lists.get("/graph/edge"),
        parser.lists.get("/graph").stream()
            .anyMatch(graph -> "1".equals(graph.attributes().get("directed"))));
  }

  private void list(String path, int depth) {
    check(depth < MAX_DEPTH, "the brackets are nested too deeply. Perhaps a ] is missing");
    Element element = new Element(line);
    lists.put(path, element);
    for (String key = next(); !key.equals(depth == 0 ? "" : "]"); key = next()) {
      check(!key.isEmpty(), "the [ in line " + element.line() + " is never closed");
      check(
          key.matches("[A-Za-z_][\\w.-]*"),
          "expected a key, but found " + Ascii.truncate(key.replace('\n', ' '), 40, "..."));
      String value = next();
      check(!value.isEmpty() && !value.equals("]"), key + " has no value");
      if (value.equals("[")) {
        check(
            depth < 2 || !(key.equals("node") || key.equals("edge")),
            "the [ in line " + element.line() + " is never closed");
        list(path + "/" + key, depth + 1);
      } else {
        element
            .attributes()
            .put(key, StringEscapeUtils.unescapeHtml4(CharMatcher.is('"').trimFrom(value)));
      }
    }
  }

  /** Returns the next token, or an empty string at the end. */
  private String next() {
    while (tokens.find()) {
      line += CharMatcher.is('\n').countIn(text.subSequence(position, tokens.start()));
      position = tokens.start();
      if (!tokens.group().startsWith("#")) {
        return tokens.group();
      }
    }
    return "";
  }

  private void check(boolean condition, String problem) {
    if (!condition) {
      throw GraphFile.error(line, problem);
    }
  }
}
