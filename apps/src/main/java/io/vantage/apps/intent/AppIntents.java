package io.vantage.apps.intent;

import io.vantage.northbound.AppContext;
import io.vantage.northbound.AppMap;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Lets an app add and remove intents. They need the built-in app "intents", and stay when your app
 * stops. Thread-safe. For example:
 *
 * <pre>{@code
 * new AppIntents(context).put("web", id -> new Intent.HostToHost(id, HostKey.of(a), HostKey.of(b), Constraints.NONE, false));
 * }</pre>
 */
public record AppIntents(AppContext context) {
  /**
   * Adds an intent, or replaces the one with this name. The future completes on the app's thread
   * when the intent is stored, so do not wait for it there.
   *
   * @param definition gets the serial number that the intent must have
   */
  public CompletableFuture<Void> put(String name, Function<IntentId, Intent> definition) {
    Optional<Intent> before =
        map(Intents.MAP).get(name).flatMap(text -> IntentCodec.decode(text).intent());
    Intent intent = definition.apply(before.map(Intent::id).orElse(new IntentId(IntentId.MAX)));
    if (before.isPresent()) {
      return before.get().equals(intent)
          ? CompletableFuture.completedFuture(null)
          : map(Intents.MAP).put(name, IntentCodec.encode(intent));
    }
    return context
        .counterOf(Intent.OWNER, Intents.NUMBERS)
        .add(1)
        .thenCompose(
            number ->
                map(Intents.MAP)
                    .put(
                        name,
                        IntentCodec.encode(
                            definition.apply(new IntentId(Math.toIntExact(number))))));
  }

  /** Removes an intent if it exists, and soon afterwards its rules. */
  public CompletableFuture<Void> remove(String name) {
    return map(Intents.MAP).remove(name);
  }

  /** Returns the state and the paths of an intent, or empty if there is none with this name. */
  public Optional<IntentStatus> status(String name) {
    return map(Intents.MAP)
        .versioned(name)
        .map(intent -> IntentStatus.of(map(Intents.STATUS_MAP).get(name), intent.version()));
  }

  private AppMap<String> map(String name) {
    return context.mapOf(Intent.OWNER, name, Function.identity(), Function.identity());
  }
}
