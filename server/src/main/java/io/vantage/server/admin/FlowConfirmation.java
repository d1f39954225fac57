package io.vantage.server.admin;

import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.model.text.MatchText;
import io.vantage.network.Confirmations;
import io.vantage.network.NetworkView;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.Commit;
import io.vantage.server.api.schema.FieldError;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Waits until the switches have confirmed all rules of one request, or have rejected one of them.
 */
final class FlowConfirmation {
  private final NetworkView view;
  private final Confirmations confirmations;
  private final List<FlowKey> keys;

  /**
   * Creates a confirmation.
   *
   * @param keys the keys of at least one rule, without duplicates
   */
  FlowConfirmation(NetworkView view, Confirmations confirmations, List<FlowKey> keys) {
    this.confirmations = confirmations;
    this.view = view;
    this.keys = keys;
  }

  /**
   * Blocks until every rule has been confirmed.
   *
   * @param commits the last commit of the rules in each partition
   * @throws ApiException if a switch rejects a rule, or the timeout expires
   */
  void await(ReplicatedState state, List<Commit> commits, Duration timeout) {
    long start = System.nanoTime();
    CompletableFuture<?>[] applied =
        commits.stream()
            .map(commit -> state.applied(commit, timeout))
            .toArray(CompletableFuture<?>[]::new);
    awaitOrExplain(CompletableFuture.allOf(applied), timeout, timeout);
    Duration remaining =
        Duration.ofNanos(Math.max(0, timeout.toNanos() - (System.nanoTime() - start)));
    Optional<FlowEntry> refused =
        awaitOrExplain(added(remaining), remaining.plusSeconds(1), timeout);
    refused.ifPresent(entry -> {
      FlowRule rule = entry.rule();
      String refusal =
          "switch %s refused the rule with priority %s and match '%s': %s"
              .formatted(
                  rule.dpid(),
                  rule.priority(),
                  MatchText.text(rule.match()),
                  new MissingReferences(view).reason(entry));
      String detail = rule.hasTimeout() ? refusal : refusal + ". " + removalHint(rule);
      throw new ApiException(409, detail, List.of(new FieldError("body", refusal)));
    });
  }

  private static String removalHint(FlowRule rule) {
    return "It stays listed as FAILED until you remove it: vantage flow remove %s%s --priority %d --match '%s'"
        .formatted(
            rule.dpid(),
            rule.table() == 0 ? "" : " --table " + rule.table(),
            rule.priority(),
            MatchText.text(rule.match()));
  }

  private <T> T awaitOrExplain(
      CompletableFuture<T> future, Duration maxWait, Duration timeoutToReport) {
    try {
      return Await.result(future, maxWait, "");
    } catch (ApiException problem) {
      throw problem.status() == ApiException.TIMEOUT
          ? ApiException.timeout(timeoutMessage(timeoutToReport))
          : problem;
    }
  }

  /** Returns the message for a timeout. It names a switch that has not confirmed its rules. */
  private String timeoutMessage(Duration timeout) {
    List<FlowKey> missing = keys.stream().filter(key -> !isAdded(key)).toList();
    FlowKey first = missing.isEmpty() ? keys.get(0) : missing.get(0);
    return "committed, but not confirmed by switch %s within %d ms. %d of %d rules are missing"
        .formatted(first.dpid(), timeout.toMillis(), missing.size(), keys.size());
  }

  private boolean isAdded(FlowKey key) {
    return view.flow(key).filter(entry -> entry.state() == FlowState.ADDED).isPresent();
  }

  /**
   * Returns a future that completes with an empty result when all rules are {@code ADDED} or
   * removed, or with the first rule that failed. The future fails after the timeout.
   */
  CompletableFuture<Optional<FlowEntry>> added(Duration timeout) {

    return confirmations
        .installedOrGone(keys)
        .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
        .thenApply(refused -> refused.stream().map(FlowEntry.class::cast).findFirst());
  }
}
