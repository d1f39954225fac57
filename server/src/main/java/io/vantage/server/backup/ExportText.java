package io.vantage.server.backup;

import tools.jackson.databind.JsonNode;

/** Reads the text of an export for those who do not import it. */
public final class ExportText {
  private ExportText() {}

  /**
   * Parses YAML or JSON, without checking its content.
   *
   * @throws io.vantage.server.api.ApiException if the text is neither
   */
  public static JsonNode parse(byte[] text) {
    return Notation.of(text).read(text);
  }
}
