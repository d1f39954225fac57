package io.vantage.openflow.flow;

import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Field;
import io.vantage.model.FlowCounters;
import io.vantage.model.FlowEntry;
import io.vantage.model.FlowKey;
import io.vantage.model.FlowRule;
import io.vantage.model.FlowState;
import io.vantage.model.OpenFlowVersion;
import io.vantage.network.NetworkView;
import io.vantage.openflow.session.SwitchContext;
import io.vantage.southbound.Cookies;
import io.vantage.southbound.SwitchChannel;
import io.vantage.southbound.SwitchListener.FlowRemoved;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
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

  /** Open vSwitch waits up to 8 s between attempts to connect. */
  private static final int ALL_CONNECTED_SECONDS = 10;

  private final SwitchContext context;
  private final DatapathId device;
  private final NetworkView view;
  private final FlowProgrammer programmer;
  private final FlowLedger ledger;
  private final RepairAttempts<FlowKey> repairs = new RepairAttempts<>();
  private final RepairAttempts<Resource.Key> resourceRepairs = new RepairAttempts<>();

  /**
   * Rules restored immediately since the last comparison. If the switch removes one again, it is
   * left to the next comparison, whose retries back off.
   */
  private final Set<FlowKey> restored = new HashSet<>();

  /** The rules last found on the switch while this replica is its master. */
  private volatile Optional<List<FlowCounters>> found = Optional.empty();

  private int epoch;
  private long compared;
  private int servedSeconds;
  private int networkServedSeconds;
  private Predicate<FlowKey> mayLeave = key -> false;
  private boolean keepsLeftovers;
  private boolean busy;
  private boolean again;
  private int restIntervals;

  public FlowReconciler(SwitchContext context, FlowProgrammer programmer) {
    this.context = context;
    this.device = context.device();
    this.view = context.network().view();
    this.programmer = programmer;
    this.ledger = programmer.ledger;
    context.every(device, INTERVAL, this::regularly);
  }

  /** Leaves a slow switch alone for as long as it took to answer, so that it can do its work. */
  private void regularly() {
    if (busy) {
      restIntervals++;
    } else if (restIntervals > 0) {
      restIntervals--;
    } else {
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
      mayLeave = networkServedSeconds == ALL_CONNECTED_SECONDS ? this::isEntrance : key -> true;
      if (keepsLeftovers) {
        reconcile();
      }
    }
  }

  /** Returns whether the rule takes packets that do not come from another switch. */
  private boolean isEntrance(FlowKey key) {
    return key.match()
        .get(Field.IN_PORT)
        .map(in -> new ConnectPoint(device, in.number()))
        .filter(
            in -> view.topology().linksTo(device).stream().noneMatch(link -> link.to().equals(in)))
        .isPresent();
  }

  /** Starts a mastership. */
  public void start() {
    epoch++;
    busy = false;
    restIntervals = 0; // they also count while another replica is master
    repairs.clear();
    resourceRepairs.clear();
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
    if (entry.isEmpty() || ledger.isInFlight(key) || !concerns(removed, entry.get(), key)) {
      return;
    }
    if (removed.reason() == FlowRemoved.Reason.GROUP_DELETE) {
      reconcile(); // others have deleted the group, and its rules with it
    } else if (removed.reason() != FlowRemoved.Reason.DELETE && entry.get().rule().isTimed()) {
      programmer.expired(entry.get());
    } else if (restored.add(key)) {
      ledger.repair(key);
      programmer.wake();
    }
  }

  /** Returns false if the rule has been replaced since, or is being removed anyway. */
  private boolean concerns(FlowRemoved removed, FlowEntry entry, FlowKey key) {
    boolean onSwitch =
        entry.state() == FlowState.ADDED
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
    boolean hasNone = (groups ? view.groups(device) : view.meters(device)).isEmpty();
    if (hasNone || channel.version() == OpenFlowVersion.OF_1_0) {
      then.run();
    } else {
      read(
          groups ? channel.groupIds() : channel.meterIds(),
          shown -> compareIds(groups, Set.copyOf(shown), since),
          then);
    }
  }

  /**
   * Writes groups or meters again that the switch should have but does not list, and those that it
   * refused: there may be room for them now, or what they refer to. Their contents are not
   * compared. A switch does not tell who owns them, so those that are not in the desired state
   * stay.
   */
  private void compareIds(boolean groups, Set<Integer> shown, long since) {
    for (Resource each : ledger.desiredResources()) {
      Resource.Key key = each.key();
      boolean isThere = shown.contains(key.id());
      boolean isRight = isThere && each.entry().state() == FlowState.ADDED;
      if (key.isGroup() == groups && !isRight && ledger.isQuietSince(key, since)) {
        if (FlowProgrammer.isPending(each.entry())) {
          programmer.finish(key);
        } else if (resourceRepairs.isDue(key)) {
          ledger.settle(key, isThere ? FlowLedger.PRESENT : FlowLedger.DELETED);
          ledger.touch(key);
        }
      }
    }
    resourceRepairs.endRound(key -> key.isGroup() != groups || !ledger.isQuietSince(key, since));
    programmer.proceed();
  }

  private void compareRules(long since) {
    read(context.channel().flowStatistics(), shown -> compareRules(shown, since), this::finish);
  }

  /**
   * Compares the desired rules with flow statistics, and repairs what differs. It ignores rules
   * that have been dealt with since the statistics were requested, and rules on the switch without
   * the tag of replicated ones.
   *
   * @param since {@link FlowLedger#sequence} when the statistics were requested
   */
  private void compareRules(List<FlowCounters> shown, long since) {
    found = Optional.of(shown);
    Map<FlowKey, FlowRule> onSwitch = new HashMap<>(shown.size() * 4 / 3 + 1);
    boolean blank = true;
    for (FlowCounters flow : shown) {
      FlowKey key = flow.rule().key();
      onSwitch.put(key, flow.rule());
      blank &= !Cookies.isReplicated(flow.rule().cookie()) || !ledger.isQuietSince(key, compared);
    }
    ledger.prune(since);
    List<FlowKey> wrong = new ArrayList<>();
    List<FlowKey> unwanted = new ArrayList<>();
    for (FlowEntry entry : view.flows(device)) {
      FlowRule there = onSwitch.remove(entry.rule().key());
      if (ledger.isQuietSince(entry.rule().key(), since)) {
        judge(entry, there, blank, wrong, unwanted);
      }
    }
    onSwitch.forEach(
        (key, rule) -> {
          if (Cookies.isReplicated(rule.cookie()) && ledger.isQuietSince(key, since)) {
            unwanted.add(key);
          }
        });
    keepsLeftovers = unwanted.removeIf(mayLeave.negate());
    unwanted.removeIf(key -> !repairs.isDue(key));
    // Missing ones anyway if there are unwanted ones: these may be the same, adapted by the switch.
    wrong.removeIf(key -> !repairs.isDue(key) && unwanted.isEmpty());
    restored.clear();
    programmer.repair(wrong, unwanted);
    repairs.endRound(key -> !ledger.isQuietSince(key, since));
    compared = ledger.sequence();
  }

  /**
   * Deals with a desired rule as it was found, or not, on the switch. A missing one with a timeout
   * counts as expired (its FLOW_REMOVED may have been lost during a change of master), unless the
   * switch is blank: then it was restarted or emptied, and the rule is written again like all
   * others. A rule that was refused is left alone, unless it is there, or was refused for want of
   * room or of a port, which there may be now.
   *
   * @param blank whether none of our rules is left but those written since the latest comparison
   * @param wrong receives rules that are missing or differ
   * @param unwanted receives rules that are no longer desired as they are
   */
  private void judge(
      FlowEntry entry, FlowRule there, boolean blank, List<FlowKey> wrong, List<FlowKey> unwanted) {
    FlowRule rule = entry.rule();
    boolean right =
        there != null && ledger.onSwitch(rule).withoutOwner().equals(there.withoutOwner());
    switch (entry.state()) {
      case ADDED -> {
        if (right) {
          ledger.seen(rule.key(), entry.revision());
        } else if (there == null && rule.isTimed() && !blank) {
          programmer.expired(entry);
        } else {
          wrong.add(rule.key());
        }
      }
      case PENDING_ADD, PENDING_REMOVE -> programmer.finish(rule.key());
      case FAILED -> {
        if (right) {
          programmer.finish(rule.key()); // a former master has reported late that it was refused
        } else if (there != null && Cookies.isReplicated(there.cookie())) {
          unwanted.add(rule.key()); // the version before the refused one
        } else if (rule.isTimed()) {
          programmer.expired(entry); // the next packet asks for it again, if its flow still exists
        } else if (entry.reason().endsWith("_FULL") || entry.reason().endsWith("_PORT")) {
          wrong.add(rule.key());
        }
      }
    }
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
            LOG.debug("Statistics of switch {} not read: {}", device, error.toString());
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
