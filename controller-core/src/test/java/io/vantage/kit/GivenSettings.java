package io.vantage.kit;

import io.vantage.runtime.apps.AppSettingsReader;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Gives an app the settings of a test whose text it has stored, or its defaults until then. */
final class GivenSettings implements AppSettingsReader {
  private final Map<String, Record> given = new ConcurrentHashMap<>();

  void give(Record settings) {
    given.put(settings.toString(), settings);
  }

  @Override
  public <C extends Record> C read(String text, C defaults) {
    @SuppressWarnings("unchecked")
    Class<C> type = (Class<C>) defaults.getClass();
    return type.cast(given.getOrDefault(text, defaults));
  }
}
