package io.vantage.network;

import com.google.common.base.Strings;
import io.vantage.annotation.PublicApi;

/** Thrown if the state machine rejects a committed command. Nothing was changed. */
@PublicApi
public class CommandRejectedException extends RuntimeException {
  /**
   * Creates the exception without a stack trace, because a stack trace is expensive and a busy
   * leader may reject many commands.
   */
  public CommandRejectedException(String reason) {
    super(reason, null, false, false);
  }

  /**
   * Rejects a command unless the condition holds.
   *
   * @param reason the message, with {@code %s} for each argument
   */
  public static void rejectUnless(boolean condition, String reason, Object... arguments) {
    if (!condition) {
      throw new CommandRejectedException(Strings.lenientFormat(reason, arguments));
    }
  }
}
