package io.vantage.openflow.flow;

import static java.util.stream.Collectors.toSet;

import com.google.common.collect.Iterables;
import com.google.common.hash.Hashing;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.EntryCounters;
import io.vantage.model.FailureCause;
import io.vantage.model.Field;
import io.vantage.model.FlowCounters;
import io.vantage.model.FlowEntry;
import io.vantage.model.FlowKey;
import io.vantage.model.FlowRule;
import io.vantage.model.FlowState;
import io.vantage.model.OpenFlowVersion;
import io.vantage.network.NetworkView;
import io.vantage.openflow.session.MemoryLimit;
import io.vantage.openflow.session.SwitchContext;
import io.vantage.southbound.Cookies;
import io.vantage.southbound.SwitchChannel;
import io.vantage.southbound.SwitchListener.FlowRemoved;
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
 * Starts and stops the programming of one switch with mastership, and periodically compares the
 * desired rules with those on the switch. A switch that has not had a master yet is compared
 * immediately. Others were compared by the master before, and a new leader has more urgent work
 * than reading all rules of all its switches. Confined to the switch's event loop.
 *
 * <p>A switch may come with rules of ours that this cluster does not know: those of another
 * cluster, or of this one before it lost its data. They carry traffic, so they stay until every
 * switch has had time to connect and links are known. The first to be deleted are those that take
 * packets into the network: the next packet then goes to the controller, which learns its sender
 * and sets up its path. Those further along the path that new rules have not replaced by then are
 * deleted last.
 */
public final class FlowReconciler {
  /** Time between two comparisons of a switch that answers fast. */
  public static final Duration INTERVAL = Duration.ofSeconds(5);

  private static final Logger LOG = LoggerFactory.getLogger(FlowReconciler.class);

  /** A switch that has been served for so long was compared by its master. */
  private static final int COMPARED_SECONDS = 3;

  /** About so many rules does a replica read in an interval, from all its switches together. */
  public static final int RULES_PER_INTERVAL = 50_000;

  /** Open vSwitch waits up to 8 s between attempts to connect. */
  private static final int ALL_CONNECTED_SECONDS = 10;

  private static final long BETWEEN_REFILLS_MILLIS = 500;

  private static final String UNLISTED =
      "it is confirmed, but missing from the switch's statistics";

  private final SwitchContext context;
  private final DatapathId dpid;
  private final NetworkView view;
  private final FlowProgrammer programmer;
  private final FlowLedger ledger;
  private final RepairBackoff repairBackoff;
  private final MemoryLimit.Share foundMemory;

  /** The rules last found on the switch while this replica is its master. */
  private volatile Optional<List<FlowCounters>> found = Optional.empty();

  private boolean refillDue;
  private long refilledAtMillis = -BETWEEN_REFILLS_MILLIS;
  private int epoch;
  private long compared;
  private int servedSeconds;
  private int networkServedSeconds;
  private Predicate<FlowKey> mayRemove = key -> false;
  private boolean keepsLeftovers;
  private boolean busy;
  private boolean again;
  private int intervalsToSkip;

  /** The switch has its turn in one of so many intervals. */
  private int intervalsPerComparison = 1;

  private long intervals;

  public FlowReconciler(SwitchContext context, FlowProgrammer programmer, MemoryLimit memory) {
    this.foundMemory = memory.share(() -> found = Optional.empty());
    this.context = context;
    this.dpid = context.dpid();
    this.view = context.network().view();
    this.programmer = programmer;
    this.ledger = programmer.ledger;
    this.repairBackoff = programmer.repairBackoff;
    context.every(dpid, INTERVAL, this::onInterval);
  }

  /** Makes the switches take turns if this replica has last found so many rules on all of them. */
  public void share(long rules) {
    intervalsPerComparison = (int) (1 + rules / RULES_PER_INTERVAL);
  }

  /** Leaves a slow switch alone for as long as it took to answer, so that it can do its work. */
  private void onInterval() {
    if (busy) {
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
   * Counts how long switches have been served; must be called every second.
   *
   * @param served whether the switch has a master
   * @param networkServed whether every partition has a leader and every known switch a master
   */
  public void tick(boolean served, boolean networkServed) {
    if (served) {
      servedSeconds++;
    }
    if (networkServed && ++networkServedSeconds % ALL_CONNECTED_SECONDS == 0) {
      mayRemove = networkServedSeconds == ALL_CONNECTED_SECONDS ? this::isIngressRule : key -> true;
      if (keepsLeftovers) {
        reconcile();
      }
    }
  }

  /** Returns whether the rule takes packets that do not come from another switch. */
  private boolean isIngressRule(FlowKey key) {
    return key.match()
        .get(Field.IN_PORT)
        .map(in -> new ConnectPoint(dpid, in.number()))
        .filter(
            in -> view.topology().linksTo(dpid).stream().noneMatch(link -> link.to().equals(in)))
        .isPresent();
  }

  /** Starts a mastership. */
  public void start() {
    epoch++;
    busy = false;
    intervalsToSkip = 0; // they also count while another replica is master
    compared = ledger.sequence();
    programmer.start();
    // The master before may have been rewriting rules for the egress, which leaves no trace.
    if (servedSeconds < COMPARED_SECONDS || ledger.hasEgress()) {
      reconcile();
    }
  }

  /** Ends a mastership. */
  public void stop() {
    epoch++;
    programmer.stop();
    found = Optional.empty();
    foundMemory.set(0);
  }

  /** Returns about how much memory a listed rule takes. */
  private static long bytes(FlowCounters listed) {
    int parts = listed.rule().match().fields().size() + listed.rule().actions().size();
    return 200
        + 50L * parts
        + 100L * (listed.unknownFields().size() + listed.unknownActions().size());
  }

  /** Returns the rules last found on the switch, if this replica is its master; thread-safe. */
  public Optional<List<FlowCounters>> found() {
    return found;
  }

  /** Takes the switch's report that a rule is gone. */
  public void flowRemoved(FlowRemoved removed) {
    if (!context.isMaster() || !Cookies.isReplicated(removed.cookie())) {
      return;
    }
    FlowKey key = removed.key();
    Optional<FlowEntry> entry = view.flow(key);
    boolean isQuiet = ledger.isUnchangedSince(key, ledger.sequence());
    if (entry.isEmpty() || !isQuiet || !isCurrentRule(removed, entry.get(), key)) {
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
      refill();
    } else if (removed.reason() == FlowRemoved.Reason.GROUP_DELETE
        && !repairBackoff.isBackingOff(key)) {
      reconcile(); // others have deleted the group, and its rules with it
    } else {
      programmer.missed(
          key, entry.get(), "it is removed again and again (" + removed.reason() + ")");
      if (repairBackoff.allows(key)) { // else a comparison will do it
        ledger.repair(key);
        programmer.wake();
      }
    }
  }

  /**
   * Writes all rules again after somebody has emptied a table, as {@code ovs-ofctl del-flows} does.
   * The back-off of single rules does not apply, because the switch is useless without its base
   * rules, and unsafe with them but without its access list. Refills are spaced out instead.
   */
  private void refill() {
    if (refillDue) {
      return;
    }
    refillDue = true;
    long sinceLast = Math.abs(context.clock().millis() - refilledAtMillis);
    context.after(
        Duration.ofMillis(Math.max(0, BETWEEN_REFILLS_MILLIS - sinceLast)),
        () -> {
          refillDue = false;
          refilledAtMillis = context.clock().millis();
          repairBackoff.clear();
          reconcile();
        });
  }

  /** Returns false if the rule has been replaced since, or is being removed anyway. */
  private boolean isCurrentRule(FlowRemoved removed, FlowEntry entry, FlowKey key) {
    boolean onSwitch =
        FlowProgrammer.isConfirmed(entry)
            || (entry.state() == FlowState.PENDING_ADD && ledger.isSettled(key, entry.revision()));
    return onSwitch && Cookies.replicated(entry.rule()).cookie() == removed.cookie();
  }

  /** Compares now, or after the current comparison. */
  public void reconcile() {
    if (!context.isMaster()) {
      return;
    }
    if (busy) {
      again = true;
      return;
    }
    busy = true;
    again = false;
    long since = ledger.sequence(); // what is written from here on is left out
    compareIds(true, since, () -> compareIds(false, since, () -> compareRules(since)));
  }

  /** A switch without groups or meters may refuse to list them; its rules are compared anyway. */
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
   * Writes groups or meters again that the switch should have but does not list, and those that it
   * refused: there may be room for them now, or what they refer to. Their contents are not
   * compared. A switch does not tell who owns them, so those that are not in the desired state
   * stay.
   */
  private void compareIds(boolean groups, Set<Integer> listed, long since) {
    for (Resource each : ledger.desiredResources()) {
      Resource.Key key = each.key();
      boolean exists = listed.contains(key.id());
      boolean isAsDesired = exists && each.entry().state() == FlowState.ADDED;
      if (key.isGroup() == groups && !isAsDesired && ledger.isUnchangedSince(key, since)) {
        if (FlowProgrammer.isPending(each.entry())) {
          programmer.finish(key);
        } else if (exists && repairBackoff.isLost(key)) {
          programmer.found(key, each.entry());
        } else {
          repair(each, exists);
        }
      }
    }
    programmer.proceed();
  }

  private void repair(Resource resource, boolean exists) {
    if (FlowProgrammer.isConfirmed(resource.entry())) {
      programmer.missed(resource.key(), resource.entry(), UNLISTED);
    }
    if (repairBackoff.allows(resource.key())) {
      ledger.settle(resource.key(), exists ? FlowLedger.PRESENT : FlowLedger.DELETED);
      ledger.markPending(resource.key());
    }
  }

  private void compareRules(long since) {
    read(context.channel().flowStatistics(), listed -> compareRules(listed, since), this::finish);
  }

  /**
   * Compares the desired rules with flow statistics, and repairs what differs. It ignores rules
   * that have been dealt with since the statistics were requested, and rules on the switch without
   * the tag of replicated ones.
   *
   * @param since {@link FlowLedger#sequence} when the statistics were requested
   */
  private void compareRules(List<FlowCounters> listed, long since) {
    found = Optional.of(listed);
    foundMemory.set(listed.stream().mapToLong(FlowReconciler::bytes).sum());
    Map<FlowKey, FlowRule> onSwitch = new HashMap<>(listed.size() * 4 / 3 + 1);
    boolean switchIsEmpty = true;
    for (FlowCounters flow : Iterables.filter(listed, FlowCounters::isComplete)) {
      FlowKey key = flow.rule().key();
      onSwitch.put(key, flow.rule());
      switchIsEmpty &=
          !Cookies.isReplicated(flow.rule().cookie()) || !ledger.isUnchangedSince(key, compared);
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
          missing.add(entry); // and it has not expired
        }
      } else if (isDone(entry, installed) && ledger.skip(key, since)) {
        programmer.found(key, entry);
      }
    }
    onSwitch.forEach(
        (key, rule) -> {
          if (Cookies.isReplicated(rule.cookie()) && ledger.isUnchangedSince(key, since)) {
            unwanted.add(key);
          }
        });
    // Unwanted rules may be the missing ones, adapted by the switch.
    if (unwanted.isEmpty()) {
      missing.forEach(entry -> programmer.missed(entry.rule().key(), entry, UNLISTED));
    }
    keepsLeftovers = unwanted.removeIf(mayRemove.negate());
    unwanted.removeIf(key -> !repairBackoff.allows(key));
    wrong.removeIf(key -> !repairBackoff.allows(key) && unwanted.isEmpty());
    programmer.repair(wrong, unwanted);
    repairBackoff.decay(key -> ledger.isUnchangedSince(key, since));
    compared = ledger.sequence();
  }

  /**
   * Deals with a desired rule as it was found, or not, on the switch. A missing one with a timeout
   * counts as expired (its FLOW_REMOVED may have been lost during a change of master), unless it is
   * too young for that, or the switch is blank: then it was restarted or emptied, and the rule is
   * written again like all others. A rule that was refused is left alone, unless it is there, or
   * was refused for want of room or of a port, which there may be now.
   *
   * @param switchIsEmpty whether none of our rules is left but those written since the latest
   *     comparison
   * @param wrong receives rules that are missing or differ
   * @param unwanted receives rules that are no longer desired as they are
   */
  private void compareRule(
      FlowEntry entry,
      FlowRule installed,
      boolean switchIsEmpty,
      List<FlowKey> wrong,
      List<FlowKey> unwanted) {
    FlowRule rule = entry.rule();
    FlowKey key = rule.key();
    if (FlowProgrammer.isPending(entry)) {
      programmer.finish(key);
    } else if (isAsDesired(rule, installed)) {
      if (entry.state() == FlowState.ADDED && !repairBackoff.isLost(key)) {
        ledger.seen(key, entry.revision());
      } else {
        programmer.found(key, entry); // it stays now, or a former master has reported late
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
      unwanted.add(key); // the version before the refused one
    } else if (rule.hasTimeout()) {
      programmer.expired(entry); // the next packet asks for it again, if its flow still exists
    } else if (entry.cause() == FailureCause.REJECTED_TEMPORARILY) {
      wrong.add(key);
    }
  }

  private boolean isAsDesired(FlowRule rule, FlowRule installed) {
    return installed != null
        && ledger.onSwitch(rule).withoutOwner().equals(installed.withoutOwner());
  }

  /** Returns whether a rule need not be written; writing one with a timeout restarts that. */
  private boolean isDone(FlowEntry entry, FlowRule installed) {
    FlowRule rule = entry.rule();
    return entry.state() == FlowState.PENDING_ADD
        && !rule.hasTimeout()
        && isAsDesired(rule, installed);
  }

  /** Asks the switch and goes on, with or without a reply, unless mastership has changed. */
  private <T> void read(CompletionStage<T> request, Consumer<T> answered, Runnable then) {
    int started = epoch;
    context.whenDone(
        request,
        answer -> {
          if (started == epoch) {
            answered.accept(answer);
            then.run();
          }
        },
        error -> {
          if (started == epoch) {
            LOG.debug("Statistics of switch {} not read: {}", dpid, error.toString());
            then.run();
          }
        });
  }

  private void finish() {
    busy = false;
    if (again) {
      reconcile();
    }
  }
}
