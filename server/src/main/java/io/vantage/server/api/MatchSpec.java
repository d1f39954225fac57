package io.vantage.server.api;

import io.vantage.model.InvalidFieldException;
import io.vantage.model.rule.Match;
import io.vantage.model.text.MatchText;
import io.vantage.model.text.TargetSwitch;
import java.util.Map;

/**
 * A match as a client has written it. It is parsed only when its switch is known, because it may
 * name a port.
 *
 * @param text the match as one string, or an empty string if {@code fields} holds it
 * @param fields the values by field name
 */
public record MatchSpec(String text, Map<String, String> fields) {

  public static MatchSpec of(String text) {
    return new MatchSpec(text, Map.of());
  }

  public static MatchSpec of(Match match) {
    return new MatchSpec("", MatchText.values(match));
  }

  /**
   * Parses the match.
   *
   * @throws InvalidFieldException if it is invalid
   */
  public Match toMatch(TargetSwitch target) {
    try {
      return parse(target);
    } catch (IllegalArgumentException e) {
      throw new InvalidFieldException("match", e.getMessage());
    }
  }

  Match parse(TargetSwitch target) {
    return fields.isEmpty() ? MatchText.parse(text, target) : MatchText.of(fields, target);
  }
}
