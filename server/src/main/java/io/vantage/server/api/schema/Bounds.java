package io.vantage.server.api.schema;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * Bounds of a number, or of the length of a string or list. Requests that break them are refused.
 */
@Retention(RetentionPolicy.RUNTIME)
public @interface Bounds {
  long min() default 0;

  long max();
}
