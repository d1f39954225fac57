package io.vantage.devtools.e2e.lan;

import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Stops the replicas that the tests of this package share before a test of another one, which may
 * need their addresses. JUnit finds it as a service.
 */
public final class EndOfSharedReplicas implements BeforeAllCallback {
  @Override
  public void beforeAll(ExtensionContext context) {
    if (!context.getRequiredTestClass().getPackage().equals(getClass().getPackage())) {
      SharedReplicas.end();
    }
  }
}
