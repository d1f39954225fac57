package io.vantage.northbound;

import com.google.common.base.Strings;

/**
 * Reports that one setting of an app is invalid. The REST API returns it as a field error, and its
 * message names the setting for the log.
 */
public final class InvalidSettingException extends IllegalArgumentException {
  private final String path;
  private final String rule;

  public InvalidSettingException(String path, String rule, Throwable cause) {
    super(path + ": " + rule, cause);
    this.path = path;
    this.rule = rule;
  }

  public InvalidSettingException(String path, String rule) {
    this(path, rule, null);
  }

  /**
   * Throws this exception unless a setting is valid. Each {@code %s} in the rule stands for an
   * argument.
   */
  public static void checkSetting(boolean isValid, String path, String rule, Object... arguments) {
    if (!isValid) {
      throw new InvalidSettingException(path, Strings.lenientFormat(rule, arguments));
    }
  }

  /** Returns the setting or its invalid part, for example {@code rules[2]}. */
  public String path() {
    return path;
  }

  /** Returns what is wrong with the value. */
  public String rule() {
    return rule;
  }
}
