package io.vantage.devtools.e2e;

import java.time.Duration;
import java.util.List;

/** What the page draws on its map, which is a canvas: texts and colours. */
record PageMap(Browser browser, Duration timeout) {
  /** Keeps the texts of the last frame in {@code drawn}, each with its box. */
  private static final String RECORD =
      """
      window.drawn = [];
      (context => {
        const {clearRect, fillText} = context;
        context.clearRect = (...box) => { drawn = []; clearRect.apply(context, box); };
        context.fillText = (text, x, y) => {
          drawn.push({text, x, y, width: context.measureText(text).width});
          fillText.call(context, text, x, y);
        };
        document.getElementById("fit").click();
      })(document.getElementById("map").getContext("2d"))
      """;

  private static final String HAS_TEXTS =
      "drawn.filter(({text}) => /^%s$/.test(text)).length >= %d";

  private static final String OVERLAPS =
      """
      drawn.flatMap((a, i) => drawn.slice(0, i)
          .filter(b => Math.abs(a.x - b.x) < (a.width + b.width) / 2 && Math.abs(a.y - b.y) < 11)
          .map(b => `${a.text} over ${b.text}`))
      """;

  private static final String HAS_COLOUR =
      """
      ((map, colour) => {
        const [r, g, b] = [1, 3, 5].map(at => parseInt(colour.slice(at, at + 2), 16));
        const pixels = new Uint32Array(map.getContext("2d").getImageData(0, 0, map.width, map.height).data.buffer);
        return pixels.filter(pixel => pixel === (255 << 24 | b << 16 | g << 8 | r) >>> 0).length > 50;
      })(document.getElementById("map"), getComputedStyle(document.documentElement).getPropertyValue("--%s").trim())
      """;

  /** Starts to watch the page that is open. */
  PageMap {
    browser.evaluate(RECORD);
  }

  /** Waits for this many texts that match a regular expression. */
  void awaitTexts(int number, String pattern) {
    browser.await(
        number + " texts like " + pattern + " on the map",
        timeout,
        HAS_TEXTS.formatted(pattern, number));
  }

  boolean hasTexts(int number, String pattern) {
    return browser.evaluate(HAS_TEXTS.formatted(pattern, number)).asBoolean();
  }

  List<String> overlappingTexts() {
    return browser.evaluate(OVERLAPS).valueStream().map(each -> each.asString()).toList();
  }

  /** Returns whether the map has a colour of the style sheet, such as {@code path}. */
  boolean has(String colour) {
    return browser.evaluate(HAS_COLOUR.formatted(colour)).asBoolean();
  }

  void awaitColour(String colour) {
    browser.await("the colour " + colour + " on the map", timeout, HAS_COLOUR.formatted(colour));
  }
}
