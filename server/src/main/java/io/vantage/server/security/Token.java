package io.vantage.server.security;

import com.google.common.base.Splitter;
import io.vantage.server.api.TokenKind;
import io.vantage.server.api.schema.Role;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The data that the cluster stores about an access token. The secret itself is never stored.
 *
 * @param hash the SHA-256 hash of the secret, in hexadecimal
 * @param name the name of the token. A login has the name of the token that created it.
 * @param maker for a login, the hash of the token that created it. The login is valid only as long
 *     as that token is.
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
    return expires.filter(expiry -> !now.isBefore(expiry)).isEmpty();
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

  /** Parses the stored form. The result is empty if this release does not understand it. */
  static Optional<Token> parse(String hash, String text) {
    List<String> words = Splitter.on(' ').splitToList(text);
    try {
      Optional<Instant> expires =
          Optional.of(words.get(3)).filter(expiry -> !expiry.equals(NONE)).map(Instant::parse);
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
