package io.vantage.northbound;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * A bounded set whose elements expire. Use it to avoid starting a task twice, for example because
 * many packets of a flow reach the controller before their rule is installed. Thread-safe.
 */
public final class ExpiringSet<K> {
  private final int capacity;
  private final long lifetimeNanos;
  private final LongSupplier nanoTime;
  private final ConcurrentMap<K, Long> expiries = new ConcurrentHashMap<>();
  private final AtomicLong nextPurge;

  /**
   * Creates an empty set.
   *
   * @param nanoTime a monotonic clock, such as {@code System::nanoTime}
   */
  public ExpiringSet(int capacity, Duration lifetime, LongSupplier nanoTime) {
    this.capacity = capacity;
    this.lifetimeNanos = lifetime.toNanos();
    this.nanoTime = nanoTime;
    this.nextPurge = new AtomicLong(nanoTime.getAsLong() + lifetimeNanos);
  }

  /**
   * Adds an element.
   *
   * @return false if it is already present, or if the set is full
   */
  public boolean add(K element) {
    long now = nanoTime.getAsLong();
    purge(now);
    Long before = expiries.get(element);
    if (before != null) {
      return before - now <= 0 && expiries.replace(element, before, now + lifetimeNanos);
    }
    return expiries.size() < capacity && expiries.putIfAbsent(element, now + lifetimeNanos) == null;
  }

  /** Adds an element, or restarts its lifetime if it is present. */
  public void renew(K element) {
    if (!add(element)) {
      expiries.replace(element, nanoTime.getAsLong() + lifetimeNanos);
    }
  }

  public boolean contains(K element) {
    Long expiry = expiries.get(element);
    return expiry != null && expiry - nanoTime.getAsLong() > 0;
  }

  /** Returns the time at which an element expires, or empty if it is not present. */
  public Optional<Long> expiryOf(K element) {
    return Optional.ofNullable(expiries.get(element))
        .filter(expiry -> expiry - nanoTime.getAsLong() > 0);
  }

  public void remove(K element) {
    expiries.remove(element);
  }

  private void purge(long now) {
    long due = nextPurge.get();
    if (now - due >= 0 && nextPurge.compareAndSet(due, now + lifetimeNanos)) {
      expiries.values().removeIf(expiry -> expiry - now <= 0);
    }
  }
}
