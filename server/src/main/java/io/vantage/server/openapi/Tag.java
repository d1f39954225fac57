package io.vantage.server.openapi;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/** Makes a class a resource of the API: its {@link Route} methods are documented under this tag. */
@Retention(RetentionPolicy.RUNTIME)
public @interface Tag {
  String name();

  String description();
}
