package io.vantage.server.api.schema;

import java.util.Locale;
import java.util.stream.Stream;

/** The permissions of a token. Each role includes all roles before it. */
public enum Role {
  /** Needs no token. */
  ANYONE,
  /** May read, but not change anything. */
  VIEWER,
  /** May change the network. */
  OPERATOR,
  /** May change the cluster, manage tokens, and run code on the replicas. */
  ADMINISTRATOR;

  public boolean includes(Role other) {
    return compareTo(other) >= 0;
  }

  /**
   * Parses the role of a token.
   *
   * @throws IllegalArgumentException if no role has this name
   */
  public static Role parse(String text) {
    return Stream.of(VIEWER, OPERATOR, ADMINISTRATOR)
        .filter(role -> role.toString().equals(text))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException("must be viewer, operator or administrator, got " + text));
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
