package io.vantage.openflow.protocol;

import java.util.function.Consumer;

/**
 * Thrown if Vantage's records cannot express what a message says, such as another controller's
 * extensions. Cheap: it has no stack trace.
 */
public final class InexpressibleException extends RuntimeException {
  /** For readers that must not skip any part of a message. */
  static final Consumer<RuntimeException> STRICT =
      part -> {
        throw part;
      };

  /** Reads a part of a message; if it cannot be expressed, passes the reason on instead. */
  static void tolerate(Consumer<RuntimeException> skipped, Runnable reading) {
    try {
      reading.run();
    } catch (InexpressibleException | IllegalArgumentException e) {
      skipped.accept(e);
    }
  }

  InexpressibleException(String message) {
    super(message, null, false, false);
  }
}
