package io.vantage.server.api.schema;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/** Describes an operation, a type, a field or a parameter. */
@Retention(RetentionPolicy.RUNTIME)
public @interface Description {
  String value();
}
