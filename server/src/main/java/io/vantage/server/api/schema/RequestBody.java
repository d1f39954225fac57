package io.vantage.server.api.schema;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Marks a record that exists only for requests. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface RequestBody {
  /** A response that clients may send back as this request. Its additional fields are ignored. */
  Class<?> response() default Void.class;

  /** Examples in JSON. */
  String[] examples() default {};
}
