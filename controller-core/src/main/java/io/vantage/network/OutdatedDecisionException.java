package io.vantage.network;

import io.vantage.annotation.PublicApi;

/**
 * Thrown if a change was decided on a state that has ended, for example by a former leader, or for
 * an app that has been stopped since. Nothing was changed. Decide again instead of repeating it.
 */
@PublicApi
public final class OutdatedDecisionException extends CommandRejectedException {
  public OutdatedDecisionException(String reason) {
    super(reason);
  }
}
