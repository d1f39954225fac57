package io.vantage.server.apps;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vantage.runtime.apps.Apps;
import java.util.Optional;

/**
 * The desired state of an app, which is stored as JSON in the replicated configuration.
 *
 * @param run whether the app should run
 * @param attempt the number of the request. A new number retries an app that has failed
 * @param reason why the cluster stopped the app by itself, or an empty string
 * @param version the version of its jar, which is empty for a built-in app
 * @param sha256 the SHA-256 of its jar, which is empty for a built-in app
 * @param size the size of its jar in bytes
 */
public record DesiredApp(
    boolean run, long attempt, String reason, String version, String sha256, int size) {
  private static final ObjectMapper JSON = new ObjectMapper();

  /** The version of every installed Python app. */
  static final String PYTHON = "python";

  /** The state that is listed for a remote app, which has no stored state. */
  public static final DesiredApp REMOTE = new DesiredApp(true, 0, "", "remote", "", 0);

  /** Returns the state of a built-in app that nobody has started or stopped. */
  static DesiredApp builtIn(boolean isConfigured) {
    return new DesiredApp(isConfigured, 0, "", "", "", 0);
  }

  public boolean isBuiltIn() {
    return sha256.isEmpty() && !equals(REMOTE);
  }

  public boolean isPython() {
    return version.equals(PYTHON);
  }

  public static String key(String app) {
    return Apps.KEY_PREFIX + app;
  }

  /** Returns the app that a configuration key belongs to, or empty for other keys. */
  public static Optional<String> appOf(String key) {
    boolean isAppKey =
        key.startsWith(Apps.KEY_PREFIX) && key.indexOf('.', Apps.KEY_PREFIX.length()) < 0;
    return isAppKey ? Optional.of(key.substring(Apps.KEY_PREFIX.length())) : Optional.empty();
  }

  /**
   * Returns the next desired state of the same app.
   *
   * @param stopReason why the cluster stops the app by itself, or an empty string
   */
  public DesiredApp next(boolean shouldRun, String stopReason) {
    return new DesiredApp(shouldRun, nextAttempt(), stopReason, version, sha256, size);
  }

  /** Returns an unused request number, even if the app was removed in the meantime. */
  long nextAttempt() {
    return Math.max(attempt + 1, System.currentTimeMillis());
  }

  public String text() {
    ObjectNode node =
        JSON.createObjectNode().put("run", run).put("attempt", attempt).put("reason", reason);
    if (!isBuiltIn()) {
      node.put("version", version).put("sha256", sha256).put("size", size);
    }
    return node.toString();
  }

  /** Parses the result of {@link #text}. Returns empty if the text is not JSON. */
  public static Optional<DesiredApp> parse(String text) {
    try {
      JsonNode node = JSON.readTree(text);
      return Optional.of(
          new DesiredApp(
              node.path("run").asBoolean(),
              node.path("attempt").asLong(),
              node.path("reason").asText(),
              node.path("version").asText(),
              node.path("sha256").asText(),
              node.path("size").asInt()));
    } catch (JsonProcessingException e) {
      return Optional.empty();
    }
  }
}
