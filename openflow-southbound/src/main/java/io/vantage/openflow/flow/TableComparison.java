package io.vantage.openflow.flow;

import com.google.common.collect.Iterables;
import io.vantage.model.counters.FlowCounters;
import io.vantage.model.rule.FailureCause;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.network.NetworkView;
import io.vantage.network.UserTables;
import io.vantage.southbound.Cookies;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Compares what a switch lists with the desired state, and has the {@link FlowProgrammer} repair
 * the differences. Confined to the switch's event loop.
 */
final class TableComparison {

  private static final String NOT_LISTED_REASON =
      "it is confirmed, but missing from the switch's statistics";

  final Leftovers leftovers;

  private final NetworkView view;
  private final FlowProgrammer programmer;
  private final FlowLedger ledger;
  private final RepairBackoff repairBackoff;
  private long sequenceAtLastComparison;

  TableComparison(NetworkView view, FlowProgrammer programmer) {
    this.view = view;
    this.programmer = programmer;
    this.ledger = programmer.ledger;
    this.repairBackoff = programmer.repairBackoff;
    this.leftovers = new Leftovers(view);
  }

  /** Called when this replica becomes the master. */
  void start() {
    sequenceAtLastComparison = ledger.sequence();
  }

  /**
   * Rewrites the groups or meters that the switch should have but does not list. Refused ones are
   * retried too, because there may be room for them now, or the groups that they refer to may exist
   * now.
   *
   * <p>Only the IDs are compared, not the contents. Unknown groups and meters stay, because a
   * switch does not record who owns them, so they may belong to another controller.
   */
  void compareIds(boolean groups, Set<Integer> listed, long since) {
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

  /**
   * Compares the desired rules with the flow statistics, and repairs the differences. It ignores
   * rules that have changed since the statistics were requested, and rules whose cookie is not that
   * of a replicated rule.
   *
   * @param since the value of {@link FlowLedger#sequence} when the statistics were requested
   */
  void compareRules(List<FlowCounters> listed, long since) {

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
    Set<FlowKey> timed =
        onSwitch.values().stream()
            .filter(rule -> rule.hasTimeout() && Cookies.isReplicated(rule.cookie()))
            .map(rule -> UserTables.storedKey(view, rule.key()))
            .collect(Collectors.toSet());
    List<FlowEntry> missing = new ArrayList<>();
    List<FlowKey> wrong = new ArrayList<>();
    List<FlowKey> unwanted = new ArrayList<>();
    for (FlowEntry entry : ledger.desiredRules()) {
      FlowKey key = entry.rule().key();
      FlowRule installed = onSwitch.remove(key);
      if (ledger.isUnchangedSince(key, since)) {
        boolean cannotHaveExpired =
            switchIsEmpty || (installed == null && timed.contains(UserTables.storedKey(view, key)));
        compareRule(entry, installed, cannotHaveExpired, wrong, unwanted);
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
    onSwitch.forEach((key, rule) -> {
      if (Cookies.isReplicated(rule.cookie()) && ledger.isUnchangedSince(key, since)) {
        // A stored rule in the wrong table is no leftover, because it may skip a policy.
        (view.flow(UserTables.storedKey(view, key)).isPresent() ? wrong : unwanted).add(key);
      }
    });
    // An unwanted rule may be a missing rule that the switch has stored in a different form.
    if (unwanted.isEmpty()) {
      missing.forEach(
          entry -> programmer.reportMissing(entry.rule().key(), entry, NOT_LISTED_REASON));
    }
    leftovers.spare(unwanted);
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
   * been lost during a change of master. It is written again instead if it is too young to have
   * expired.
   *
   * <p>A rejected rule is retried only if the table was full or a port was missing.
   *
   * @param cannotHaveExpired whether the switch was restarted or cleared, or still has the rule in
   *     the table from which it must {@linkplain UserTables move}
   * @param wrong receives the rules that are missing or differ
   * @param unwanted receives the rules that must be removed
   */
  private void compareRule(
      FlowEntry entry,
      FlowRule installed,
      boolean cannotHaveExpired,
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
          && !cannotHaveExpired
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
}
