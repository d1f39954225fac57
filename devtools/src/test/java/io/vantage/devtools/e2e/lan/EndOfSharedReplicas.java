package io.vantage.devtools.e2e.lan;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Stops the replicas that the tests of this package share before a test of another one, which may
 * need their addresses. JUnit finds it as a service.
 */
public final class EndOfSharedReplicas implements BeforeAllCallback {
  /** Marks a test of another package that uses the shared replicas too. */
  @Retention(RetentionPolicy.RUNTIME)
  public @interface KeepSharedReplicas {}

  @Override
  public void beforeAll(ExtensionContext context) {
    Class<?> test = context.getRequiredTestClass();
    if (!test.getPackage().equals(getClass().getPackage())
        && !test.isAnnotationPresent(KeepSharedReplicas.class)) {
      SharedReplicas.end();
    }
  }
}
