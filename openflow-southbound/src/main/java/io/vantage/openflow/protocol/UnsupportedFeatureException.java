package io.vantage.openflow.protocol;

import java.util.function.Consumer;

/**
 * Thrown if a part of an OpenFlow message uses a feature that Vantage does not support, such as
 * another controller's extensions. It has no stack trace, so that it is cheap to throw.
 */
public final class UnsupportedFeatureException extends RuntimeException {
  /**
   * A handler that rethrows the exception. Pass this handler as {@code skipped} if an unsupported
   * part must fail the whole message.
   */
  static final Consumer<RuntimeException> FAIL_IF_UNSUPPORTED =
      part -> {
        throw part;
      };

  /**
   * Reads a part of a message. If Vantage does not support the part, the part is skipped, and the
   * reason is passed to {@code skipped}.
   */
  static void skipIfUnsupported(Consumer<RuntimeException> skipped, Runnable reading) {
    try {
      reading.run();
    } catch (UnsupportedFeatureException | IllegalArgumentException e) {
      skipped.accept(e);
    }
  }

  UnsupportedFeatureException(String message) {
    super(message, null, false, false);
  }
}
