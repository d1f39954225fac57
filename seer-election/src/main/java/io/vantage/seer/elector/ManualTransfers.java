package io.vantage.seer.elector;

import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionId;
import io.vantage.network.NetworkCommand;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.Map;

/**
 * Leaders that a person chose, which SEER leaves in place for a while. The cluster's configuration
 * records the term, so that every elector knows them and any later change of leader ends it. Each
 * replica measures the time since it learned of a transfer, because clocks differ; only for one
 * before its own start does it rely on them. Not thread-safe.
 */
public final class ManualTransfers {
  /** How long SEER leaves such a leader in place. */
  public static final Duration PIN_DURATION = Duration.ofMinutes(10);

  /** Start of the configuration keys that record them. */
  public static final String KEY = "seer.manual.";

  private final Map<String, Learned> learned = new HashMap<>();
  private boolean knowsThePast;

  private record Learned(String value, double atMillis) {}

  /** Returns the configuration key that records the latest manual transfer of a partition. */
  public static String key(PartitionId partition) {
    return KEY + partition.name();
  }

  /**
   * Returns a command that keeps a leader in place.
   *
   * @param term the leader's term
   * @param now distinguishes this transfer from earlier ones
   */
  public static NetworkCommand command(PartitionId partition, long term, Instant now) {
    return new NetworkCommand.SetConfiguration(key(partition), prefix(term) + now);
  }

  /**
   * Learns of new transfers. Must be called regularly, whether or not this replica decides.
   *
   * @param upToDate whether the configuration has everything that was set before this replica
   *     started
   * @param now wall-clock time
   */
  void learn(Map<String, String> configuration, boolean upToDate, double nowMillis, Instant now) {
    configuration.forEach(
        (key, value) -> {
          Learned latest = learned.get(key);
          if (key.startsWith(KEY) && (latest == null || !latest.value.equals(value))) {
            double age = knowsThePast ? 0 : ageMillis(value, now);
            learned.put(key, new Learned(value, nowMillis - age));
          }
        });
    knowsThePast |= upToDate;
  }

  private static double ageMillis(String value, Instant now) {
    try {
      Instant sent = Instant.parse(value.substring(value.lastIndexOf(' ') + 1));
      return Math.max(0, Duration.between(sent, now).toMillis());
    } catch (DateTimeParseException cleared) {
      return 0;
    }
  }

  /** Returns whether SEER must leave a leader in place. */
  boolean keeps(Leadership leadership, double nowMillis) {
    Learned latest = learned.get(key(leadership.partition()));
    return latest != null
        && latest.value.startsWith(prefix(leadership.term()))
        && nowMillis - latest.atMillis < PIN_DURATION.toMillis();
  }

  private static String prefix(long term) {
    return "term " + term + " at ";
  }
}
