package io.vantage.apps.intent;

import static com.google.common.base.Preconditions.checkArgument;

import io.vantage.annotation.PublicApi;
import io.vantage.model.layout.TableLayout;
import java.util.Optional;

/**
 * The serial number of an intent, which is unique in the cluster. It is not the name that the user
 * has chosen. The cookies of the intent's flow rules and the IDs of its groups are derived from
 * this number.
 */
@PublicApi
public record IntentId(int number) {
  public static final int MAX = 1_000_000_000;
  private static final int WAY_BACK = 1 << 30;

  public IntentId {
    checkArgument(number >= 1 && number <= MAX, "intent number %s is not in 1..%s", number, MAX);
  }

  /**
   * Returns the ID of the intent's groups. Each of its directions has at most one group on each
   * switch.
   */
  int group(boolean isWayBack) {
    return TableLayout.INTENT_GROUPS + (isWayBack ? WAY_BACK : 0) + number;
  }

  /** Returns the intent that owns a group, or empty if the id is not that of an intent. */
  static Optional<IntentId> ofGroup(int group) {
    return ofCookie((group - TableLayout.INTENT_GROUPS) & ~WAY_BACK);
  }

  /** Returns the intent that owns a rule, or empty if the cookie is not that of an intent. */
  static Optional<IntentId> ofCookie(long cookie) {
    return cookie >= 1 && cookie <= MAX
        ? Optional.of(new IntentId((int) cookie))
        : Optional.empty();
  }

  @Override
  public String toString() {
    return Integer.toString(number);
  }
}
