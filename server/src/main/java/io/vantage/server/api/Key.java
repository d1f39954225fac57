package io.vantage.server.api;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.regex.Pattern;

/** A name that a client chooses, for example for an intent or a token. */
public record Key(String name) {
  private static final Pattern VALID = Pattern.compile("[A-Za-z0-9._-]{1,100}");

  public Key {
    checkArgument(
        VALID.matcher(name).matches(),
        "must consist of 1 to 100 letters, digits, dots, - or _, got %s",
        name);
  }

  @Override
  public String toString() {
    return name;
  }
}
