package io.vantage.server.api.schema;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/** Sets the default value, in JSON, of a field or parameter that a request omits. */
@Retention(RetentionPolicy.RUNTIME)
public @interface Default {
  String value();
}
