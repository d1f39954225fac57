package io.vantage.server.api.schema;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Marks a record that is used only in requests. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface RequestBody {
  /**
   * The type of a response that clients may send back as this request. The additional fields of the
   * response are ignored.
   */
  Class<?> response() default Void.class;

  /** Example requests in JSON, for the OpenAPI document. */
  String[] examples() default {};
}
