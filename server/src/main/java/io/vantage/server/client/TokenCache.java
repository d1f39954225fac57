package io.vantage.server.client;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * Remembers the token for each URL, so that not every request needs a proof. A proof holds only
 * briefly, because another program can take the address of a replica that stops. Thread-safe.
 */
final class TokenCache {
  private final Cache<String, String> byUrl =
      CacheBuilder.newBuilder().expireAfterWrite(Duration.ofMillis(500)).build();
  private final boolean isNamed;

  /** Creates an empty cache, for URLs that the user has chosen or for others. */
  TokenCache(boolean isNamed) {
    this.isNamed = isNamed;
  }

  boolean has(String url) {
    return byUrl.getIfPresent(url) != null;
  }

  /** Returns the token as {@link ClientCredentials#token} does. */
  Optional<String> get(String url, Duration timeout) throws IOException {
    Optional<String> token = Optional.ofNullable(byUrl.getIfPresent(url));
    if (token.isEmpty()) {
      token = ClientCredentials.token(url, timeout, isNamed);
      token.ifPresent(found -> byUrl.put(url, found));
    }
    return token;
  }

  void forget(String url) {
    byUrl.invalidate(url);
  }
}
