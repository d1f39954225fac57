package io.vantage.apps.intent;

import io.vantage.annotation.PublicApi;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.AppMap;
import io.vantage.northbound.InternalContext;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Lets an app add and remove intents. They need the built-in app "intents", and are removed when
 * your app is stopped. Each app has its own names for them. Thread-safe. For example:
 *
 * <pre>{@code
 * new AppIntents(context).put("web", id -> new Intent.HostToHost(id, HostKey.of(a), HostKey.of(b), Constraints.NONE, false));
 * }</pre>
 */
@PublicApi
public record AppIntents(AppContext context) {
  /**
   * Adds an intent, or replaces the one with this name. The future completes on the app's thread
   * when the intent is stored, so do not wait for it there.
   *
   * @param definition gets the serial number that the intent must have
   */
  public CompletableFuture<Void> put(String name, Function<IntentId, Intent> definition) {
    String id = StoredIntent.idOf(context.name(), name);
    Optional<Intent> before = own(id);
    Intent intent = definition.apply(before.map(Intent::id).orElse(new IntentId(IntentId.MAX)));
    if (before.isPresent()) {
      return before.get().equals(intent)
          ? CompletableFuture.completedFuture(null)
          : store(id, intent);
    }
    return InternalContext.of(context)
        .counterOf(Intent.OWNER, Intents.NUMBERS)
        .add(1)
        .thenCompose(number -> store(id, definition.apply(new IntentId(Math.toIntExact(number)))));
  }

  private CompletableFuture<Void> store(String id, Intent intent) {
    return map(Intents.MAP).put(id, IntentCodec.encode(intent, Optional.of(context.name())));
  }

  private Optional<Intent> own(String id) {
    Optional<StoredIntent> stored = map(Intents.MAP).get(id).map(IntentCodec::decode);
    stored.ifPresent(intent -> intent.requireOwner(context.name(), id));
    return stored.flatMap(StoredIntent::intent);
  }

  /** Removes an intent if it exists, and soon afterwards its rules. */
  public CompletableFuture<Void> remove(String name) {
    String id = StoredIntent.idOf(context.name(), name);
    var _ = own(id);
    return map(Intents.MAP).remove(id);
  }

  /** Returns the state and the paths of an intent, or empty if the app has none with this name. */
  public Optional<IntentStatus> status(String name) {
    String id = StoredIntent.idOf(context.name(), name);
    return map(Intents.MAP)
        .versioned(id)
        .map(intent -> IntentStatus.of(map(Intents.STATUS_MAP).get(id), intent.version()));
  }

  private AppMap<String> map(String name) {
    return InternalContext.of(context)
        .mapOf(Intent.OWNER, name, Function.identity(), Function.identity());
  }
}
