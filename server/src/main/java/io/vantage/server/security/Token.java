package io.vantage.server.security;

import com.google.common.base.Splitter;
import io.vantage.server.api.TokenKind;
import io.vantage.server.api.schema.Role;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What the cluster stores about a secret that admits its holder.
 *
 * @param hash SHA-256 of the secret, in hexadecimal
 * @param name who holds it; logins have the name of the token that they were made with
 * @param maker hash of that token, with which a login ends
 */
public record Token(
    String hash,
    String name,
    Role role,
    TokenKind kind,
    Optional<Instant> expires,
    Optional<String> maker) {
  private static final String NONE = "-";

  boolean isValidAt(Instant now) {
    return expires.filter(end -> !now.isBefore(end)).isEmpty();
  }

  /** Returns the stored form. */
  String text() {
    return String.join(
        " ",
        name,
        role.name(),
        kind.name(),
        expires.map(Instant::toString).orElse(NONE),
        maker.orElse(NONE));
  }

  /** Reads the stored form; empty if this release cannot. */
  static Optional<Token> parse(String hash, String text) {
    List<String> words = Splitter.on(' ').splitToList(text);
    try {
      Optional<Instant> expires =
          Optional.of(words.get(3)).filter(end -> !end.equals(NONE)).map(Instant::parse);
      return Optional.of(
          new Token(
              hash,
              words.get(0),
              Role.valueOf(words.get(1)),
              TokenKind.valueOf(words.get(2)),
              expires,
              Optional.of(words.get(4)).filter(maker -> !maker.equals(NONE))));
    } catch (IllegalArgumentException | IndexOutOfBoundsException | DateTimeException e) {
      return Optional.empty();
    }
  }
}
