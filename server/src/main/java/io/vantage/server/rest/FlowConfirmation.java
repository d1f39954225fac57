package io.vantage.server.rest;

import io.vantage.model.FlowEntry;
import io.vantage.model.FlowKey;
import io.vantage.model.FlowRule;
import io.vantage.model.FlowState;
import io.vantage.network.Network;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkView;
import io.vantage.network.Receipt;
import io.vantage.server.text.MatchText;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Waits until switches have confirmed rules, or refused one of them; for one request. Events are
 * handled on the thread that applies commits, so each one checks only its own rule; all rules are
 * checked only at the start and after a snapshot has replaced the state.
 */
final class FlowConfirmation {
  private final NetworkView view;
  private final List<FlowKey> keys;
  private final Set<FlowKey> outstanding = ConcurrentHashMap.newKeySet();
  private final CompletableFuture<Optional<FlowEntry>> outcome = new CompletableFuture<>();

  /**
   * @param keys the rules, each once; at least one
   */
  FlowConfirmation(NetworkView view, List<FlowKey> keys) {
    this.view = view;
    this.keys = keys;
    outstanding.addAll(keys);
  }

  /**
   * Blocks until every rule has been confirmed. Fails with a {@link Problem} if a switch refuses a
   * rule or time runs out.
   *
   * @param commits the last commit of the rules in each partition
   */
  void await(Network network, Collection<Receipt> commits, Duration patience) {
    long start = System.nanoTime();
    CompletableFuture<?>[] shown =
        commits.stream()
            .map(commit -> network.await(commit, patience))
            .toArray(CompletableFuture<?>[]::new);
    awaitOrTell(CompletableFuture.allOf(shown), patience, patience);
    Duration left = patience.minusNanos(System.nanoTime() - start);
    Duration rest = left.isNegative() ? Duration.ZERO : left;
    Optional<FlowEntry> refused = awaitOrTell(added(rest), rest.plusSeconds(1), patience);
    refused.ifPresent(
        entry -> {
          FlowRule rule = entry.rule();
          throw Problem.conflict(
              "switch %s refused the rule with priority %s and match '%s': %s%s"
                  .formatted(
                      rule.dpid(),
                      rule.priority(),
                      MatchText.text(rule.match()),
                      new MissingTargets(view).reason(entry),
                      rule.hasTimeout() ? "" : "; " + remedy(rule)));
        });
  }

  private static String remedy(FlowRule rule) {
    return "it stays listed as FAILED until you remove it: vantage flow remove %s%s --priority %d --match '%s'"
        .formatted(
            rule.dpid(),
            rule.table() == 0 ? "" : " --table " + rule.table(),
            rule.priority(),
            MatchText.text(rule.match()));
  }

  private <T> T awaitOrTell(CompletableFuture<T> future, Duration deadline, Duration patience) {
    try {
      return ApiContext.await(future, deadline, "");
    } catch (Problem problem) {
      throw problem.status == Problem.TIMEOUT ? Problem.timeout(late(patience)) : problem;
    }
  }

  /** Returns the error for a timeout, which names a switch that has not confirmed. */
  private String late(Duration patience) {
    List<FlowKey> missing = keys.stream().filter(key -> !isAdded(key)).toList();
    FlowKey first = missing.isEmpty() ? keys.get(0) : missing.get(0);
    return "committed, but not confirmed by switch %s within %d ms; %d of %d rules are missing"
        .formatted(first.dpid(), patience.toMillis(), missing.size(), keys.size());
  }

  private boolean isAdded(FlowKey key) {
    return view.flow(key).filter(entry -> entry.state() == FlowState.ADDED).isPresent();
  }

  /**
   * Completes with an empty result once all rules are {@code ADDED}, or with the first one that
   * failed. Fails at the deadline.
   */
  CompletableFuture<Optional<FlowEntry>> added(Duration deadline) {
    NetworkView.Subscription subscription =
        view.subscribe((partition, index, event) -> onEvent(event));
    outstanding.forEach(this::look);
    return outcome
        .orTimeout(deadline.toMillis(), TimeUnit.MILLISECONDS)
        .whenComplete((result, failure) -> subscription.close());
  }

  private void onEvent(NetworkEvent event) {
    if (event instanceof NetworkEvent.FlowChanged flow) {
      FlowKey key = flow.entry().rule().key();
      if (outstanding.contains(key)) {
        look(key);
      }
    } else if (event instanceof NetworkEvent.PartitionRestored) {
      outstanding.forEach(this::look);
    }
  }

  private void look(FlowKey key) {
    Optional<FlowEntry> entry = view.flow(key);
    if (entry.isPresent() && entry.get().state() == FlowState.FAILED) {
      outcome.complete(entry);
    } else if (entry.isPresent() && entry.get().state() == FlowState.ADDED) {
      outstanding.remove(key);
      if (outstanding.isEmpty()) {
        outcome.complete(Optional.empty());
      }
    }
  }
}
