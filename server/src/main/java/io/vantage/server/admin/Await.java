package io.vantage.server.admin;

import io.vantage.cluster.FeatureLevelTooLowException;
import io.vantage.cluster.MemberChangeException;
import io.vantage.cluster.OverloadedException;
import io.vantage.concurrent.Async;
import io.vantage.network.CommandRejectedException;
import io.vantage.network.StaleVersionException;
import io.vantage.network.UnknownSwitchException;
import io.vantage.northbound.InvalidSettingException;
import io.vantage.server.api.ApiException;
import io.vantage.server.apps.TooFewReplicasException;
import io.vantage.server.switches.RefusedException;
import io.vantage.southbound.SwitchGoneException;
import java.time.Duration;
import java.util.Collection;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/** Waits for results, and turns their failures into {@link ApiException}s. */
public final class Await {
  /**
   * The timeout of a commit. It is longer than the cluster's own timeouts, so that those expire
   * first and the client gets their more precise error messages.
   */
  private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(30);

  private static final String UNCONFIRMED =
      "the switch has not responded. A change may still happen";

  private Await() {}

  /** Waits for a commit. */
  public static <T> T commit(CompletableFuture<T> pending) {
    return result(
        pending, WRITE_TIMEOUT, "not committed by the deadline. The change may still happen");
  }

  /** Waits until a switch has responded to a request that bypasses the replicated log. */
  public static <T> T switchReply(CompletableFuture<T> pending) {
    try {
      return result(pending, WRITE_TIMEOUT, UNCONFIRMED);
    } catch (IllegalStateException connectionLost) {
      throw ApiException.timeout(UNCONFIRMED + " (" + connectionLost.getCause().getMessage() + ")");
    }
  }

  /** Waits for a result. After the timeout, it fails with status 504 and the given message. */
  public static <T> T result(CompletableFuture<T> future, Duration timeout, String timeoutMessage) {
    try {
      return future.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw ApiException.timeout(timeoutMessage);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw ApiException.unavailable("the replica is stopping");
    } catch (ExecutionException e) {
      throw e.getCause() instanceof TimeoutException
          ? ApiException.timeout(timeoutMessage)
          : translate(e.getCause());
    }
  }

  /** Waits until {@link System#nanoTime} has reached a value. */
  public static void time(long nanos) {
    try {
      TimeUnit.NANOSECONDS.sleep(nanos - System.nanoTime());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw ApiException.unavailable("the replica is stopping");
    }
  }

  /**
   * Sends a request to several switches at once, and returns the responses that arrive in time.
   * Failed and late ones are left out.
   */
  public static <K extends Comparable<K>, V> SortedMap<K, V> all(
      Collection<K> targets, Function<K, CompletableFuture<V>> request, Duration timeout) {
    return Async.gather(
            targets,
            target ->
                request.apply(target).copy().orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS))
        .join();
  }

  private static RuntimeException translate(Throwable cause) {
    String message = String.valueOf(cause.getMessage());
    return switch (cause) {
      case ApiException known -> known;
      case UnknownSwitchException _ -> ApiException.notFound(message);
      case StaleVersionException _ -> ApiException.preconditionFailed(message);
      case CommandRejectedException _,
          RefusedException _,
          MemberChangeException _,
          FeatureLevelTooLowException _ ->
          ApiException.conflict(message);
      case OverloadedException _, TooFewReplicasException _, SwitchGoneException _ ->
          ApiException.unavailable(message);
      case InvalidSettingException invalid ->
          ApiException.badRequest(invalid.path(), invalid.rule());
      case IllegalArgumentException _ -> ApiException.badRequest("body", message);
      default -> new IllegalStateException(cause);
    };
  }
}
