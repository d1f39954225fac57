package io.vantage.kit;

import io.vantage.runtime.apps.AppSettingsReader;

/** Leaves an app with its defaults, whatever is set. */
public final class DefaultSettings implements AppSettingsReader {
  @Override
  public <C extends Record> C read(String text, C defaults) {
    return defaults;
  }
}
