package io.vantage.server.apps;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vantage.runtime.Apps;
import java.util.Optional;

/**
 * The requested state of an app, stored as JSON in the replicated configuration.
 *
 * @param run whether the app should run
 * @param attempt number of the request; a new one retries an app that has failed
 * @param reason why the cluster stopped the app by itself, else empty
 * @param version version of its jar; empty for a built-in app
 * @param sha256 SHA-256 of its jar; empty for a built-in app
 * @param size bytes of its jar
 */
public record DesiredApp(
    boolean run, long attempt, String reason, String version, String sha256, int size) {
  private static final ObjectMapper JSON = new ObjectMapper();

  /** How an app in another process is listed. */
  public static final DesiredApp REMOTE = new DesiredApp(true, 0, "", "remote", "", 0);

  /** Returns the state of a built-in app that nobody has started or stopped. */
  static DesiredApp builtIn(boolean isConfigured) {
    return new DesiredApp(isConfigured, 0, "", "", "", 0);
  }

  public boolean isBuiltIn() {
    return sha256.isEmpty() && !equals(REMOTE);
  }

  public static String key(String app) {
    return Apps.KEY_PREFIX + app;
  }

  /** Returns the app that a configuration key belongs to; empty for other keys. */
  public static Optional<String> appOf(String key) {
    boolean ours =
        key.startsWith(Apps.KEY_PREFIX) && key.indexOf('.', Apps.KEY_PREFIX.length()) < 0;
    return ours ? Optional.of(key.substring(Apps.KEY_PREFIX.length())) : Optional.empty();
  }

  /**
   * Returns the next request for the same app.
   *
   * @param why the cluster stops the app by itself, else empty
   */
  public DesiredApp next(boolean nowRun, String why) {
    return new DesiredApp(nowRun, nextAttempt(), why, version, sha256, size);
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

  /** Parses the result of {@link #text}; returns nothing for another text. */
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
