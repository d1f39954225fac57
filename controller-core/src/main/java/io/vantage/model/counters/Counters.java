package io.vantage.model.counters;

import io.vantage.annotation.PublicApi;
import java.time.Instant;
import java.util.List;

/**
 * The counters that a switch has reported at one moment. To get a rate, divide the difference
 * between two readings by the difference between their times.
 *
 * @param time when the switch's reply arrived
 * @param <T> the counters of one rule, port, table, group or meter
 */
@PublicApi
public record Counters<T>(Instant time, List<T> items) {
  public Counters {
    items = List.copyOf(items);
  }
}
