package io.vantage.server.apps;

import io.vantage.runtime.apps.Apps;
import io.vantage.server.apps.supervisor.DesiredApp;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Hides secret settings from viewers. An app marks a setting as secret by its name, which must
 * contain "secret" or "password". So the mark also holds while the app does not run.
 */
public final class Secrets {
  static final String HIDDEN = "(hidden)";
  private static final Pattern MARK = Pattern.compile("secret|password", Pattern.CASE_INSENSITIVE);

  private Secrets() {}

  static boolean isSecret(String name) {
    return MARK.matcher(name).find();
  }

  /** Returns a copy of an app's settings without the values of secrets, at any depth. */
  public static JsonNode hide(JsonNode settings) {
    JsonNode copy = settings.deepCopy();
    replaceSecrets(copy);
    return copy;
  }

  /** Does the same for a value of the configuration, if that holds the settings of an app. */
  public static String hide(String key, String value) {
    boolean holdsSettings = key.startsWith(Apps.KEY_PREFIX) && DesiredApp.appOf(key).isEmpty();
    if (!holdsSettings || !isSecret(value)) {
      return value;
    }
    JsonNode settings = JsonSettings.object(value);
    JsonNode hidden = hide(settings);
    return hidden.equals(settings) ? value : hidden.toString();
  }

  private static void replaceSecrets(JsonNode value) {
    if (value instanceof ObjectNode object) {
      object.properties().stream()
          .filter(setting -> isSecret(setting.getKey()))
          .forEach(setting -> setting.setValue(object.stringNode(HIDDEN)));
    }
    value.forEach(Secrets::replaceSecrets);
  }
}
