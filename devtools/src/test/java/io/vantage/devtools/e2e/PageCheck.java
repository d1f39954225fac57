package io.vantage.devtools.e2e;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/**
 * What is wrong with the accessibility of a page: all that the checker axe finds, of any severity,
 * controls without a name, and a page that is wider than the window.
 */
final class PageCheck {
  private static final String RUN =
      """
      axe.run(document, {resultTypes: ["violations"]}).then(({violations}) => violations.flatMap(({id, impact, help, nodes}) =>
          nodes.map(node => `${impact} ${id}: ${help}: ${node.html}; ${node.failureSummary}`)))
      """;

  private static final String FITS = "document.documentElement.scrollWidth <= innerWidth";

  /** Roles of what can be used; each needs a name. */
  private static final Set<String> CONTROLS =
      Set.of(
          "button",
          "link",
          "textbox",
          "searchbox",
          "combobox",
          "checkbox",
          "option",
          "tab",
          "application",
          "ComboBoxSelect");

  private PageCheck() {}

  static List<String> complaints(Browser browser) throws IOException {
    if (!browser.evaluate("'axe' in window").asBoolean()) {
      try (InputStream script = PageCheck.class.getResourceAsStream("/axe.min.js")) {
        browser.evaluate(new String(script.readAllBytes(), StandardCharsets.UTF_8) + "; 1");
      }
    }
    List<String> found = new ArrayList<>();
    browser.evaluate(RUN).forEach(each -> found.add(each.asString()));
    if (!browser.evaluate(FITS).asBoolean()) {
      found.add("is wider than the window");
    }
    for (JsonNode node : browser.accessibleNodes()) {
      if (CONTROLS.contains(node.at("/role/value").asString())
          && node.at("/name/value").asString().isBlank()) {
        found.add("has no name: " + node);
      }
    }
    return found;
  }
}
