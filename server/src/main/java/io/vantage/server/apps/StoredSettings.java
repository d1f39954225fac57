package io.vantage.server.apps;

import static com.google.common.base.Preconditions.checkArgument;
import static io.vantage.network.NetworkCommands.MAX_BYTES;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vantage.network.Network;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkCommand.InitializeConfiguration;
import io.vantage.network.NetworkCommand.ReplaceConfiguration;
import io.vantage.network.Receipt;
import io.vantage.northbound.CheckedSettings;
import io.vantage.northbound.CheckedSettings.Finding;
import io.vantage.runtime.Apps;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * The settings of one app as the cluster stores them, whether the app runs or not. Thread-safe.
 * Calls the app's code to check them.
 *
 * @param defaults empty for an installed app that does not run here: its settings are taken as they
 *     come, since only the app knows what they may be
 */
public record StoredSettings(Network network, String app, Optional<Record> defaults) {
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
        .orElseGet(() -> JsonSettings.object(text()));
  }

  /** Returns what keeps the settings from doing what they say, in the network as it is now. */
  public List<String> warnings() {
    try {
      return findings(text()).stream().map(Finding::text).toList();
    } catch (IllegalArgumentException e) {
      return List.of("the stored settings are invalid: " + e.getMessage());
    }
  }

  /**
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
   * Replaces the settings. Fails with {@link IllegalArgumentException} if one is invalid, or new
   * and harmful; the message names key and rule.
   */
  public CompletableFuture<Receipt> replace(ObjectNode all) {
    return change(before -> all.toString());
  }

  /** Throws what {@link #replace} would fail with, and changes nothing. */
  public void check(ObjectNode all) {
    var unused = checked(before -> all.toString());
  }

  /** Changes some settings, and keeps concurrent changes to others. Fails like {@link #replace}. */
  public CompletableFuture<Receipt> adjust(ObjectNode some) {
    // What nobody has set follows the defaults of the release that runs.
    return change(
        before ->
            defaults
                .map(known -> JsonSettings.stored(before, known))
                .orElseGet(() -> JsonSettings.object(before))
                .setAll(some)
                .toString());
  }

  private CompletableFuture<Receipt> change(UnaryOperator<String> change) {
    return network
        .change(() -> new InitializeConfiguration(key(), "{}"))
        .thenComposeAsync(done -> network.change(() -> checked(change))); // it runs code of the app
  }

  /** What is harmful already must not stand in the way of other changes. */
  private NetworkCommand checked(UnaryOperator<String> change) {
    String before = text();
    String after = change.apply(before);
    // Before the app sees them: its checks may compare every line with every other one.
    int bytes = after.getBytes(UTF_8).length;
    checkArgument(bytes <= MAX_BYTES, "settings have %s bytes; at most %s fit", bytes, MAX_BYTES);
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
}
