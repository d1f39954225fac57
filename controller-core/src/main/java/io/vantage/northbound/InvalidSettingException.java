package io.vantage.northbound;

/**
 * Rejects one setting of an app. Unlike other exceptions, it lets {@code vantage import} show the
 * line of the setting.
 */
public final class InvalidSettingException extends IllegalArgumentException {
  /** The path of the setting, for example {@code rules[2]}. */
  public final String setting;

  /** What is wrong with it. */
  public final String problem;

  public InvalidSettingException(String setting, String problem) {
    super(setting + ": " + problem);
    this.setting = setting;
    this.problem = problem;
  }

  /** Creates an exception that quotes the rejected value. */
  public InvalidSettingException(String setting, String value, String problem) {
    super("%s '%s': %s".formatted(setting, value, problem));
    this.setting = setting;
    this.problem = "'%s': %s".formatted(value, problem);
  }
}
