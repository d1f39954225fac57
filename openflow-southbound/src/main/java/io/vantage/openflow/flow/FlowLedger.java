package io.vantage.openflow.flow;

import static java.util.stream.Collectors.toSet;

import com.google.common.collect.MapDifference;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.vantage.model.DatapathId;
import io.vantage.model.rule.DesiredEntry;
import io.vantage.model.rule.DesiredKey;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.GroupEntry;
import io.vantage.network.Egress;
import io.vantage.network.NetworkView;
import io.vantage.network.ReceiverChecks;
import io.vantage.network.UserTables;
import io.vantage.southbound.Cookies;
import io.vantage.southbound.SwitchError;
import io.vantage.southbound.SwitchError.Kind;
import io.vantage.southbound.SwitchMessage;
import io.vantage.southbound.SwitchMessage.Command;
import io.vantage.southbound.SwitchMessage.FlowMod;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Tracks which rules, groups and meters must be sent to a switch, which are in flight, and which
 * are settled. An entry is settled when the switch has confirmed or refused it. Confined to the
 * switch's event loop.
 *
 * <pre>{@code
 * markPending --> pending --take--> in flight --settle--> settled
 *                    ^                  |                    |
 *                    +-----notSent------+-------repair-------+
 * }</pre>
 *
 * <p>Every confirmation gets a sequence number. The {@link FlowReconciler} notes the current number
 * when it requests flow statistics, and then ignores entries that were settled later.
 *
 * <p>Rules are known here by the keys that they have on the switch. See {@link UserTables}.
 */
final class FlowLedger {
  /** The pseudo-revision of an entry that the switch does not have. */
  static final long DELETED = -1;

  /** The pseudo-revision of an entry that the switch has, with unknown content. */
  static final long PRESENT = 0;

  private final DatapathId dpid;
  private final NetworkView view;
  private final BooleanSupplier hasUpcomingRules;
  private final Clock clock;
  private final RuleQueue pendingRules = new RuleQueue();
  private final Set<Resource.Key> pendingResourceKeys = new HashSet<>();

  /** The time at which each key in flight was sent, in milliseconds. */
  private final Map<DesiredKey, Long> inFlight = new HashMap<>();

  private final Map<DesiredKey, Settled> settled = new HashMap<>();

  /**
   * The keys in flight whose messages are outdated, because the {@link Egress} has changed since.
   */
  private final Set<DesiredKey> outdated = new HashSet<>();

  private Egress egress = Egress.NONE;
  private UserTables tables;
  private long sequence;

  /**
   * A settled rule, group or meter.
   *
   * @param revision the revision that was sent, or {@link #DELETED} or {@link #PRESENT}
   * @param sentMillis when it was sent, or 0 if that is unknown
   */
  private record Settled(long revision, long sequence, long sentMillis) {}

  /**
   * A message to the switch, with the desired entry that caused it.
   *
   * @param entry empty if the key is not in the desired state, or if no report is needed
   */
  record Change(
      DesiredKey key,
      Optional<? extends DesiredEntry> entry,
      Command command,
      SwitchMessage message) {
    boolean removes() {
      return command == Command.DELETE;
    }

    /**
     * Returns whether this change adds a group or meter. Rules that were refused because that group
     * or meter was missing may then succeed.
     */
    boolean mayUnblockRules() {
      return key instanceof Resource.Key
          && !removes()
          && (command == Command.ADD || entry.orElseThrow().state() != FlowState.ADDED);
    }

    /** Returns whether the switch removes the rule by itself once it is idle. */
    boolean isShortLived() {
      return message instanceof FlowMod mod && mod.rule().idleTimeoutSeconds() > 0;
    }
  }

  /**
   * Creates an empty ledger.
   *
   * @param hasUpcomingRules returns whether rules have changed that are not marked as pending yet
   */
  FlowLedger(DatapathId dpid, NetworkView view, Clock clock, BooleanSupplier hasUpcomingRules) {
    this.clock = clock;
    this.dpid = dpid;
    this.view = view;
    this.tables = new UserTables(dpid, UserTables.Mode.UNCHANGED);
    this.hasUpcomingRules = hasUpcomingRules;
  }

  /** Returns the entry that the switch should have under a key. */
  Optional<FlowEntry> desiredRule(FlowKey key) {
    return tables.at(view, key);
  }

  List<FlowEntry> desiredRules() {
    return tables.all(view);
  }

  /** Returns the entries that the switch should have for one stored rule. */
  Stream<FlowEntry> desiredRulesFor(FlowKey stored) {
    return tables.keysOf(view, stored).stream().flatMap(key -> desiredRule(key).stream());
  }

  /** Marks all that a change of the stored entry with this key affects as pending. */
  void markChanged(DesiredKey stored) {
    if (stored instanceof FlowKey rule) {
      tables.keysOf(view, rule).forEach(this::markPending);
    } else {
      markPending(stored);
    }
  }

  /** Marks a key as pending. If it is in flight, it is sent again after the answer. */
  void markPending(DesiredKey key) {
    if (key instanceof FlowKey rule) {
      pendingRules.add(
          rule,
          view.flow(UserTables.storedKey(view, rule))
              .map(entry -> entry.rule().owner())
              .orElse(""));
    } else {
      pendingResourceKeys.add((Resource.Key) key);
    }
  }

  /** Marks a key as pending, to be written again even if its revision was settled. */
  void repair(DesiredKey key) {
    settled.remove(key);
    markPending(key);
  }

  /** Returns a rule in the form in which it is sent to the switch. */
  FlowRule asSentToSwitch(FlowRule rule) {
    return Cookies.replicated(egress.apply(rule));
  }

  /** Returns the desired groups and meters in the form in which they are sent to the switch. */
  List<Resource> desiredResources() {
    return Resource.on(dpid, view, egress);
  }

  /** Returns whether some rules may have another form or place on the switch than in the store. */
  boolean adaptsRules() {
    return !egress.equals(Egress.NONE) || tables.mode() != UserTables.Mode.UNCHANGED;
  }

  /**
   * Moves the rules of users if the first policy or the first such rule has come, or the last one
   * has gone. In this order, a packet meets each rule in its old place or in its new one.
   *
   * @param changed the stored keys that have changed
   */
  void updateTables(List<DesiredKey> changed) {
    UserTables old = tables;
    if (changed.stream()
        .anyMatch(key -> key instanceof FlowKey rule && old.mayChangeWith(view, rule))) {
      tables = UserTables.of(view, dpid);
    }
    if (tables.equals(old)) {
      return;
    }
    MapDifference<FlowKey, FlowEntry> moves = Maps.difference(byKey(old), byKey(tables));
    Set<FlowKey> added = moves.entriesOnlyOnRight().keySet();
    Set<FlowKey> differing = moves.entriesDiffering().keySet();
    Set<FlowKey> removed = moves.entriesOnlyOnLeft().keySet();
    boolean movesAway = tables.mode() == UserTables.Mode.MOVED;
    Comparator<FlowKey> asPacketsGo =
        Comparator.comparingInt(FlowKey::table).thenComparingInt(key -> -key.priority());
    Stream.concat(
            (movesAway ? added : Sets.union(added, differing)).stream().sorted(asPacketsGo),
            (movesAway ? Sets.union(differing, removed) : removed)
                .stream().sorted(asPacketsGo.reversed()))
        .forEach(this::rewrite);
  }

  private Map<FlowKey, FlowEntry> byKey(UserTables placement) {
    return Maps.uniqueIndex(placement.all(view), entry -> entry.rule().key());
  }

  /**
   * Reads the desired {@link Egress}, which modifies the rules that output to certain ports, and
   * marks the rules and groups that it changes as pending.
   */
  void updateEgress() {
    Egress before = egress;
    egress = Egress.of(view, dpid);
    if (egress.equals(before)) {
      return;
    }
    if (egress.receivers().isOn()) {
      // The tables that check the outputs must be complete before a rule leads there.
      view
          .rules(dpid)
          .select(part -> ReceiverChecks.uses(part.table()), FlowState.PENDING_ADD)
          .stream()
          .sorted(Comparator.comparingLong(FlowEntry::revision))
          .forEach(entry -> markPending(entry.rule().key()));
    }
    desiredRules().stream()
        .map(FlowEntry::rule)
        .filter(rule -> !egress.apply(rule).equals(before.apply(rule)))
        .forEach(rule -> rewrite(rule.key()));
    view.groups(dpid).stream()
        .map(GroupEntry::group)
        .filter(group -> !egress.apply(group).equals(before.apply(group)))
        .forEach(group -> rewrite(new Resource.Key(true, group.id())));
  }

  private void rewrite(DesiredKey key) {
    repair(key);
    keepOrder();
    if (isInFlight(key)) {
      outdated.add(key);
    }
  }

  /**
   * Makes sure that the pending rules are sent before any later ones, even if they belong to
   * different apps.
   */
  void keepOrder() {
    pendingRules.keepOrder();
  }

  boolean hasPending() {
    return !pendingRules.isEmpty() || !pendingResourceKeys.isEmpty();
  }

  int pendingRuleCount() {
    return pendingRules.size();
  }

  private boolean isInFlight(DesiredKey key) {
    return inFlight.containsKey(key);
  }

  /**
   * Takes pending keys, and returns at most {@code max} changes to send for them.
   *
   * <p>Groups and meters are written first, and everything else waits until they are confirmed.
   * Rules come next, in the order of the {@link RuleQueue}. Groups and meters are removed last,
   * because a switch deletes the rules that refer to them.
   */
  List<Change> take(int max) {
    if (inFlight.keySet().stream().anyMatch(Resource.Key.class::isInstance)) {
      return List.of();
    }
    List<Resource> pending = pendingResourceKeys.isEmpty() ? List.of() : pendingResources();
    List<Change> changes = takeResources(pending, false, max);
    if (changes.isEmpty()) {
      changes = takeRules(max);
    }
    if (changes.isEmpty() && pendingRules.isEmpty() && !hasUpcomingRules.getAsBoolean()) {
      changes = takeResources(pending, true, max);
    }
    long now = clock.millis();
    changes.forEach(change -> inFlight.put(change.key(), now));
    return changes;
  }

  private List<Resource> pendingResources() {
    List<Resource> pending =
        desiredResources().stream()
            .filter(each -> pendingResourceKeys.contains(each.key()))
            .filter(each -> !isSettled(each.key(), each.entry().revision()))
            .toList();
    // All other groups and meters are gone, or already as desired.
    pendingResourceKeys.clear();
    pending.forEach(each -> pendingResourceKeys.add(each.key()));
    return pending;
  }

  /**
   * Takes pending groups and meters. A group is written before the groups that refer to it, and
   * removed after them.
   */
  private List<Change> takeResources(List<Resource> pending, boolean removed, int max) {
    List<Resource> due = pending.stream().filter(each -> each.isRemoved() == removed).toList();
    Set<Resource.Key> keys = due.stream().map(Resource::key).collect(toSet());
    Set<Resource.Key> referenced =
        due.stream().flatMap(each -> each.needs().stream()).collect(toSet());
    List<Resource> next =
        due.stream()
            .filter(each ->
                removed
                    ? !referenced.contains(each.key())
                    : Collections.disjoint(each.needs(), keys))
            .toList();
    // If none is ready, the groups refer to each other in a cycle, which the switch will refuse.
    return (next.isEmpty() ? due : next).stream().limit(max).map(this::change).toList();
  }

  private Change change(Resource resource) {
    Resource.Key key = resource.key();
    pendingResourceKeys.remove(key);
    boolean exists =
        settled.containsKey(key)
            ? !isSettled(key, DELETED)
            : resource.entry().state() == FlowState.ADDED;
    Command writeCommand = exists ? Command.MODIFY : Command.ADD;
    Command command = resource.isRemoved() ? Command.DELETE : writeCommand;
    return new Change(
        key, Optional.of(resource.entry()), command, resource.message().apply(command));
  }

  private List<Change> takeRules(int max) {
    List<Change> changes = new ArrayList<>();
    List<FlowKey> next;
    do {
      next = pendingRules.take(max - changes.size(), key -> !isInFlight(key));
      next.forEach(key -> change(key).ifPresent(changes::add));
    } while (!next.isEmpty() && changes.size() < max);
    return changes;
  }

  /** Returns the change that brings the switch to the desired state. */
  private Optional<Change> change(FlowKey key) {
    Optional<FlowEntry> desired = desiredRule(key);
    if (desired.isEmpty()) {
      return isSettled(key, DELETED) ? Optional.empty() : Optional.of(deletion(key, desired));
    }
    FlowEntry entry = desired.get();
    if (isSettled(key, entry.revision())) {
      return entry.state() == FlowState.FAILED
          ? Optional.of(deletion(key, Optional.empty()))
          : Optional.empty();
    }
    if (entry.state() == FlowState.PENDING_REMOVE) {
      return Optional.of(deletion(key, desired));
    }
    FlowRule rule = asSentToSwitch(entry.rule());
    return Optional.of(
        new Change(key, desired, Command.ADD, new FlowMod(FlowMod.Command.ADD, rule, true)));
  }

  private static Change deletion(FlowKey key, Optional<FlowEntry> reason) {
    FlowRule rule =
        FlowRule.on(key.dpid())
            .table(key.table())
            .priority(key.priority())
            .match(key.match())
            .build();
    FlowMod message = new FlowMod(FlowMod.Command.DELETE, rule, false);
    return new Change(key, reason, Command.DELETE, message);
  }

  /**
   * Processes the switch's answer to a change.
   *
   * @return whether to report the answer to the replicated state. It is false if the change must be
   *     retried, for example as MODIFY instead of ADD.
   */
  boolean answered(Change change, Optional<SwitchError> error) {
    DesiredKey key = change.key();
    boolean isOutdated = outdated.remove(key);
    Kind kind = error.map(SwitchError::kind).orElse(Kind.OTHER);
    boolean exists = change.command() == Command.ADD && kind == Kind.ALREADY_EXISTS;
    boolean isGone = change.command() == Command.MODIFY && kind == Kind.NOT_FOUND;
    if (exists || isGone) {
      settle(key, exists ? PRESENT : DELETED);
      // Retry with MODIFY instead of ADD, or the other way round.
      markPending(key);
      return false;
    }
    if (change.removes()) {
      boolean isNeeded = kind == Kind.GROUP_IN_USE;
      settle(key, isNeeded ? PRESENT : DELETED);
      return !isNeeded;
    }
    settle(key, isOutdated ? PRESENT : change.entry().orElseThrow().revision());
    return true;
  }

  void notSent(DesiredKey key) {
    outdated.remove(key);
    inFlight.remove(key);
    markPending(key);
  }

  /** Records the revision that the switch has, or {@link #DELETED} if it has none. */
  void settle(DesiredKey key, long revision) {
    long sentMillis = Objects.requireNonNullElse(inFlight.remove(key), 0L);
    settled.put(key, new Settled(revision, ++sequence, sentMillis));
  }

  /** Records that the switch already has this revision. */
  void seen(DesiredKey key, long revision) {
    settled.putIfAbsent(key, new Settled(revision, sequence, 0));
  }

  /**
   * Removes a rule from the queue, because the switch's statistics show that the rule is already
   * installed. The rule stays queued if it was sent after sequence number {@code sinceSequence}.
   *
   * @return whether the rule was removed
   */
  boolean skip(FlowKey key, long sinceSequence) {
    boolean canSkip =
        pendingRules.contains(key) && !pendingRules.isStrict() && isUnsentSince(key, sinceSequence);
    if (canSkip) {
      pendingRules.remove(key);
    }
    return canSkip;
  }

  /**
   * Returns whether a rule's timeout may have passed since the rule was last sent. A switch's clock
   * may be coarse or fast, so the rule may expire 10 % plus one second early.
   *
   * @param seconds the timeout, or 0 if the rule has none
   */
  boolean mayHaveExpired(FlowKey key, int seconds) {
    long sentMillis = settled.containsKey(key) ? settled.get(key).sentMillis() : 0;
    return seconds > 0
        && (sentMillis == 0 || Math.abs(clock.millis() - sentMillis) >= seconds * 900L - 1000);
  }

  boolean isSettled(DesiredKey key, long revision) {
    Settled known = settled.get(key);
    return known != null && known.revision() == revision;
  }

  /** Returns the current sequence number, which is the number of confirmations so far. */
  long sequence() {
    return sequence;
  }

  /**
   * Returns whether the key is not pending, and has not been sent since sequence number {@code
   * sinceSequence}.
   */
  boolean isUnchangedSince(DesiredKey key, long sinceSequence) {
    boolean isPending =
        key instanceof FlowKey rule
            ? pendingRules.contains(rule)
            : pendingResourceKeys.contains(key);
    return !isPending && isUnsentSince(key, sinceSequence);
  }

  private boolean isUnsentSince(DesiredKey key, long sinceSequence) {
    Settled known = settled.get(key);
    return !isInFlight(key) && (known == null || known.sequence() <= sinceSequence);
  }

  /**
   * Forgets the deletions up to sequence number {@code sinceSequence}, because the switch's latest
   * statistics already reflect them.
   */
  void prune(long sinceSequence) {
    settled
        .values()
        .removeIf(last -> last.revision() == DELETED && last.sequence() <= sinceSequence);
  }

  void clear() {
    pendingRules.clear();
    pendingResourceKeys.clear();
    inFlight.clear();
    settled.clear();
    outdated.clear();
    egress = Egress.of(view, dpid);
    tables = UserTables.of(view, dpid);
  }
}
