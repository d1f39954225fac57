package io.vantage.network;

import com.google.common.base.Throwables;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The replicated state of the network. Read it through {@link #view}, and change it through {@link
 * #submit}.
 */
public interface Network {
  /** How long {@link #change} waits for the view. */
  Duration VIEW_TIMEOUT = Duration.ofSeconds(10);

  NetworkView view();

  /**
   * Commits a command exactly once in its partition, whichever replica leads that partition.
   * Commands that one thread submits to one partition take effect in that order. Several commands
   * may share a log entry.
   *
   * <p>The future fails with:
   *
   * <ul>
   *   <li>{@link CommandRejectedException} if the state machine rejects the command
   *   <li>{@link StaleVersionException} if the command's condition does not hold
   *   <li>{@link OutdatedDecisionException} if a {@link Fence} of the command has been overtaken
   *   <li>{@link UnknownSwitchException} if the switch has no partition
   *   <li>{@link io.vantage.cluster.OverloadedException} or {@link
   *       java.util.concurrent.TimeoutException} if the cluster cannot commit it in time
   * </ul>
   *
   * @return a receipt with the partition and the log index of the commit
   */
  CompletableFuture<Receipt> submit(NetworkCommand command);

  /**
   * Commits a command like {@link #submit}, but may hold it back for up to 200 ms, so that it
   * shares the log entry of the next command. Use it for commands that nobody waits for.
   */
  default CompletableFuture<Receipt> submitWithNext(NetworkCommand.ForSwitch command) {
    return submit(command);
  }

  /**
   * Completes when this replica's view shows the effect of a command.
   *
   * @param receipt the result of {@link #submit} for that command
   */
  CompletableFuture<Void> await(Receipt receipt, Duration timeout);

  /**
   * Commits a command like {@link #submit}, and completes when this replica's view shows its
   * effect. If a conditional command such as {@link NetworkCommand.ReplaceConfiguration} fails
   * because of a concurrent change, the command is built again from the updated view and retried.
   *
   * @param command builds the command. It may be called several times, on any thread. If it throws,
   *     the change fails.
   */
  default CompletableFuture<Receipt> change(Supplier<? extends NetworkCommand> command) {
    CompletableFuture<Receipt> submitted;
    try {
      submitted = submit(command.get());
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
    return submitted
        .thenCompose(receipt -> await(receipt, VIEW_TIMEOUT).thenApply(done -> receipt))
        .exceptionallyCompose(error ->
            Throwables.getRootCause(error) instanceof StaleVersionException stale
                ? await(stale.rejectedAt(), VIEW_TIMEOUT).thenCompose(done -> change(command))
                : CompletableFuture.failedFuture(error));
  }
}
