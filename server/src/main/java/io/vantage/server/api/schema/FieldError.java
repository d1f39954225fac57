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

  /** Shortens both, since they may quote the request. */
  public FieldError {
    field = shortened(field);
    rule = shortened(rule);
  }

  private static String shortened(String text) {
    return StringUtils.abbreviateMiddle(text, " ... ", MAX_LENGTH);
  }
}
