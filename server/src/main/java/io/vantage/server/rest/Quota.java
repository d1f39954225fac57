package io.vantage.server.rest;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.javalin.http.Context;
import io.vantage.server.openapi.Role;
import io.vantage.server.security.Token;

/**
 * Places for requests that last. One token may hold only a quarter of them, unless it is an
 * administrator's. Thread-safe.
 */
final class Quota {
  private final int places;
  private final String full;
  private final Multiset<String> holders = HashMultiset.create();

  /**
   * @param full says what so many are doing, for example {@code WebSockets are open}
   */
  Quota(int places, String full) {
    this.places = places;
    this.full = full;
  }

  /** Takes a place, or fails with 503; returns what frees it, which must be run once. */
  synchronized Runnable take(Context context) {
    String name =
        Guard.caller(context)
            .filter(token -> token.role() != Role.ADMINISTRATOR)
            .map(Token::name)
            .orElse("");
    if (holders.size() >= places) {
      throw Problem.unavailable(places + " " + full + " at this replica");
    } else if (!name.isEmpty() && holders.count(name) >= places / 4) {
      throw Problem.unavailable(places / 4 + " " + full + " with this token at this replica");
    }
    holders.add(name);
    return () -> free(name);
  }

  private synchronized void free(String name) {
    holders.remove(name);
  }
}
