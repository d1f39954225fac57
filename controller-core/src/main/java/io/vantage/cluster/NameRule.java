package io.vantage.cluster;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.regex.Pattern;

/**
 * Checks the names of replicas and partitions, which are used in directory names, message subjects
 * and URLs.
 */
final class NameRule {
  private static final Pattern VALID_NAME = Pattern.compile("[a-z][a-z0-9-]{0,30}");

  private NameRule() {}

  static void check(String kind, String name) {
    checkArgument(
        name != null && VALID_NAME.matcher(name).matches(),
        "%s name '%s' must be 1 to 31 lower-case letters, digits or dashes,"
            + " beginning with a letter",
        kind,
        name);
  }
}
