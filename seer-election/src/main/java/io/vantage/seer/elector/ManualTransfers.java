package io.vantage.seer.elector;

import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionId;
import io.vantage.network.NetworkCommand;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Tracks the leaders that a user has chosen, which SEER leaves in place for a while. The cluster's
 * configuration records the Raft term of the chosen leader. So the choice is known to every replica
 * that may run SEER's decisions, and it ends with the next change of leader. Not thread-safe.
 *
 * <p>Clocks differ, so each replica counts {@link #PIN_DURATION} from the moment when it learns of
 * a transfer. The recorded time is used only for a transfer that happened before the replica
 * started.
 */
public final class ManualTransfers {
  /** How long SEER leaves such a leader in place. */
  public static final Duration PIN_DURATION = Duration.ofMinutes(10);

  /** The prefix of the configuration keys that record manual transfers. */
  public static final String KEY = "seer.manual.";

  private final Map<String, KnownTransfer> transferByKey = new HashMap<>();
  private boolean caughtUp;

  /** A manual transfer, which the configuration shows as {@code term 7 at 2026-01-31T12:00:00Z}. */
  private record Transfer(long term, Instant at) {
    private static final Pattern TEXT = Pattern.compile("term (\\d+) at (\\S+)");

    /** Parses the text. Returns empty if it is invalid, for example because a user cleared it. */
    static Optional<Transfer> parse(String text) {
      Matcher parts = TEXT.matcher(text);
      try {
        return parts.matches()
            ? Optional.of(
                new Transfer(Long.parseLong(parts.group(1)), Instant.parse(parts.group(2))))
            : Optional.empty();
      } catch (NumberFormatException | DateTimeParseException e) {
        return Optional.empty();
      }
    }

    @Override
    public String toString() {
      return "term " + term + " at " + at;
    }
  }

  private record KnownTransfer(Transfer transfer, double atMillis) {}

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
    return new NetworkCommand.SetConfiguration(key(partition), new Transfer(term, now).toString());
  }

  /**
   * Reads new transfers from the configuration. Call it regularly, even if this replica is not the
   * elector.
   *
   * @param upToDate whether the configuration has everything that was set before this replica
   *     started
   * @param now the wall-clock time
   */
  void readConfiguration(
      Map<String, String> configuration, boolean upToDate, double nowMillis, Instant now) {
    configuration.forEach((key, value) -> {
      Optional<Transfer> transfer = key.startsWith(KEY) ? Transfer.parse(value) : Optional.empty();
      KnownTransfer latest = transferByKey.get(key);
      if (transfer.isEmpty()) {
        transferByKey.remove(key);
      } else if (latest == null || !latest.transfer.equals(transfer.get())) {
        long age = caughtUp ? 0 : Math.max(0, Duration.between(transfer.get().at, now).toMillis());
        transferByKey.put(key, new KnownTransfer(transfer.get(), nowMillis - age));
      }
    });
    caughtUp |= upToDate;
  }

  /** Returns whether SEER must leave a leader in place. */
  boolean isPinned(Leadership leadership, double nowMillis) {
    KnownTransfer latest = transferByKey.get(key(leadership.partition()));
    return latest != null
        && latest.transfer.term == leadership.term()
        && nowMillis - latest.atMillis < PIN_DURATION.toMillis();
  }
}
