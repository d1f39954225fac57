package io.vantage.server.config;

import com.typesafe.config.ConfigOrigin;

/**
 * A problem in a configuration.
 *
 * @param source the file or other origin of the configuration
 * @param line the line number, starting at 1, or 0 if it is unknown
 * @param key the full name of the key, for example {@code vantage.http.port}. It is empty if the
 *     problem concerns the whole file.
 * @param rule what is wrong and what is allowed
 */
public record ConfigProblem(String source, int line, String key, String rule) {
  static ConfigProblem at(ConfigOrigin origin, String key, String rule) {
    String source =
        origin.filename() != null
            ? origin.filename()
            : origin.description().replaceAll(": \\d+$", "");
    return new ConfigProblem(source, Math.max(0, origin.lineNumber()), key, rule);
  }

  @Override
  public String toString() {
    return source + (line > 0 ? ":" + line : "") + ": " + (key.isEmpty() ? "" : key + ": ") + rule;
  }
}
