package io.vantage.openflow.flow;

import io.vantage.model.DesiredKey;
import io.vantage.model.FlowRule;
import io.vantage.network.NetworkCommand;
import io.vantage.southbound.SwitchError;
import io.vantage.southbound.SwitchGoneException;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tracks the external controllers that wait until a switch has answered their changes. They need
 * the switch's own error, and cannot wait for the commit of its answer as {@link
 * io.vantage.network.Confirmations} does. Confined to the switch's event loop.
 */
final class GatewayWaiters {
  private final Set<Waiter> waiters = new LinkedHashSet<>();

  /** One caller's changes. */
  static final class Waiter {
    final Set<DesiredKey> keys;
    final CompletableFuture<Map<DesiredKey, SwitchError>> future = new CompletableFuture<>();
    private final Map<DesiredKey, SwitchError> errors = new HashMap<>();
    boolean isCommitted;

    private Waiter(Set<DesiredKey> keys) {
      this.keys = keys;
    }
  }

  /**
   * Starts to collect errors. Call it before the commit, because the switch may answer before the
   * commit is reported.
   */
  Waiter add(List<? extends NetworkCommand> commands) {
    Waiter waiter =
        new Waiter(
            commands.stream()
                .flatMap(GatewayWaiters::keysOf)
                .collect(Collectors.toCollection(LinkedHashSet::new)));
    waiters.add(waiter);
    return waiter;
  }

  private static Stream<? extends DesiredKey> keysOf(NetworkCommand command) {
    if (command instanceof NetworkCommand.AddFlows add) {
      return add.rules().stream().map(FlowRule::key);
    } else if (command instanceof NetworkCommand.RemoveFlows remove) {
      return remove.keys().stream();
    } else if (command instanceof NetworkCommand.PutGroup put) {
      return Stream.of(new Resource.Key(true, put.group().id()));
    } else if (command instanceof NetworkCommand.RemoveGroup remove) {
      return Stream.of(new Resource.Key(true, remove.id()));
    } else if (command instanceof NetworkCommand.PutMeter put) {
      return Stream.of(new Resource.Key(false, put.meter().id()));
    }
    return Stream.of(new Resource.Key(false, ((NetworkCommand.RemoveMeter) command).id()));
  }

  /** Records the switch's latest answer to the writing of a rule, group or meter. */
  void answered(DesiredKey key, Optional<SwitchError> error) {
    for (Waiter waiter : waiters) {
      if (waiter.keys.contains(key)) {
        waiter.errors.compute(key, (same, earlier) -> error.orElse(null));
      }
    }
  }

  /** Completes the futures of those whose keys are all settled. */
  void completeSettled(Predicate<DesiredKey> isSettled) {
    for (Waiter waiter : List.copyOf(waiters)) {
      if (waiter.isCommitted && waiter.keys.stream().allMatch(isSettled)) {
        waiters.remove(waiter);
        waiter.future.complete(waiter.errors);
      }
    }
  }

  void fail(Waiter waiter, Throwable cause) {
    waiters.remove(waiter);
    waiter.future.completeExceptionally(cause);
  }

  void failAll() {
    List.copyOf(waiters)
        .forEach(
            waiter ->
                fail(
                    waiter,
                    new SwitchGoneException("this replica is no longer the switch's master")));
  }
}
