package io.vantage.server.api.schema;

import org.apache.commons.lang3.StringUtils;

/**
 * An invalid part of a request.
 *
 * @param field name of the field or parameter, for example {@code [2].priority}
 */
@Description("An invalid part of the request.")
public record FieldError(
    @Description("Name of the field or parameter, for example [2].priority.") String field,
    @Description("What is wrong with it.") String rule) {
  private static final int MAX_LENGTH = 1000;

  /** Truncates the field and the rule, because both may quote long parts of the request. */
  public FieldError {
    field = truncate(field);
    rule = truncate(rule);
  }

  private static String truncate(String text) {
    return StringUtils.abbreviateMiddle(text, " ... ", MAX_LENGTH);
  }
}
