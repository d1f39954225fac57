package io.vantage.runtime.apps;

/** Parses an app's settings from the text that the cluster stores. Thread-safe. */
public interface AppSettingsReader {
  /**
   * Returns a record with the values in the text, and the defaults for missing ones.
   *
   * @throws IllegalArgumentException if a value is invalid. The message names the key and the
   *     problem
   */
  <C extends Record> C read(String text, C defaults);
}
