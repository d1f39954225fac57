package io.vantage.openflow.flow;

import io.vantage.concurrent.Async;
import io.vantage.model.DesiredKey;
import io.vantage.model.FlowKey;
import io.vantage.network.CommandRejectedException;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkCommand.Report;
import io.vantage.network.NetworkCommands;
import io.vantage.network.UnknownSwitchException;
import io.vantage.openflow.session.Backoff;
import io.vantage.openflow.session.SwitchContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Commits reports to the replicated state. A report says whether the switch has added, removed or
 * refused a rule, group or meter. The outbox keeps only the newest report for each key, so its size
 * is limited by the number of keys. Reports are sent in batches, one batch at a time, and retried
 * until they are committed. Confined to the switch's event loop.
 */
final class ReportOutbox {
  private static final Logger LOG = LoggerFactory.getLogger(ReportOutbox.class);

  private static final int MAX_BATCH_SIZE = 500;
  private static final Duration THROTTLE_INTERVAL = Duration.ofMillis(250);

  private final SwitchContext context;

  /** The newest uncommitted report for each key. */
  private final Map<DesiredKey, Report<DesiredKey>> waiting = new LinkedHashMap<>();

  private final Backoff backoff = new Backoff(Duration.ofMillis(50), Duration.ofSeconds(2));

  private boolean batchInFlight;

  /** Whether {@link #flush} was called, and some of the waiting reports have not been sent yet. */
  private boolean flushRequested;

  /** Whether {@link #flushThrottled} has sent reports within the last interval. */
  private boolean throttling;

  ReportOutbox(SwitchContext context) {
    this.context = context;
  }

  /** Adds a report. Call {@link #flush} to send it. */
  void put(Report<DesiredKey> report) {
    waiting.put(report.key(), report);
  }

  /** Returns whether a report for this key has not been committed yet. */
  boolean contains(DesiredKey key) {
    return waiting.containsKey(key);
  }

  /**
   * Sends the waiting reports. If a batch is in flight, they are sent after that batch is
   * committed.
   */
  void flush() {
    flushRequested = true;
    send();
  }

  /**
   * Sends the waiting reports, but at most four times a second. This suits short-lived rules, which
   * come in large numbers.
   */
  void flushThrottled() {
    if (!throttling) {
      throttling = true;
      context.after(THROTTLE_INTERVAL, this::endThrottling);
      send();
    }
  }

  private void endThrottling() {
    throttling = false;
    if (!waiting.isEmpty()) {
      flushThrottled();
    }
  }

  private void send() {
    if (batchInFlight || waiting.isEmpty()) {
      return;
    }
    batchInFlight = true;
    List<Report<DesiredKey>> batch = waiting.values().stream().limit(MAX_BATCH_SIZE).toList();
    flushRequested &= waiting.size() > batch.size();
    context.whenDone(
        Async.allOf(commands(batch).stream().map(context.network()::submit).toList()),
        receipts -> finishBatch(batch),
        error -> onBatchFailed(batch, error));
  }

  /** Returns commands that are each small enough to be accepted. */
  private List<NetworkCommand> commands(List<Report<DesiredKey>> reports) {
    List<Report<FlowKey>> rules = new ArrayList<>();
    List<Report<Integer>> groups = new ArrayList<>();
    List<Report<Integer>> meters = new ArrayList<>();
    for (Report<DesiredKey> report : reports) {
      if (report.key() instanceof Resource.Key key) {
        (key.isGroup() ? groups : meters).add(withKey(report, key.id()));
      } else {
        rules.add(withKey(report, (FlowKey) report.key()));
      }
    }
    List<NetworkCommand> commands = new ArrayList<>(NetworkCommands.reportFlows(rules));
    if (!groups.isEmpty()) {
      commands.add(new NetworkCommand.ReportGroups(context.dpid(), groups));
    }
    if (!meters.isEmpty()) {
      commands.add(new NetworkCommand.ReportMeters(context.dpid(), meters));
    }
    return commands;
  }

  private static <K> Report<K> withKey(Report<?> original, K key) {
    return new Report<>(
        key, original.revision(), original.state(), original.cause(), original.reason());
  }

  /** Drops the waiting reports, because the new master sends its own. */
  void clear() {
    waiting.clear();
  }

  private void finishBatch(List<Report<DesiredKey>> batch) {
    backoff.reset();
    batchInFlight = false;
    for (Report<DesiredKey> report : batch) {
      // Compare by identity, because a newer report may be equal to the committed one.
      waiting.computeIfPresent(report.key(), (key, latest) -> latest == report ? null : latest);
    }
    if (flushRequested || !throttling) {
      send();
    }
  }

  private void onBatchFailed(List<Report<DesiredKey>> batch, Throwable error) {
    if (error instanceof CommandRejectedException || error instanceof UnknownSwitchException) {
      LOG.warn(
          "The cluster rejected the reports for switch {}: {}", context.dpid(), error.getMessage());
      finishBatch(batch);
      return;
    }
    context.after(
        backoff.next(),
        () -> {
          batchInFlight = false;
          send();
        });
  }
}
