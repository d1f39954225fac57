package io.vantage.network;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import io.vantage.cluster.PartitionId;
import io.vantage.model.DatapathId;
import io.vantage.model.rule.DesiredEntry;
import io.vantage.model.rule.DesiredKey;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.Group;
import io.vantage.model.rule.Meter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Notifies callers when switches have answered rules, groups and meters. It follows the replicated
 * state, so it works on any replica. The futures have no deadline, so a caller must complete or
 * cancel one that it gives up. Thread-safe.
 */
public final class Confirmations implements AutoCloseable {
  private final NetworkView view;
  private final NetworkView.Subscription subscription;

  /** The waiters by the key of each entry that they still wait for. Guarded by this. */
  private final SetMultimap<DesiredKey, Waiter> waiters = LinkedHashMultimap.create();

  private record GroupKey(DatapathId dpid, int id) implements DesiredKey {}

  private record MeterKey(DatapathId dpid, int id) implements DesiredKey {}

  private enum Goal {
    INSTALLED,
    INSTALLED_OR_GONE,
    ANSWERED
  }

  private static final class Waiter {
    final CompletableFuture<List<DesiredEntry>> future = new CompletableFuture<>();
    final List<DesiredEntry> refused = new ArrayList<>();
    final Set<DesiredKey> outstanding;
    final Goal goal;

    Waiter(Collection<? extends DesiredKey> keys, Goal goal) {
      this.outstanding = new HashSet<>(keys);
      this.goal = goal;
    }

    boolean isDone() {
      return outstanding.isEmpty() || (goal != Goal.ANSWERED && !refused.isEmpty());
    }
  }

  public Confirmations(NetworkView view) {
    this.view = view;
    this.subscription = view.subscribe((partition, index, event) -> onEvent(partition, event));
  }

  /**
   * Waits until rules with these keys are on their switches, or until one is refused. The rules
   * need not have been requested yet.
   *
   * @return the refused entries, so an empty list means success
   */
  public CompletableFuture<List<DesiredEntry>> installed(Collection<FlowKey> keys) {
    return await(keys, Goal.INSTALLED);
  }

  /** Like {@link #installed}, for rules that the view has shown. They may have gone since. */
  public CompletableFuture<List<DesiredEntry>> installedOrGone(Collection<FlowKey> keys) {
    return await(keys, Goal.INSTALLED_OR_GONE);
  }

  /**
   * Waits until none of these is waiting to be added or removed any more.
   *
   * @return the refused entries
   */
  public CompletableFuture<List<DesiredEntry>> answered(
      List<FlowRule> rules, List<Meter> meters, List<Group> groups) {
    List<DesiredKey> keys = new ArrayList<>();
    rules.forEach(rule -> keys.add(rule.key()));
    meters.forEach(meter -> keys.add(new MeterKey(meter.dpid(), meter.id())));
    groups.forEach(group -> keys.add(new GroupKey(group.dpid(), group.id())));
    return await(keys, Goal.ANSWERED);
  }

  private CompletableFuture<List<DesiredEntry>> await(
      Collection<? extends DesiredKey> keys, Goal goal) {
    if (keys.isEmpty()) {
      return CompletableFuture.completedFuture(List.of());
    }
    Waiter waiter = new Waiter(keys, goal);
    synchronized (this) {
      keys.forEach(key -> waiters.put(key, waiter));
    }
    var _ = waiter.future.whenComplete((refused, error) -> forget(waiter));
    keys.forEach(this::check);
    return waiter.future;
  }

  private synchronized void forget(Waiter waiter) {
    waiter.outstanding.forEach(key -> waiters.remove(key, waiter));
  }

  /** Runs on the threads that apply commits, so it usually checks only the entry of its event. */
  private void onEvent(PartitionId partition, NetworkEvent event) {
    if (event instanceof NetworkEvent.FlowChanged flow) {
      check(flow.entry().rule().key());
    } else if (event instanceof NetworkEvent.GroupChanged group) {
      check(new GroupKey(group.entry().group().dpid(), group.entry().group().id()));
    } else if (event instanceof NetworkEvent.MeterChanged meter) {
      check(new MeterKey(meter.entry().meter().dpid(), meter.entry().meter().id()));
    } else if ((event instanceof NetworkEvent.SwitchAssigned && !partition.isSystem())
        || (event instanceof NetworkEvent.SwitchChanged sw
            && sw.change() == NetworkEvent.Change.REMOVED)) {
      awaitedKeys().forEach(this::check);
    }
  }

  private synchronized List<DesiredKey> awaitedKeys() {
    return List.copyOf(waiters.keySet());
  }

  private void check(DesiredKey key) {
    finishedBy(key).forEach(waiter -> waiter.future.complete(List.copyOf(waiter.refused)));
  }

  private synchronized List<Waiter> finishedBy(DesiredKey key) {
    if (waiters.isEmpty() || !waiters.containsKey(key)) {
      return List.of();
    }
    Optional<? extends DesiredEntry> entry = read(key);
    if (entry.filter(DesiredEntry::isPending).isPresent()) {
      return List.of();
    }
    List<Waiter> finished = new ArrayList<>();
    for (Waiter waiter : List.copyOf(waiters.get(key))) {
      if (entry.isPresent() || waiter.goal != Goal.INSTALLED) {
        waiters.remove(key, waiter);
        waiter.outstanding.remove(key);
        entry.filter(each -> each.state() == FlowState.FAILED).ifPresent(waiter.refused::add);
        if (waiter.isDone()) {
          forget(waiter);
          finished.add(waiter);
        }
      }
    }
    return finished;
  }

  private Optional<? extends DesiredEntry> read(DesiredKey key) {
    if (key instanceof GroupKey group) {
      return view.groups(group.dpid).stream()
          .filter(each -> each.group().id() == group.id)
          .findAny();
    } else if (key instanceof MeterKey meter) {
      return view.meters(meter.dpid).stream()
          .filter(each -> each.meter().id() == meter.id)
          .findAny();
    }
    return view.flow((FlowKey) key);
  }

  @Override
  public void close() {
    subscription.close();
  }
}
