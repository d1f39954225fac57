package io.vantage.openflow.flow;

import static com.google.common.base.Preconditions.checkState;

import io.vantage.concurrent.Backoff;
import io.vantage.model.DatapathId;
import io.vantage.model.SwitchInfo;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.DesiredEntry;
import io.vantage.model.rule.DesiredKey;
import io.vantage.model.rule.FailureCause;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.network.Composition;
import io.vantage.network.Egress;
import io.vantage.network.NetworkCommand.Report;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkEvent.Change;
import io.vantage.network.NetworkView;
import io.vantage.openflow.session.SwitchContext;
import io.vantage.southbound.SwitchError;
import io.vantage.southbound.SwitchError.Kind;
import io.vantage.southbound.SwitchGoneException;
import io.vantage.southbound.SwitchMessage;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Installs the desired rules, groups and meters on one switch while this replica is its master, and
 * reports the results to the replicated state. Confined to the switch's event loop, except for
 * {@link #onEvent}.
 *
 * <p>An event only marks a key as changed. The key's desired state is read from the view when it is
 * sent. Only one message per key is in flight, so a reply always belongs to the newest message.
 *
 * <p>Messages are sent in batches that end with a barrier, as fast as the switch handles them. A
 * batch that is not confirmed is sent again after a pause.
 *
 * <p>Many rules at once go into a bundle, if the switch has bundles. One refused rule fails a whole
 * bundle, so a failed bundle is repeated as an ordinary batch. Nothing else is in flight meanwhile,
 * because it would overtake those rules.
 */
public final class FlowProgrammer {
  private static final Logger LOG = LoggerFactory.getLogger(FlowProgrammer.class);

  /** Fewer rules than this are not worth a bundle. */
  private static final int MIN_BUNDLE = 64;

  final FlowLedger ledger;
  final RepairBackoff repairBackoff;
  final BarrierMonitor barriers;
  private final SwitchContext context;
  private final DatapathId dpid;
  private final NetworkView view;
  private final Runnable refusedAsSlave;
  private final ReportOutbox outbox;
  private final FlowWindow window;
  private final Backoff backoff = new Backoff(Duration.ofMillis(20), Duration.ofSeconds(2));

  /**
   * The keys that have changed, in order. Policy apps, such as access lists, rely on their rules
   * being installed in this order.
   */
  private final Queue<DesiredKey> changed = new ConcurrentLinkedQueue<>();

  private final AtomicBoolean egressChanged = new AtomicBoolean();
  private final AtomicBoolean wakeScheduled = new AtomicBoolean();

  private boolean backingOff;
  private boolean bundleInFlight;

  /** Whether the switch has refused a bundle although it accepted all of its rules. */
  private boolean refusesBundles;

  /**
   * Counts how often the ledger was cleared. A failed bundle is not repeated after that, because it
   * may be outdated.
   */
  private int restarts;

  /**
   * Creates the programmer of one switch.
   *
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
    this.barriers = new BarrierMonitor(context);
  }

  /**
   * Called when this replica becomes the master. It sends all rules that are not confirmed. It also
   * sends all groups and meters, because their contents are never read from the switch.
   */
  void start() {
    restarts++;
    ledger.clear();
    repairBackoff.clear();
    ledger.desiredResources().forEach(each -> ledger.markPending(each.key()));
    // A switch deletes the rules that use a group together with the group. If an egress group (see
    // Egress) is being removed, the previous master may have left rules that still use that group.
    // So all rules must be written again before the group is removed.
    boolean rewritesAllRules = Egress.isShrinking(view, dpid);
    (rewritesAllRules ? view.rules(dpid).all() : view.rules(dpid).notAdded())
        .stream()
            .sorted(Comparator.comparingLong(FlowEntry::revision)) // the order of the changes
            .forEach(entry -> ledger.markChanged(entry.rule().key()));
    if (rewritesAllRules) {
      ledger.keepOrder();
    }
    sendPending();
  }

  /**
   * Called when this replica stops being the master. Answers to messages in flight are ignored from
   * now on.
   */
  void stop() {
    restarts++;
    outbox.clear();
    changed.clear();
    ledger.clear();
  }

  /** Handles a change of the replicated network state. Thread-safe. */
  public void onEvent(NetworkEvent event) {
    if (!context.isMaster()) {
      return;
    }
    if (Egress.changedBy(event).filter(dpid::equals).isPresent()) {
      egressChanged.set(true);
      wake();
    }
    switch (event) {
      case NetworkEvent.FlowChanged flow -> {
        onEntryChanged(flow.entry().rule().key(), flow.change(), flow.entry());
        if (flow.entry().state() == FlowState.ADDED
            && Composition.connectsApps(flow.entry().rule())) {
          context.run(outbox::release);
        }
      }
      case NetworkEvent.GroupChanged group ->
          onEntryChanged(
              new Resource.Key(true, group.entry().group().id()), group.change(), group.entry());
      case NetworkEvent.MeterChanged meter ->
          onEntryChanged(
              new Resource.Key(false, meter.entry().meter().id()), meter.change(), meter.entry());
      case NetworkEvent.PartitionRestored restored
          when view.partitionOf(dpid).equals(Optional.of(restored.partition())) ->
          context.run(this::start);
      default -> {}
    }
  }

  private void onEntryChanged(DesiredKey key, Change change, DesiredEntry entry) {
    // Check removed entries too. An earlier master may have reported the removal after this replica
    // wrote the rule again.
    if (change == Change.REMOVED || entry.isPending()) {
      changed.add(key);
      wake();
    }
  }

  /** Schedules the sending of pending changes. One task serves many events. */
  void wake() {
    if (wakeScheduled.compareAndSet(false, true)) {
      context.run(this::processChanges);
    }
  }

  private void processChanges() {
    wakeScheduled.set(false);
    List<DesiredKey> keys = Stream.generate(changed::poll).takeWhile(Objects::nonNull).toList();
    ledger.updateTables(keys);
    if (egressChanged.getAndSet(false)) {
      // This comes first, so that the confirmation of a later change implies that the egress change
      // is installed too.
      ledger.updateEgress();
    }
    keys.forEach(repairBackoff::forget);
    keys.forEach(ledger::markChanged);
    sendPending();
  }

  /** Reports that a rule has expired, which removes it from the desired state. */
  void expired(FlowEntry entry) {
    FlowKey key = entry.rule().key();
    ledger.settle(key, FlowLedger.DELETED);
    outbox.put(Report.removed(key, entry.revision()));
    outbox.flush();
  }

  /**
   * Records that the switch has lost an entry that it had confirmed. If repairs have not helped,
   * the entry is reported as failed until {@link #reportFound} is called.
   *
   * @param how how it was lost, as text for the user
   */
  void reportMissing(DesiredKey key, DesiredEntry entry, String how) {
    if (repairBackoff.isBackingOff(key) && repairBackoff.setLost(key, true)) {
      outbox.put(
          Report.failed(
              key, entry.revision(), FailureCause.NOT_KEPT, "the switch does not keep it: " + how));
      outbox.flush();
    }
  }

  /** Returns whether the switch has confirmed an entry, even if it has lost the entry since. */
  static boolean isConfirmed(DesiredEntry entry) {
    return entry.state() == FlowState.ADDED || entry.cause() == FailureCause.NOT_KEPT;
  }

  /** Reports that the switch lists an entry in its desired form. */
  void reportFound(DesiredKey key, DesiredEntry entry) {
    repairBackoff.setLost(key, false);
    ledger.seen(key, entry.revision());
    outbox.put(Report.added(key, entry.revision()));
    outbox.flushWithNextCommit();
  }

  /**
   * Sends a pending entry again, unless the switch has answered and only the report is not
   * committed yet.
   */
  void resendIfUnreported(DesiredKey key) {
    if (!outbox.contains(key)) {
      ledger.repair(key);
    }
  }

  /**
   * Applies the result of a comparison: removes the unwanted rules, and rewrites the wrong ones.
   */
  void repair(List<FlowKey> wrong, List<FlowKey> unwanted) {
    unwanted.forEach(ledger::markPending);
    // A switch that has restarted drops all packets until its table-miss rules arrive. So these
    // come last, and no rule lets a packet pass before the rules that override it are in place.
    wrong.stream()
        .sorted(Comparator.comparingInt(FlowKey::priority).reversed())
        .forEach(ledger::repair);
    if (wrong.stream().anyMatch(key -> key.priority() == 0)) {
      ledger.keepOrder();
    }
    if (!wrong.isEmpty() || !unwanted.isEmpty()) {
      LOG.info(
          "Switch {}: {} missing or changed rules written, {} unwanted ones removed",
          dpid,
          wrong.size(),
          unwanted.size());
    }
    sendPending();
  }

  /** Sends as many pending changes as the window allows. */
  void sendPending() {
    while (context.isMaster() && !backingOff && !bundleInFlight && ledger.hasPending()) {
      if (context.channel().isCongested()) {
        pause();
        return;
      }
      boolean wantsBundle =
          ledger.pendingRuleCount() >= MIN_BUNDLE
              && !refusesBundles
              && context.channel().hasBundles();
      List<FlowLedger.Change> changes =
          ledger.take(wantsBundle ? window.roomForBundle(isOpenVSwitch()) : window.room());
      if (changes.isEmpty()) {
        return;
      }
      send(changes, wantsBundle && changes.get(0).key() instanceof FlowKey);
    }
  }

  private boolean isOpenVSwitch() {
    SwitchInfo sw = view.topology().switches().get(dpid);
    return sw != null && sw.description().namesOpenVSwitch();
  }

  /**
   * Sends a bundle, and repeats it as an ordinary batch if it fails. That shows which of the rules
   * the switch refuses.
   */
  private CompletableFuture<Map<Integer, SwitchError>> sendBundle(List<SwitchMessage> messages) {
    int restartsBefore = restarts;
    return barriers
        .send(messages, /* asBundle= */ true)
        .thenComposeAsync(
            errors -> {
              if (errors.isEmpty()) {
                return CompletableFuture.completedFuture(errors);
              }
              checkState(restarts == restartsBefore, "the bundle has failed, and is outdated");
              return barriers
                  .send(messages, /* asBundle= */ false)
                  .whenComplete(
                      (refused, failure) -> refusesBundles |= failure == null && refused.isEmpty());
            },
            context.channel().eventLoop());
  }

  private void send(List<FlowLedger.Change> changes, boolean asBundle) {
    List<SwitchMessage> messages = changes.stream().map(FlowLedger.Change::message).toList();
    bundleInFlight = asBundle;
    int size = changes.size();
    long sentAt = window.sent(size);
    context.whenDone(
        asBundle ? sendBundle(messages) : barriers.send(messages, /* asBundle= */ false),
        errors -> {
          bundleInFlight = false;
          window.confirmed(size, sentAt);
          if (context.isMaster()) {
            confirmed(changes, errors);
          }
        },
        error -> {
          bundleInFlight = false;
          window.lost(size);
          if (context.isMaster() && !(error instanceof SwitchGoneException)) {
            LOG.debug("Changes of switch {} not confirmed: {}", dpid, error.toString());
            changes.forEach(change -> ledger.notSent(change.key()));
            pause();
          }
        });
  }

  private void confirmed(List<FlowLedger.Change> changes, Map<Integer, SwitchError> errors) {
    boolean wasRefusedAsSlave = false;
    boolean added = false;
    for (int i = 0; i < changes.size(); i++) {
      FlowLedger.Change change = changes.get(i);
      Optional<SwitchError> error = Optional.ofNullable(errors.get(i));
      if (error.filter(each -> each.kind() == Kind.IS_SLAVE).isPresent()) {
        wasRefusedAsSlave = true;
        ledger.notSent(change.key());
      } else if (ledger.answered(change, error)) {
        change.entry().ifPresent(entry -> report(change, entry, error));

        added |= error.isEmpty() && change.mayUnblockRules();
      }
    }
    if (errors.isEmpty() && changes.stream().allMatch(FlowLedger.Change::isShortLived)) {
      outbox.flushWithNextCommit();
    } else {
      outbox.flush();
    }
    if (added) {
      retryRefused();
    }
    if (wasRefusedAsSlave) {
      refusedAsSlave.run();
      pause();
    } else {
      backoff.reset();
      sendPending();
    }
  }

  /**
   * Reports the switch's answer, unless the view already shows the same result and no other report
   * for the key is waiting.
   */
  private void report(FlowLedger.Change change, DesiredEntry entry, Optional<SwitchError> error) {
    DesiredKey key = change.key();
    long revision = entry.revision();
    if (change.removes()) {
      // If a switch refuses to delete an entry, it would also have refused to add it. So the switch
      // does not have the entry, whether or not the deletion succeeded.
      outbox.put(Report.removed(key, revision));
      return;
    }
    if (error.isPresent() && repairBackoff.isLost(key)) {
      // The error is a more useful reason than "not kept".
      repairBackoff.setLost(key, false);
    } else if (repairBackoff.isLost(key)) {
      return;
    }
    Report<DesiredKey> report =
        error.isEmpty()
            ? Report.added(key, revision)
            : Report.failed(key, revision, cause(error.get()), error.get().explanation());
    // An earlier answer may have been committed since the rule was sent.
    Optional<? extends DesiredEntry> current =
        key instanceof FlowKey rule ? ledger.desiredRule(rule) : change.entry();
    boolean isKnown =
        current
            .filter(stored ->
                stored.state() == report.state() && stored.reason().equals(report.reason()))
            .isPresent();
    if (!isKnown || outbox.contains(key)) {
      outbox.put(report);
    }
  }

  /**
   * Retries the rules that may have been refused because a group or meter was missing. This
   * includes rules whose refusal is not committed yet.
   */
  private void retryRefused() {
    Stream.concat(
            view.rules(dpid).notAdded().stream().map(entry -> entry.rule().key()), outbox.rules())
        .flatMap(ledger::desiredRulesFor)
        .filter(entry -> usesGroupOrMeter(ledger.asSentToSwitch(entry.rule())))
        .toList()
        .forEach(entry -> ledger.repair(entry.rule().key()));
  }

  private static FailureCause cause(SwitchError error) {
    return error.kind() == Kind.TABLE_FULL || error.kind() == Kind.BAD_PORT
        ? FailureCause.REJECTED_TEMPORARILY
        : FailureCause.REJECTED;
  }

  private static boolean usesGroupOrMeter(FlowRule rule) {
    return rule.meter().isPresent() || rule.allActions().anyMatch(Action.ToGroup.class::isInstance);
  }

  private void pause() {
    if (!backingOff) {
      backingOff = true;
      context.after(
          backoff.next(),
          () -> {
            backingOff = false;
            sendPending();
          });
    }
  }
}
