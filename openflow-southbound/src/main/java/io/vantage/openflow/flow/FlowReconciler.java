package io.vantage.openflow.flow;

import static java.util.stream.Collectors.toSet;

import com.google.common.hash.Hashing;
import io.vantage.model.DatapathId;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.counters.Counters;
import io.vantage.model.counters.EntryCounters;
import io.vantage.model.counters.FlowCounters;
import io.vantage.model.counters.FlowRemoved;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkView;
import io.vantage.openflow.session.MemoryLimit;
import io.vantage.openflow.session.SwitchContext;
import io.vantage.southbound.Cookies;
import io.vantage.southbound.SwitchChannel;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically compares the desired rules with the rules on one switch, and repairs the
 * differences. It also starts and stops the {@link FlowProgrammer} when mastership changes.
 * Confined to the switch's event loop.
 *
 * <p>A switch that has not had a master yet is compared immediately. Other switches wait for the
 * next interval, because the previous master has already compared their rules, and a new leader has
 * more urgent work.
 */
public final class FlowReconciler {
  /** Time between two comparisons of a switch that answers fast. */
  public static final Duration INTERVAL = Duration.ofSeconds(5);

  private static final Logger LOG = LoggerFactory.getLogger(FlowReconciler.class);

  /** A switch that has had a master for this long has been compared at least once. */
  private static final int COMPARED_SECONDS = 3;

  /** The approximate number of rules that a replica reads per interval, from all its switches. */
  public static final int RULES_PER_INTERVAL = 50_000;

  private static final long MIN_REINSTALL_INTERVAL_MILLIS = 500;

  private final SwitchContext context;
  private final DatapathId dpid;
  private final NetworkView view;
  private final FlowProgrammer programmer;
  private final FlowLedger ledger;
  private final RepairBackoff repairBackoff;
  private final TableComparison comparison;
  private final MemoryLimit.Allocation listedRulesMemory;

  /** The rules last found on the switch while this replica is its master. */
  private volatile Optional<Counters<FlowCounters>> lastListedRules = Optional.empty();

  private boolean reinstallScheduled;
  private long reinstalledAtMillis = -MIN_REINSTALL_INTERVAL_MILLIS;

  /**
   * Counts the changes of mastership, so that replies from an earlier mastership can be ignored.
   */
  private int mastershipCount;

  private int secondsWithMaster;
  private boolean comparing;
  private boolean repeatRequested;
  private int intervalsToSkip;

  /** The number of intervals from one comparison of the switch to the next. */
  private int intervalsPerComparison = 1;

  private long intervals;

  public FlowReconciler(SwitchContext context, FlowProgrammer programmer, MemoryLimit memory) {
    this.listedRulesMemory = memory.newAllocation(() -> lastListedRules = Optional.empty());
    this.context = context;
    this.dpid = context.dpid();
    this.view = context.network().view();
    this.programmer = programmer;
    this.ledger = programmer.ledger;
    this.repairBackoff = programmer.repairBackoff;
    this.comparison = new TableComparison(view, programmer);
    context.paced(INTERVAL, this::onInterval);
  }

  /**
   * Compares the switch less often if there are many rules.
   *
   * @param rules the number of rules that this replica last read from all its switches
   */
  public void adjustInterval(long rules) {
    intervalsPerComparison = (int) (1 + rules / RULES_PER_INTERVAL);
  }

  /**
   * Starts the periodic comparison. After a slow reply, it pauses for as long as the reply took, so
   * that the switch has time for other work.
   */
  private void onInterval() {
    if (comparing) {
      intervalsToSkip++;
    } else if (intervalsToSkip > 0) {
      intervalsToSkip--;
    } else if (Math.floorMod(
            Hashing.murmur3_32_fixed().hashLong(dpid.value()).asInt() + intervals++,
            intervalsPerComparison)
        == 0) {
      reconcile();
    }
  }

  /**
   * Counts how long the switch and the network have had masters. Call it every second, or less
   * often in a large network, whose switches need longer to connect.
   *
   * @param hasMaster whether the switch has a master
   * @param allHaveMasters whether every partition has a leader, and every known switch has a master
   */
  public void tick(boolean hasMaster, boolean allHaveMasters) {
    if (hasMaster) {
      secondsWithMaster++;
    }
    if (allHaveMasters && comparison.leftovers.tick()) {
      reconcile();
    }
  }

  /** Called when this replica becomes the master. */
  public void start() {
    mastershipCount++;
    comparing = false;
    // Do not skip any interval, because this counter may date from before this mastership.
    intervalsToSkip = 0;
    comparison.start();
    programmer.start();
    // The previous master may have been rewriting rules after a change of the switch's Egress. The
    // replicated state does not show whether it finished.
    if (secondsWithMaster < COMPARED_SECONDS || ledger.adaptsRules()) {
      reconcile();
    }
  }

  /** Called when this replica stops being the master. */
  public void stop() {
    mastershipCount++;
    programmer.stop();
    lastListedRules = Optional.empty();
    listedRulesMemory.setBytes(0);
  }

  /** Returns the approximate memory that a listed rule takes. */
  private static long bytes(FlowCounters listed) {
    int parts = listed.rule().match().fields().size() + listed.rule().actions().size();
    return 200
        + 50L * parts
        + 100L * (listed.unknownFields().size() + listed.unknownActions().size());
  }

  /** Returns the rules last read from the switch, if this replica is its master. Thread-safe. */
  public Optional<Counters<FlowCounters>> lastListedRules() {
    return lastListedRules;
  }

  /** Handles a change of the replicated network state. Thread-safe. */
  public void onEvent(NetworkEvent event) {
    programmer.onEvent(event);
  }

  /** Handles a flow-removed message. */
  public void flowRemoved(FlowRemoved removed) {
    if (!context.isMaster() || !Cookies.isReplicated(removed.cookie())) {
      return;
    }
    FlowKey key = removed.key();
    Optional<FlowEntry> entry = ledger.desiredRule(key);
    boolean isUnchanged = ledger.isUnchangedSince(key, ledger.sequence());
    if (entry.isEmpty() || !isUnchanged || !isCurrentRule(removed, entry.get(), key)) {
      return;
    }
    FlowRule rule = entry.get().rule();
    int timeout =
        switch (removed.reason()) {
          case IDLE_TIMEOUT -> rule.idleTimeoutSeconds();
          case HARD_TIMEOUT -> rule.hardTimeoutSeconds();
          case DELETE, GROUP_DELETE -> 0;
        };
    if (ledger.mayHaveExpired(key, timeout)) {
      programmer.expired(entry.get());
    } else if (rule.owner().equals(BaseRules.OWNER)
        && removed.reason() == FlowRemoved.Reason.DELETE) {
      reinstallAllRules();
    } else if (removed.reason() == FlowRemoved.Reason.GROUP_DELETE
        && !repairBackoff.isBackingOff(key)) {
      // Somebody else has deleted the group, and its rules with it.
      reconcile();
    } else {
      programmer.reportMissing(
          key, entry.get(), "it is removed again and again (" + removed.reason() + ")");
      if (repairBackoff.allows(key)) {
        // If the back-off does not allow the repair yet, a later comparison repairs the rule.
        ledger.repair(key);
        programmer.wake();
      }
    }
  }

  /**
   * Writes all rules again after somebody has emptied a table, for example with {@code ovs-ofctl
   * del-flows}. The back-off of single rules does not apply, because a switch is useless without
   * its {@link BaseRules}, and unsafe without its access list. Instead, this method rewrites the
   * rules at most twice a second.
   */
  private void reinstallAllRules() {
    if (reinstallScheduled) {
      return;
    }
    reinstallScheduled = true;
    long sinceLast = Math.abs(context.clock().millis() - reinstalledAtMillis);
    context.after(
        Duration.ofMillis(Math.max(0, MIN_REINSTALL_INTERVAL_MILLIS - sinceLast)),
        () -> {
          reinstallScheduled = false;
          reinstalledAtMillis = context.clock().millis();
          repairBackoff.clear();
          reconcile();
        });
  }

  /**
   * Returns whether the message is about the current rule, and not about one that has been replaced
   * or is being removed.
   */
  private boolean isCurrentRule(FlowRemoved removed, FlowEntry entry, FlowKey key) {
    boolean onSwitch =
        FlowProgrammer.isConfirmed(entry)
            || (entry.state() == FlowState.PENDING_ADD && ledger.isSettled(key, entry.revision()));
    return onSwitch && Cookies.replicated(entry.rule()).cookie() == removed.cookie();
  }

  /** Starts a comparison now, or after the current one. */
  public void reconcile() {
    if (!context.isMaster()) {
      return;
    }
    if (comparing) {
      repeatRequested = true;
      return;
    }
    comparing = true;
    repeatRequested = false;
    // Entries that are written from now on are left out of the comparison.
    long since = ledger.sequence();
    compareIds(
        /* groups= */ true,
        since,
        () -> compareIds(/* groups= */ false, since, () -> compareRules(since)));
  }

  /**
   * Compares the IDs of the groups (or of the meters, if {@code groups} is false), and then runs
   * {@code then}. If the switch refuses to list them, its rules are still compared.
   */
  private void compareIds(boolean groups, long since, Runnable then) {
    SwitchChannel channel = context.channel();
    boolean hasNone = (groups ? view.groups(dpid) : view.meters(dpid)).isEmpty();
    if (hasNone || channel.version() == OpenFlowVersion.OF_1_0) {
      then.run();
    } else {
      read(
          groups ? channel.groupStatistics() : channel.meterStatistics(),
          listed ->
              comparison.compareIds(
                  groups, listed.stream().map(EntryCounters::id).collect(toSet()), since),
          then);
    }
  }

  private void compareRules(long since) {
    read(
        context.channel().flowStatistics(),
        listed -> {
          lastListedRules = Optional.of(new Counters<>(context.clock().instant(), listed));
          listedRulesMemory.setBytes(listed.stream().mapToLong(FlowReconciler::bytes).sum());
          comparison.compareRules(listed, since);
        },
        this::finishComparison);
  }

  /**
   * Waits for statistics and then continues, even if the request fails. Does nothing if mastership
   * has changed meanwhile.
   */
  private <T> void read(CompletionStage<T> request, Consumer<T> answered, Runnable then) {
    int started = mastershipCount;
    context.whenDone(
        request,
        answer -> {
          if (started == mastershipCount) {
            answered.accept(answer);
            then.run();
          }
        },
        error -> {
          if (started == mastershipCount) {
            LOG.debug("Statistics of switch {} not read: {}", dpid, error.toString());
            then.run();
          }
        });
  }

  private void finishComparison() {
    comparing = false;
    if (repeatRequested) {
      reconcile();
    }
  }
}
