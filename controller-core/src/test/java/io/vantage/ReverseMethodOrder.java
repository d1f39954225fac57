package io.vantage;

import java.util.Collections;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.MethodOrdererContext;

/** Runs the tests of a class from the last to the first, for {@code ./vantage test --reverse}. */
public final class ReverseMethodOrder implements MethodOrderer {
  @Override
  public void orderMethods(MethodOrdererContext context) {
    Collections.reverse(context.getMethodDescriptors());
  }
}
