package io.vantage.apps.intent;

import java.util.Optional;

/**
 * The result of reading an intent from the replicated state. An unreadable intent is not
 * maintained, but its rules stay on the switches, and it must be reported to the user.
 *
 * @param intent the intent, or empty if it is unreadable
 * @param error why it is unreadable, or an empty string
 */
public record StoredIntent(Optional<Intent> intent, String error) {
  static StoredIntent unreadable(String cause) {
    return new StoredIntent(
        Optional.empty(), "cannot read the stored intent (" + cause + "): replace or delete it");
  }
}
