package io.vantage.server.api.schema;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * Limits the value of a number, or the length of a string or list. A request that exceeds the
 * limits is rejected.
 */
@Retention(RetentionPolicy.RUNTIME)
public @interface Bounds {
  long min() default 0;

  long max();
}
