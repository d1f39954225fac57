package io.vantage.openflow.flow;

import io.vantage.model.Action;
import io.vantage.model.DatapathId;
import io.vantage.model.DesiredEntry;
import io.vantage.model.DesiredKey;
import io.vantage.model.FailureCause;
import io.vantage.model.FlowEntry;
import io.vantage.model.FlowKey;
import io.vantage.model.FlowRule;
import io.vantage.model.FlowState;
import io.vantage.network.Egress;
import io.vantage.network.NetworkCommand.Report;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkEvent.Change;
import io.vantage.network.NetworkView;
import io.vantage.openflow.session.Backoff;
import io.vantage.openflow.session.SwitchContext;
import io.vantage.southbound.SwitchError;
import io.vantage.southbound.SwitchError.Kind;
import io.vantage.southbound.SwitchGoneException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Programs the desired rules, groups and meters of one switch while this replica is its master, and
 * reports to the network what became of them. Confined to the switch's event loop, except for
 * {@link #onEvent}.
 *
 * <p>Works on keys, not on events: a changed key is looked up in the view, and its desired state at
 * that time is sent. Only one message per key is in flight, so a reply always belongs to the newest
 * one. Messages go in batches that each end with a barrier, as fast as the switch handles them; a
 * batch that is not confirmed is sent again after a pause.
 */
public final class FlowProgrammer {
  private static final Logger LOG = LoggerFactory.getLogger(FlowProgrammer.class);

  final FlowLedger ledger;
  final RepairBackoff repairBackoff;
  final Barriers barriers;
  private final SwitchContext context;
  private final DatapathId dpid;
  private final NetworkView view;
  private final Runnable refusedAsSlave;
  private final ReportOutbox outbox;
  private final FlowWindow window;
  private final Backoff backoff = new Backoff(Duration.ofMillis(20), Duration.ofSeconds(2));

  /** What has changed in the network, in the order of the changes, on which policies rely. */
  private final Queue<DesiredKey> changed = new ConcurrentLinkedQueue<>();

  private final AtomicBoolean egressChanged = new AtomicBoolean();
  private final AtomicBoolean wakeScheduled = new AtomicBoolean();

  private boolean pausing;

  /**
   * @param refusedAsSlave called when the switch refuses a message because it considers this
   *     replica a slave
   */
  public FlowProgrammer(SwitchContext context, Runnable refusedAsSlave) {
    this.context = context;
    this.dpid = context.dpid();
    this.view = context.network().view();
    this.refusedAsSlave = refusedAsSlave;
    this.outbox = new ReportOutbox(context);
    this.window = new FlowWindow(context.clock());
    this.ledger = new FlowLedger(dpid, view, context.clock(), () -> !changed.isEmpty());
    this.repairBackoff = new RepairBackoff(context.clock());
    this.barriers = new Barriers(context);
  }

  /**
   * Starts a mastership: sends what is not known to be on the switch, and all groups and meters,
   * since a switch is not asked for their contents.
   */
  void start() {
    ledger.clear();
    repairBackoff.clear();
    ledger.desiredResources().forEach(each -> ledger.markPending(each.key()));
    // A switch deletes the rules of a group with it, and the last master may have left such rules.
    boolean rewrites = Egress.isShrinking(view, dpid);
    view.flows(dpid, entry -> entry.state() != FlowState.ADDED || rewrites).stream()
        .sorted(Comparator.comparingLong(FlowEntry::revision)) // the order of the changes
        .forEach(entry -> ledger.markPending(entry.rule().key()));
    if (rewrites) {
      ledger.keepOrder();
    }
    proceed();
  }

  /** Ends a mastership: the answers to what is under way no longer matter. */
  void stop() {
    outbox.clear();
    changed.clear();
    ledger.clear();
  }

  /** Takes a change of the replicated network; thread-safe. */
  public void onEvent(NetworkEvent event) {
    if (!context.isMaster()) {
      return;
    }
    if (Egress.changedBy(event).filter(dpid::equals).isPresent()) {
      egressChanged.set(true);
      wake();
    }
    if (event instanceof NetworkEvent.FlowChanged flow) {
      follow(flow.entry().rule().key(), flow.change(), flow.entry());
    } else if (event instanceof NetworkEvent.GroupChanged group) {
      follow(new Resource.Key(true, group.entry().group().id()), group.change(), group.entry());
    } else if (event instanceof NetworkEvent.MeterChanged meter) {
      follow(new Resource.Key(false, meter.entry().meter().id()), meter.change(), meter.entry());
    } else if (event instanceof NetworkEvent.PartitionRestored restored
        && view.partitionOf(dpid).equals(Optional.of(restored.partition()))) {
      context.run(this::start);
    }
  }

  private void follow(DesiredKey key, Change change, DesiredEntry entry) {
    // A rule whose removal was reported before this mastership may have been written again.
    if (change == Change.REMOVED || isPending(entry)) {
      changed.add(key);
      wake();
    }
  }

  /** Returns whether the switch still has to be told, or has just been told. */
  static boolean isPending(DesiredEntry entry) {
    return entry.state() == FlowState.PENDING_ADD || entry.state() == FlowState.PENDING_REMOVE;
  }

  /** Sends what is pending soon: one task serves many events. */
  void wake() {
    if (wakeScheduled.compareAndSet(false, true)) {
      context.run(this::processChanges);
    }
  }

  private void processChanges() {
    wakeScheduled.set(false);
    List<DesiredKey> keys = Stream.generate(changed::poll).takeWhile(Objects::nonNull).toList();
    if (egressChanged.getAndSet(false)) {
      ledger.followEgress(); // first: a confirmation of what follows then covers this, too
    }
    keys.forEach(repairBackoff::forget);
    keys.forEach(ledger::markPending);
    proceed();
  }

  /** Reports that a rule is gone, so that it is no longer desired. */
  void expired(FlowEntry entry) {
    FlowKey key = entry.rule().key();
    ledger.settle(key, FlowLedger.DELETED);
    outbox.put(Report.removed(key, entry.revision()));
    outbox.flush();
  }

  /**
   * Takes note that the switch lacks what it has confirmed. If repairs have not helped, that is
   * reported as a failure, until it is {@link #found}.
   *
   * @param how it went missing, for the user
   */
  void missed(DesiredKey key, DesiredEntry entry, String how) {
    if (repairBackoff.isBackingOff(key) && repairBackoff.setLost(key, true)) {
      outbox.put(
          Report.failed(
              key, entry.revision(), FailureCause.NOT_KEPT, "the switch does not keep it: " + how));
      outbox.flushThrottled();
    }
  }

  /** Returns whether the switch has confirmed an entry, whether or not it has kept it. */
  static boolean isConfirmed(DesiredEntry entry) {
    return entry.state() == FlowState.ADDED || entry.cause() == FailureCause.NOT_KEPT;
  }

  /** Reports that the switch lists something as it is desired. */
  void found(DesiredKey key, DesiredEntry entry) {
    repairBackoff.setLost(key, false);
    ledger.seen(key, entry.revision());
    outbox.put(Report.added(key, entry.revision()));
    outbox.flushThrottled();
  }

  /** Writes or removes something again, unless only the report on it is still to be committed. */
  void finish(DesiredKey key) {
    if (!outbox.contains(key)) {
      ledger.repair(key);
    }
  }

  /** Acts on the result of a comparison: writes rules again, after removing others. */
  void repair(List<FlowKey> wrong, List<FlowKey> unwanted) {
    unwanted.forEach(ledger::markPending);
    wrong.forEach(ledger::repair);
    if (!wrong.isEmpty() || !unwanted.isEmpty()) {
      LOG.info(
          "Switch {}: {} missing or changed rules written, {} unwanted ones removed",
          dpid,
          wrong.size(),
          unwanted.size());
    }
    proceed();
  }

  /** Sends what is pending, as far as there is room. */
  void proceed() {
    while (context.isMaster() && !pausing && ledger.hasPending()) {
      if (context.channel().isCongested()) {
        pause();
        return;
      }
      List<FlowLedger.Change> changes = ledger.take(window.room());
      if (changes.isEmpty()) {
        return;
      }
      send(changes);
    }
  }

  private void send(List<FlowLedger.Change> changes) {
    int size = changes.size();
    long sentAt = window.sent(size);
    context.whenDone(
        barriers.send(changes.stream().map(FlowLedger.Change::message).toList()),
        errors -> {
          window.confirmed(size, sentAt);
          if (context.isMaster()) {
            confirmed(changes, errors);
          }
        },
        error -> {
          window.lost(size);
          if (context.isMaster() && !(error instanceof SwitchGoneException)) {
            LOG.debug("Changes of switch {} not confirmed: {}", dpid, error.toString());
            changes.forEach(change -> ledger.notSent(change.key()));
            pause();
          }
        });
  }

  private void confirmed(List<FlowLedger.Change> changes, Map<Integer, SwitchError> errors) {
    boolean slave = false;
    boolean added = false;
    for (int i = 0; i < changes.size(); i++) {
      FlowLedger.Change change = changes.get(i);
      Optional<SwitchError> error = Optional.ofNullable(errors.get(i));
      if (error.filter(each -> each.kind() == Kind.IS_SLAVE).isPresent()) {
        slave = true;
        ledger.notSent(change.key());
      } else if (ledger.answered(change, error)) {
        change.entry().ifPresent(entry -> report(change, entry, error));
        added |= error.isEmpty() && change.mayUnblockRules();
      }
    }
    if (changes.stream().allMatch(FlowLedger.Change::isShortLived)) {
      outbox.flushThrottled();
    } else {
      outbox.flush();
    }
    if (added) {
      retryRefused();
    }
    if (slave) {
      refusedAsSlave.run();
      pause();
    } else {
      backoff.reset();
      proceed();
    }
  }

  /** Reports an answer, unless the network knows it and no earlier one is on its way there. */
  private void report(FlowLedger.Change change, DesiredEntry entry, Optional<SwitchError> error) {
    DesiredKey key = change.key();
    long revision = entry.revision();
    if (change.removes()) {
      // The switch refuses to delete only what it refused to add, so it is not there.
      outbox.put(Report.removed(key, revision));
      return;
    }
    if (error.isPresent() && repairBackoff.isLost(key)) {
      repairBackoff.setLost(key, false); // now there is a better reason
    } else if (repairBackoff.isLost(key)) {
      return;
    }
    Report<DesiredKey> report =
        error.isEmpty()
            ? Report.added(key, revision)
            : Report.failed(key, revision, cause(error.get()), error.get().text());
    // An earlier answer may have been committed since the rule was sent.
    Optional<? extends DesiredEntry> current =
        key instanceof FlowKey rule ? view.flow(rule) : change.entry();
    boolean isKnown =
        current
            .filter(now -> now.state() == report.state() && now.reason().equals(report.reason()))
            .isPresent();
    if (!isKnown || outbox.contains(key)) {
      outbox.put(report);
    }
  }

  /**
   * Retries rules that may have been refused because a group or meter was missing, also those of
   * which the refusal is not committed yet.
   */
  private void retryRefused() {
    for (FlowEntry entry : view.flows(dpid)) {
      FlowKey key = entry.rule().key();
      if (usesGroupOrMeter(ledger.onSwitch(entry.rule()))
          && (entry.state() != FlowState.ADDED || outbox.contains(key))) {
        ledger.repair(key);
      }
    }
  }

  private static FailureCause cause(SwitchError error) {
    return error.kind() == Kind.TABLE_FULL || error.kind() == Kind.BAD_PORT
        ? FailureCause.REJECTED_TEMPORARILY
        : FailureCause.REJECTED;
  }

  private static boolean usesGroupOrMeter(FlowRule rule) {
    return rule.meter().isPresent()
        || rule.actions().stream().anyMatch(Action.ToGroup.class::isInstance);
  }

  private void pause() {
    if (!pausing) {
      pausing = true;
      context.after(
          backoff.next(),
          () -> {
            pausing = false;
            proceed();
          });
    }
  }
}
