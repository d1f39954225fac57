package io.vantage.network;

import com.google.common.base.Throwables;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The replicated network: reads go to {@link #view}, changes through {@link #submit}. */
public interface Network {
  /** How long {@link #change} waits for the view. */
  Duration VIEW_TIMEOUT = Duration.ofSeconds(10);

  NetworkView view();

  /**
   * Commits a command exactly once, in the partition that it belongs to, whichever replica leads
   * it. Commands submitted by one thread to one partition take effect in that order; waiting
   * commands may share a log entry.
   *
   * <p>Fails with {@link CommandRejectedException} if the state machine rejected it, {@link
   * StaleVersionException} if its condition did not hold, {@link UnknownSwitchException} if the
   * switch has no partition, {@link io.vantage.cluster.OverloadedException} or {@link
   * java.util.concurrent.TimeoutException}.
   */
  CompletableFuture<Receipt> submit(NetworkCommand command);

  /** Completes when this replica's view shows the effect of the receipt's command. */
  CompletableFuture<Void> await(Receipt receipt, Duration deadline);

  /**
   * Commits a command like {@link #submit}, and completes when this replica's view shows its
   * effect. The command may depend on the view, for example {@link
   * NetworkCommand.ReplaceConfiguration}: of simultaneous changes one is committed, and the others
   * are made again from its result.
   *
   * @param command returns the command; may be called several times, by any thread. If it throws,
   *     the change fails
   */
  default CompletableFuture<Receipt> change(Supplier<? extends NetworkCommand> command) {
    CompletableFuture<Receipt> submitted;
    try {
      submitted = submit(command.get());
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
    return submitted
        .thenCompose(commit -> await(commit, VIEW_TIMEOUT).thenApply(done -> commit))
        .exceptionallyCompose(
            error ->
                Throwables.getRootCause(error) instanceof StaleVersionException stale
                    ? await(stale.refusal(), VIEW_TIMEOUT).thenCompose(done -> change(command))
                    : CompletableFuture.failedFuture(error));
  }
}
