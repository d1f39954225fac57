package io.vantage.server.api.schema;

import java.util.Locale;
import java.util.stream.Stream;

/** What the holder of a token may do. Each role includes those before it. */
public enum Role {
  /** Needs no token. */
  ANYONE,
  /** Reads. */
  VIEWER,
  /** Changes the network. */
  OPERATOR,
  /** Changes the cluster, manages tokens, and runs code on the replicas. */
  ADMINISTRATOR;

  public boolean includes(Role other) {
    return compareTo(other) >= 0;
  }

  /**
   * Reads the role of a token.
   *
   * @throws IllegalArgumentException if there is none of this name
   */
  public static Role parse(String text) {
    return Stream.of(VIEWER, OPERATOR, ADMINISTRATOR)
        .filter(role -> role.toString().equals(text))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "must be viewer, operator or administrator, got " + text));
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
