package io.vantage.openflow.flow;

import static java.util.stream.Collectors.toSet;

import com.google.common.collect.Iterables;
import com.google.common.hash.Hashing;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.counters.Counters;
import io.vantage.model.counters.EntryCounters;
import io.vantage.model.counters.FlowCounters;
import io.vantage.model.counters.FlowRemoved;
import io.vantage.model.rule.FailureCause;
import io.vantage.model.rule.Field;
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
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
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
 *
 * <p>A switch may have leftover Vantage rules that this cluster does not know, for example from
 * another cluster, or from before this cluster lost its data. Leftovers still carry traffic, so
 * they stay until all switches have had time to connect and the links are known. Ingress rules,
 * which match packets from an edge port, are deleted first. The next packet of each flow then goes
 * to the controller, which learns the sender and installs a new path. The remaining leftovers are
 * deleted last.
 */
public final class FlowReconciler {
  /** Time between two comparisons of a switch that answers fast. */
  public static final Duration INTERVAL = Duration.ofSeconds(5);

  private static final Logger LOG = LoggerFactory.getLogger(FlowReconciler.class);

  /** A switch that has had a master for this long has been compared at least once. */
  private static final int COMPARED_SECONDS = 3;

  /** The approximate number of rules that a replica reads per interval, from all its switches. */
  public static final int RULES_PER_INTERVAL = 50_000;

  /**
   * The time that all switches get to connect. Open vSwitch waits up to 8 s between attempts to
   * connect.
   */
  private static final int ALL_CONNECTED_SECONDS = 10;

  private static final long MIN_REINSTALL_INTERVAL_MILLIS = 500;

  private static final String NOT_LISTED_REASON =
      "it is confirmed, but missing from the switch's statistics";

  private final SwitchContext context;
  private final DatapathId dpid;
  private final NetworkView view;
  private final FlowProgrammer programmer;
  private final FlowLedger ledger;
  private final RepairBackoff repairBackoff;
  private final MemoryLimit.Allocation listedRulesMemory;

  /** The rules last found on the switch while this replica is its master. */
  private volatile Optional<Counters<FlowCounters>> lastListedRules = Optional.empty();

  private boolean reinstallScheduled;
  private long reinstalledAtMillis = -MIN_REINSTALL_INTERVAL_MILLIS;

  /**
   * Counts the changes of mastership, so that replies from an earlier mastership can be ignored.
   */
  private int mastershipCount;

  private long sequenceAtLastComparison;
  private int secondsWithMaster;
  private int secondsWithAllMasters;
  private Predicate<FlowKey> mayRemoveLeftover = key -> false;
  private boolean keepsLeftovers;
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
    if (allHaveMasters && ++secondsWithAllMasters % ALL_CONNECTED_SECONDS == 0) {
      mayRemoveLeftover =
          secondsWithAllMasters == ALL_CONNECTED_SECONDS ? this::isIngressRule : key -> true;
      if (keepsLeftovers) {
        reconcile();
      }
    }
  }

  /** Returns whether the rule matches packets from a port that is not linked to another switch. */
  private boolean isIngressRule(FlowKey key) {
    return key.match()
        .get(Field.IN_PORT)
        .map(in -> new ConnectPoint(dpid, in.number()))
        .filter(
            in -> view.topology().linksTo(dpid).stream().noneMatch(link -> link.to().equals(in)))
        .isPresent();
  }

  /** Called when this replica becomes the master. */
  public void start() {
    mastershipCount++;
    comparing = false;
    // Do not skip any interval, because this counter may date from before this mastership.
    intervalsToSkip = 0;
    sequenceAtLastComparison = ledger.sequence();
    programmer.start();
    // The previous master may have been rewriting rules after a change of the switch's Egress. The
    // replicated state does not show whether it finished.
    if (secondsWithMaster < COMPARED_SECONDS || ledger.hasEgress()) {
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
    Optional<FlowEntry> entry = view.flow(key);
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
              compareIds(groups, listed.stream().map(EntryCounters::id).collect(toSet()), since),
          then);
    }
  }

  /**
   * Rewrites the groups or meters that the switch should have but does not list. Refused ones are
   * retried too, because there may be room for them now, or the groups that they refer to may exist
   * now.
   *
   * <p>Only the IDs are compared, not the contents. Unknown groups and meters stay, because a
   * switch does not record who owns them, so they may belong to another controller.
   */
  private void compareIds(boolean groups, Set<Integer> listed, long since) {
    for (Resource each : ledger.desiredResources()) {
      Resource.Key key = each.key();
      boolean exists = listed.contains(key.id());
      boolean isAsDesired = exists && each.entry().state() == FlowState.ADDED;
      if (key.isGroup() == groups && !isAsDesired && ledger.isUnchangedSince(key, since)) {
        if (each.entry().isPending()) {
          programmer.resendIfUnreported(key);
        } else if (exists && repairBackoff.isLost(key)) {
          programmer.reportFound(key, each.entry());
        } else {
          repair(each, exists);
        }
      }
    }
    programmer.sendPending();
  }

  private void repair(Resource resource, boolean exists) {
    if (FlowProgrammer.isConfirmed(resource.entry())) {
      programmer.reportMissing(resource.key(), resource.entry(), NOT_LISTED_REASON);
    }
    if (repairBackoff.allows(resource.key())) {
      ledger.settle(resource.key(), exists ? FlowLedger.PRESENT : FlowLedger.DELETED);
      ledger.markPending(resource.key());
    }
  }

  private void compareRules(long since) {
    read(
        context.channel().flowStatistics(),
        listed -> compareRules(listed, since),
        this::finishComparison);
  }

  /**
   * Compares the desired rules with the flow statistics, and repairs the differences. It ignores
   * rules that have changed since the statistics were requested, and rules whose cookie is not that
   * of a replicated rule.
   *
   * @param since the value of {@link FlowLedger#sequence} when the statistics were requested
   */
  private void compareRules(List<FlowCounters> listed, long since) {
    lastListedRules = Optional.of(new Counters<>(context.clock().instant(), listed));
    listedRulesMemory.setBytes(listed.stream().mapToLong(FlowReconciler::bytes).sum());
    Map<FlowKey, FlowRule> onSwitch = new HashMap<>(listed.size() * 4 / 3 + 1);
    boolean switchIsEmpty = true;
    for (FlowCounters flow : Iterables.filter(listed, FlowCounters::isFullyDecoded)) {
      FlowKey key = flow.rule().key();
      onSwitch.put(key, flow.rule());
      switchIsEmpty &=
          !Cookies.isReplicated(flow.rule().cookie())
              || !ledger.isUnchangedSince(key, sequenceAtLastComparison);
    }
    programmer.barriers.listed(onSwitch);
    ledger.prune(since);
    List<FlowEntry> missing = new ArrayList<>();
    List<FlowKey> wrong = new ArrayList<>();
    List<FlowKey> unwanted = new ArrayList<>();
    for (FlowEntry entry : view.flows(dpid)) {
      FlowKey key = entry.rule().key();
      FlowRule installed = onSwitch.remove(key);
      if (ledger.isUnchangedSince(key, since)) {
        compareRule(entry, installed, switchIsEmpty, wrong, unwanted);
        if (installed == null
            && FlowProgrammer.isConfirmed(entry)
            && ledger.isUnchangedSince(key, since)) {
          // The ledger is checked again, because compareRule may have marked the rule as expired.
          missing.add(entry);
        }
      } else if (isAlreadyInstalled(entry, installed) && ledger.skip(key, since)) {
        programmer.reportFound(key, entry);
      }
    }
    onSwitch.forEach(
        (key, rule) -> {
          if (Cookies.isReplicated(rule.cookie()) && ledger.isUnchangedSince(key, since)) {
            unwanted.add(key);
          }
        });
    // An unwanted rule may be a missing rule that the switch has stored in a different form.
    if (unwanted.isEmpty()) {
      missing.forEach(
          entry -> programmer.reportMissing(entry.rule().key(), entry, NOT_LISTED_REASON));
    }
    keepsLeftovers = unwanted.removeIf(mayRemoveLeftover.negate());
    unwanted.removeIf(key -> !repairBackoff.allows(key));
    wrong.removeIf(key -> !repairBackoff.allows(key) && unwanted.isEmpty());
    programmer.repair(wrong, unwanted);
    repairBackoff.decay(key -> ledger.isUnchangedSince(key, since));
    sequenceAtLastComparison = ledger.sequence();
  }

  /**
   * Compares one desired rule with the installed one, which is null if it is missing.
   *
   * <p>A missing rule with a timeout counts as expired, because its flow-removed message may have
   * been lost during a change of master. There are two exceptions, in which the rule is written
   * again: the rule is too young to have expired, or the switch has no rules at all, which means
   * that it was restarted or cleared.
   *
   * <p>A rejected rule is retried only if the table was full or a port was missing.
   *
   * @param switchIsEmpty whether the switch has no replicated rules, except those written since the
   *     last comparison
   * @param wrong receives the rules that are missing or differ
   * @param unwanted receives the rules that must be removed
   */
  private void compareRule(
      FlowEntry entry,
      FlowRule installed,
      boolean switchIsEmpty,
      List<FlowKey> wrong,
      List<FlowKey> unwanted) {
    FlowRule rule = entry.rule();
    FlowKey key = rule.key();
    if (entry.isPending()) {
      programmer.resendIfUnreported(key);
    } else if (isAsDesired(rule, installed)) {
      if (entry.state() == FlowState.ADDED && !repairBackoff.isLost(key)) {
        ledger.seen(key, entry.revision());
      } else {
        // The switch now keeps the rule, or a former master reported a failure late.
        programmer.reportFound(key, entry);
      }
    } else if (FlowProgrammer.isConfirmed(entry)) {
      if (installed == null
          && !switchIsEmpty
          && (ledger.mayHaveExpired(key, rule.idleTimeoutSeconds())
              || ledger.mayHaveExpired(key, rule.hardTimeoutSeconds()))) {
        programmer.expired(entry);
      } else {
        wrong.add(key);
      }
    } else if (installed != null && Cookies.isReplicated(installed.cookie())) {
      // The switch rejected the latest version of the rule, and still has the previous one.
      unwanted.add(key);
    } else if (rule.hasTimeout()) {
      // Drop the rejected rule. If the flow still exists, its next packet makes the app add it
      // again.
      programmer.expired(entry);
    } else if (entry.cause() == FailureCause.REJECTED_TEMPORARILY) {
      wrong.add(key);
    }
  }

  private boolean isAsDesired(FlowRule rule, FlowRule installed) {
    return installed != null
        && ledger.asSentToSwitch(rule).withoutOwner().equals(installed.withoutOwner());
  }

  /**
   * Returns whether a pending rule is already installed and need not be written. A rule with a
   * timeout is always written, because that restarts the timeout.
   */
  private boolean isAlreadyInstalled(FlowEntry entry, FlowRule installed) {
    FlowRule rule = entry.rule();
    return entry.state() == FlowState.PENDING_ADD
        && !rule.hasTimeout()
        && isAsDesired(rule, installed);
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
