package io.vantage.apps.intent;

import io.vantage.network.CommandRejectedException;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkView;
import io.vantage.network.RuleOwnership;
import io.vantage.network.StateKey;
import java.util.List;
import java.util.Optional;

/**
 * The result of reading an intent from the replicated state. An unreadable intent is not
 * maintained, but its rules stay on the switches, and it must be reported to the user.
 *
 * @param intent the intent, or empty if it is unreadable
 * @param app the app that owns the intent, or empty if an operator has added it
 * @param error why it is unreadable, or an empty string
 */
public record StoredIntent(Optional<Intent> intent, Optional<String> app, String error) {
  static StoredIntent unreadable(String cause) {
    return new StoredIntent(
        Optional.empty(),
        Optional.empty(),
        "cannot read the stored intent (" + cause + "): replace or delete it");
  }

  /**
   * Returns the ID of an app's intent. Each app has its own names, so the ID begins with the app.
   */
  public static String idOf(String app, String name) {
    return app + "." + name;
  }

  /**
   * Throws a {@link CommandRejectedException} if another owner than an app has stored this intent.
   */
  public void requireOwner(String owner, String id) {
    RuleOwnership.requireOwner(owner, app.orElse("an operator"), "the intent " + id);
  }

  /** Returns the commands that remove all intents of an app. */
  public static List<NetworkCommand> removalOfAll(NetworkView view, String app) {
    return view.states(Intent.OWNER, StateKey.ofMap(Intents.MAP)).values().stream()
        .filter(entry -> IntentCodec.decode(entry.value()).app.equals(Optional.of(app)))
        .<NetworkCommand>map(entry ->
            new NetworkCommand.RemoveState(
                view.partitionOf(entry.key()), entry.key(), NetworkCommand.PutState.ANY_VERSION))
        .toList();
  }
}
