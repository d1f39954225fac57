package io.vantage.openflow.protocol;

import java.util.function.Consumer;

/**
 * Thrown if Vantage's records cannot express a part of a message, such as another controller's
 * extensions. It has no stack trace, so that it is cheap to throw.
 */
public final class InexpressibleException extends RuntimeException {
  /** The handler of skipped parts for readers that must not skip anything. */
  static final Consumer<RuntimeException> STRICT =
      part -> {
        throw part;
      };

  /**
   * Reads a part of a message. If the part cannot be expressed, the reason goes to {@code skipped}.
   */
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
