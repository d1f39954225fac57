package io.vantage.server.apps;

import io.vantage.northbound.PublicSetting;
import io.vantage.runtime.apps.Apps;
import java.lang.reflect.RecordComponent;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Hides the values of secret settings. A setting is secret unless its app is built in, or has
 * declared it public. So all settings of another app are secret while it does not run. Thread-safe.
 *
 * @param isPublic returns the test for the names of an app's settings
 */
public record Secrets(Function<String, Predicate<String>> isPublic) {
  /** Hides nothing, as is right for an operator. */
  public static final Secrets NONE = new Secrets(app -> setting -> true);

  private static final String HIDDEN = "(hidden)";
  private static final Pattern SETTINGS_KEY =
      Pattern.compile(Pattern.quote(Apps.settingsKey("*")).replace("*", "\\E(.+)\\Q"));

  /** Returns the secrets of a replica's apps. */
  public static Secrets of(AppControl apps) {
    return new Secrets(app ->
        BuiltInApps.names().contains(app) ? setting -> true : declaredBy(app, apps)::contains);
  }

  private static Set<String> declaredBy(String app, AppControl apps) {
    return apps.remote
        .subscriptionOf(app)
        .map(each -> Set.copyOf(each.publicSettings()))
        .or(() -> apps.local.defaultSettings(app).map(Secrets::declaredIn))
        .orElse(Set.of());
  }

  private static Set<String> declaredIn(Record settings) {
    return Stream.of(settings.getClass().getRecordComponents())
        .filter(setting -> setting.isAnnotationPresent(PublicSetting.class))
        .map(RecordComponent::getName)
        .collect(Collectors.toSet());
  }

  /** Returns a copy of an app's settings without the values of secrets. */
  public ObjectNode hide(String app, ObjectNode settings) {
    ObjectNode copy = settings.deepCopy();
    settings.propertyNames().stream()
        .filter(isPublic.apply(app).negate())
        .forEach(setting -> copy.put(setting, HIDDEN));
    return copy;
  }

  /** Returns whether settings of an app include a secret one. */
  public boolean areAmong(String app, JsonNode settings) {
    return !settings.propertyNames().stream().allMatch(isPublic.apply(app));
  }

  /** Returns a value of the configuration without the values of secret settings. */
  public String hideInConfiguration(String key, String value) {
    return appOf(key)
        .filter(app -> areAmong(app, JsonSettings.object(value)))
        .map(app -> hide(app, JsonSettings.object(value)).toString())
        .orElse(value);
  }

  private static Optional<String> appOf(String key) {
    return Optional.of(SETTINGS_KEY.matcher(key))
        .filter(Matcher::matches)
        .map(found -> found.group(1));
  }
}
