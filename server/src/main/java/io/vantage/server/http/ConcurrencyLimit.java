package io.vantage.server.http;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.schema.Role;
import io.vantage.server.security.Token;
import java.util.Optional;
import java.util.function.Supplier;

/** Limits the number of concurrent requests of one kind, and refuses the rest. Thread-safe. */
public final class ConcurrencyLimit {
  private final int limit;
  private final int limitPerToken;
  private final String activity;
  private final Multiset<String> holders = HashMultiset.create();

  private ConcurrencyLimit(int limit, int limitPerToken, String activity) {
    this.limit = limit;
    this.limitPerToken = limitPerToken;
    this.activity = activity;
  }

  /**
   * Returns a limit that all callers share. A single caller may take all permits.
   *
   * @param activity follows the limit in the error message, for example {@code backups are running}
   */
  public static ConcurrencyLimit of(int limit, String activity) {
    return new ConcurrencyLimit(limit, limit, activity);
  }

  /**
   * Returns a limit under which the requests of one token may take only a quarter of the permits.
   * Administrators may take all of them.
   */
  public static ConcurrencyLimit withLimitPerToken(int limit, String activity) {
    return new ConcurrencyLimit(limit, limit / 4, activity);
  }

  /** Takes a permit, or fails with status 503. Run the result once to release the permit. */
  public synchronized Runnable acquire(Optional<Token> caller) {
    boolean isFull = holders.size() >= limit;
    return tryAcquire(caller)
        .orElseThrow(() ->
            ApiException.unavailable(
                isFull
                    ? limit + " " + activity + " at this replica"
                    : limitPerToken + " " + activity + " with this token at this replica"));
  }

  /** Takes a permit if one is free. Run the result once to release the permit. */
  synchronized Optional<Runnable> tryAcquire(Optional<Token> caller) {
    String name =
        caller.filter(token -> token.role() != Role.ADMINISTRATOR).map(Token::name).orElse("");
    if (holders.size() >= limit || (!name.isEmpty() && holders.count(name) >= limitPerToken)) {
      return Optional.empty();
    }
    holders.add(name);
    return Optional.of(() -> release(name));
  }

  /** Runs a task with a permit. */
  public <T> T call(Supplier<T> task) {
    Runnable release = acquire(Optional.empty());
    try {
      return task.get();
    } finally {
      release.run();
    }
  }

  private synchronized void release(String name) {
    holders.remove(name);
  }
}
