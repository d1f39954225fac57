package io.vantage.server.api.schema;

import java.lang.reflect.Type;

/**
 * Translates the names in a request, such as that of a switch, into the texts that their types can
 * parse.
 */
@FunctionalInterface
public interface Aliases {
  Aliases NONE = (type, text) -> text;

  /**
   * Returns what a text stands for, which is usually the text itself.
   *
   * @throws IllegalArgumentException if the text is an unknown name
   */
  String resolve(Type type, String text);
}
