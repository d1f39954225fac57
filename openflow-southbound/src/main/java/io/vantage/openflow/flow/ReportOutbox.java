package io.vantage.openflow.flow;

import io.vantage.concurrent.Async;
import io.vantage.concurrent.Backoff;
import io.vantage.model.SwitchInfo;
import io.vantage.model.layout.AppStage;
import io.vantage.model.rule.DesiredKey;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowState;
import io.vantage.network.CommandRejectedException;
import io.vantage.network.Network;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkCommand.ConfirmRevisions;
import io.vantage.network.NetworkCommand.ConfirmRevisions.Span;
import io.vantage.network.NetworkCommand.Report;
import io.vantage.network.NetworkView;
import io.vantage.network.RuleIndex;
import io.vantage.network.UnknownSwitchException;
import io.vantage.network.UserTables;
import io.vantage.network.store.NetworkCommands;
import io.vantage.openflow.session.SwitchContext;
import io.vantage.runtime.apps.Composer;
import io.vantage.runtime.composition.CompositionRules;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Commits reports to the replicated state. A report says whether the switch has added, removed or
 * refused a rule, group or meter. The outbox keeps only the newest report for each key, so its size
 * is limited by the number of keys. Reports are sent in batches, and retried until they are
 * committed. Confined to the switch's event loop.
 */
final class ReportOutbox {
  private static final Logger LOG = LoggerFactory.getLogger(ReportOutbox.class);

  private static final int MAX_BATCH_SIZE = 2_000;
  private static final long QUIET_MILLIS = 3_000;

  private final SwitchContext context;

  /** The newest uncommitted report for each key. */
  private final Map<DesiredKey, Report<DesiredKey>> waiting = new LinkedHashMap<>();

  /** The confirmations of rules that drop, but that packets do not get to yet. */
  private final Map<DesiredKey, Report<DesiredKey>> held = new LinkedHashMap<>();

  private final Backoff backoff = new Backoff(Duration.ofMillis(50), Duration.ofSeconds(2));

  /** Whether a batch of {@link #flush} is in flight. */
  private boolean isFlushing;

  /**
   * Whether a batch of {@link #flushWithNextCommit} is in flight. It does not hold up a flush,
   * which just repeats its reports.
   */
  private boolean isLingering;

  /** Whether {@link #flush} was called, and some of the waiting reports have not been sent yet. */
  private boolean flushRequested;

  private long quietFromMillis = Long.MIN_VALUE;

  ReportOutbox(SwitchContext context) {
    this.context = context;
  }

  /** Adds a report, unless its rule is not stored. Call {@link #flush} to send it. */
  void put(Report<DesiredKey> report) {
    if (report.revision() != UserTables.IMPLIED) {
      DesiredKey key = storedKey(report.key());
      boolean isEarly = report.state() == FlowState.ADDED && isDenialWithoutEffect(key);
      (isEarly ? waiting : held).remove(key);
      (isEarly ? held : waiting).put(key, withKey(report, key));
    }
  }

  /**
   * The table of an app gets packets only after the rules of the other apps have been adapted to
   * it, which takes seconds if they are many. A denial must not count as added before that.
   */
  private boolean isDenialWithoutEffect(DesiredKey key) {
    NetworkView view = context.network().view();
    return key instanceof FlowKey rule
        && AppStage.isOwn(rule.table())
        && view.flow(rule)
            .filter(entry -> entry.state() != FlowState.ADDED && entry.rule().drops())
            .filter(entry -> !entry.rule().owner().equals(Composer.OWNER))
            .filter(entry -> !CompositionRules.isInForce(entry.rule(), view))
            .map(_ -> view.topology().switches().get(rule.dpid()))
            .filter(SwitchInfo::hasAppTables)
            .isPresent();
  }

  /** Sends the confirmations of the denials that have come into force. */
  void release() {
    if (!held.isEmpty()) {
      List.copyOf(held.values()).forEach(this::put);
      flush();
    }
  }

  private DesiredKey storedKey(DesiredKey onSwitch) {
    return onSwitch instanceof FlowKey rule
        ? UserTables.storedKey(context.network().view(), rule)
        : onSwitch;
  }

  /** Returns the stored keys of the rules whose reports have not been committed yet. */
  Stream<FlowKey> rules() {
    return Stream.concat(waiting.keySet().stream(), held.keySet().stream())
        .filter(FlowKey.class::isInstance)
        .map(FlowKey.class::cast);
  }

  /** Returns whether a report for this key has not been committed yet. */
  boolean contains(DesiredKey key) {
    return waiting.containsKey(storedKey(key)) || held.containsKey(storedKey(key));
  }

  /**
   * Sends the waiting reports. If a batch is in flight, they are sent after that batch is
   * committed.
   */
  void flush() {
    flushRequested = !waiting.isEmpty();
    send();
  }

  /**
   * Lets the waiting reports ride on this replica's next log entry, so that they need no commit of
   * their own. This suits short-lived rules, which come in large numbers. The first report after a
   * quiet time is sent at once, because a user may be waiting for it.
   */
  void flushWithNextCommit() {
    long nowMillis = context.clock().millis();
    flushRequested |= nowMillis >= quietFromMillis && !waiting.isEmpty();
    quietFromMillis = nowMillis + QUIET_MILLIS;
    send();
  }

  private void send() {
    boolean lingers = !flushRequested && waiting.size() < MAX_BATCH_SIZE;
    if (isFlushing || (lingers && isLingering) || waiting.isEmpty()) {
      return;
    }
    setInFlight(lingers, true);
    List<Report<DesiredKey>> batch = waiting.values().stream().limit(MAX_BATCH_SIZE).toList();
    flushRequested &= waiting.size() > batch.size();
    Network network = context.network();
    context.whenDone(
        Async.allOf(
            commands(batch).stream()
                .map(each -> lingers ? network.submitWithNext(each) : network.submit(each))
                .toList()),
        receipts -> finishBatch(batch, lingers),
        error -> onBatchFailed(batch, lingers, error));
  }

  private void setInFlight(boolean lingers, boolean isInFlight) {
    if (lingers) {
      isLingering = isInFlight;
    } else {
      isFlushing = isInFlight;
    }
  }

  /** Returns commands that are each small enough to be accepted. */
  private List<NetworkCommand.ForSwitch> commands(List<Report<DesiredKey>> reports) {
    List<Report<FlowKey>> rules = new ArrayList<>();
    List<Report<Integer>> groups = new ArrayList<>();
    List<Report<Integer>> meters = new ArrayList<>();
    List<Long> added = new ArrayList<>();
    List<Long> removed = new ArrayList<>();
    RuleIndex stored = context.network().view().rules(context.dpid());
    for (Report<DesiredKey> report : reports) {
      if (report.key() instanceof Resource.Key key) {
        (key.isGroup() ? groups : meters).add(withKey(report, key.id()));
      } else if (report.state() == FlowState.ADDED) {
        added.add(report.revision());
      } else if (report.state() == FlowState.PENDING_REMOVE
          && stored.isRemoval(report.revision())) {
        removed.add(report.revision());
      } else {
        rules.add(withKey(report, (FlowKey) report.key()));
      }
    }
    List<NetworkCommand.ForSwitch> commands = new ArrayList<>(NetworkCommands.reportFlows(rules));
    if (!added.isEmpty() || !removed.isEmpty()) {
      commands.add(
          new ConfirmRevisions(context.dpid(), Span.covering(added), Span.covering(removed)));
    }
    commands.addAll(NetworkCommands.reportGroups(context.dpid(), groups));
    commands.addAll(NetworkCommands.reportMeters(context.dpid(), meters));
    return commands;
  }

  private static <K> Report<K> withKey(Report<?> original, K key) {
    return new Report<>(
        key, original.revision(), original.state(), original.cause(), original.reason());
  }

  /** Drops the waiting reports, because the new master sends its own. */
  void clear() {
    waiting.clear();
    held.clear();
  }

  private void finishBatch(List<Report<DesiredKey>> batch, boolean lingers) {
    backoff.reset();
    setInFlight(lingers, false);
    for (Report<DesiredKey> report : batch) {
      // Compare by identity, because a newer report may be equal to the committed one.
      waiting.computeIfPresent(report.key(), (key, latest) -> latest == report ? null : latest);
    }
    send();
  }

  private void onBatchFailed(List<Report<DesiredKey>> batch, boolean lingers, Throwable error) {
    if (error instanceof CommandRejectedException || error instanceof UnknownSwitchException) {
      LOG.warn(
          "The cluster rejected the reports for switch {}: {}", context.dpid(), error.getMessage());
      finishBatch(batch, lingers);
      return;
    }
    flushRequested |= !lingers;
    context.after(
        backoff.next(),
        () -> {
          setInFlight(lingers, false);
          send();
        });
  }
}
