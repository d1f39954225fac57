package io.vantage.server.apps;

import static com.google.common.base.Preconditions.checkArgument;
import static io.vantage.network.store.NetworkCommands.MAX_BYTES;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.vantage.network.Network;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkCommand.InitializeConfiguration;
import io.vantage.network.NetworkCommand.ReplaceConfiguration;
import io.vantage.network.Receipt;
import io.vantage.northbound.CheckedSettings;
import io.vantage.northbound.CheckedSettings.Finding;
import io.vantage.runtime.apps.Apps;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads and changes the settings of one app in the cluster's configuration, whether or not the app
 * is running. It calls the app's code to validate them. Thread-safe.
 *
 * @param defaults the default settings. They are empty for an installed app that is not running
 *     here, whose settings are then stored without validation
 * @param remoteDefaults the same for an app in another process, whose settings must have the keys
 *     and types of these
 */
public record StoredSettings(
    Network network, String app, Optional<Record> defaults, Optional<ObjectNode> remoteDefaults) {
  private static final JsonSettings READER = new JsonSettings();

  private String key() {
    return Apps.settingsKey(app);
  }

  private String text() {
    return network.view().configuration().getOrDefault(key(), "{}");
  }

  /** Returns the settings, even if the app does not accept them, with defaults for missing ones. */
  public ObjectNode get() {
    return defaults
        .map(known -> JsonSettings.complete(text(), known))
        .orElseGet(() ->
            remoteDefaults
                .map(ObjectNode::deepCopy)
                .orElseGet(JsonNodeFactory.instance::objectNode)
                .setAll(withoutOldKeys(text())));
  }

  /**
   * Returns the problems that keep the settings from having their intended effect in the current
   * network.
   */
  public List<String> warnings() {
    try {
      return findings(text()).stream().map(Finding::text).toList();
    } catch (IllegalArgumentException e) {
      return List.of("the stored settings are invalid: " + e.getMessage());
    }
  }

  /**
   * Checks settings against the network.
   *
   * @throws IllegalArgumentException if a setting is invalid
   */
  private List<Finding> findings(String text) {
    if (defaults.isEmpty()
        || !(READER.read(text, defaults.get()) instanceof CheckedSettings settings)) {
      return List.of();
    }
    try {
      return settings.check(network.view());
    } catch (RuntimeException | LinkageError e) {
      return List.of(new Finding("the app failed to check its settings: " + e, false));
    }
  }

  /**
   * Replaces the settings. Fails with an {@link IllegalArgumentException} that names the key and
   * the rule if a setting is invalid, or if the change introduces a harmful finding.
   */
  public CompletableFuture<Receipt> replace(ObjectNode all) {
    return change(before -> all.toString());
  }

  /** Validates settings as {@link #replace} does, but changes nothing. */
  public void check(ObjectNode all) {
    var _ = validatedCommand(before -> all.toString());
  }

  /** Changes some settings, and keeps concurrent changes to others. Fails like {@link #replace}. */
  public CompletableFuture<Receipt> adjust(ObjectNode some) {
    // Defaults are not stored, so that unset values follow the defaults of the running version.
    return change(before ->
        defaults
            .map(known -> JsonSettings.stored(before, known))
            .orElseGet(() -> withoutOldKeys(before))
            .setAll(some)
            .toString());
  }

  private CompletableFuture<Receipt> change(UnaryOperator<String> change) {
    return network
        .change(() -> new InitializeConfiguration(key(), "{}"))
        .thenComposeAsync(done ->
            network.change(() ->
                validatedCommand(change))); // on another thread, because it runs code of the app
  }

  /**
   * Validates a change and returns its command. A harmful finding that already exists does not
   * block other changes.
   */
  private NetworkCommand validatedCommand(UnaryOperator<String> change) {
    String before = text();
    String after = change.apply(before);
    // Check the size first, because the app's checks may compare every line with every other line.
    int bytes = after.getBytes(UTF_8).length;
    checkArgument(bytes <= MAX_BYTES, "settings have %s bytes. At most %s fit", bytes, MAX_BYTES);
    remoteDefaults.ifPresent(known -> JsonSettings.requireSameTypes(after, known));
    List<String> harmful =
        findings(after).stream().filter(Finding::harmful).map(Finding::text).toList();
    List<String> known = harmful.isEmpty() ? List.of() : warnings();
    for (String finding : harmful) {
      if (!known.contains(finding)) {
        throw new IllegalArgumentException("refused, since it can only do harm: " + finding);
      }
    }
    return new ReplaceConfiguration(key(), before, Optional.of(after));
  }

  private ObjectNode withoutOldKeys(String text) {
    ObjectNode all = JsonSettings.object(text);
    return remoteDefaults.map(known -> all.retain(known.propertyNames())).orElse(all);
  }
}
