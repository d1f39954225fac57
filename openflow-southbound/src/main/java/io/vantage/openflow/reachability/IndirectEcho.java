package io.vantage.openflow.reachability;

import io.vantage.cluster.Cluster;
import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.Rpc;
import io.vantage.model.DatapathId;
import io.vantage.openflow.session.SwitchContext;
import io.vantage.southbound.SwitchChannel;
import io.vantage.southbound.SwitchGoneException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Distinguishes a dead connection from a slow switch, as the indirect probes of SWIM do (Das, Gupta
 * and Motivala, DSN 2002). If a switch does not answer an echo request of this replica, the other
 * replicas send one. If the switch answers them, this replica closes its connection, so that a
 * relay can take its place. A switch that answers nobody keeps its connections until their own,
 * much longer timeout, but counts as {@linkplain Reachability#isUnresponsive unresponsive} after
 * three seconds. Thread-safe.
 */
public final class IndirectEcho {
  /** The time that a switch gets to answer before the others are asked. */
  private static final Duration SUSPECT_AFTER = Duration.ofMillis(1500);

  /**
   * The further time that it gets after answering another replica, because it may have just woken
   * up.
   */
  private static final Duration GRACE_TIME = Duration.ofSeconds(1);

  private static final Duration TIMEOUT = Duration.ofMillis(800);
  private static final Rpc<DatapathId, Rpc.Empty> ECHO = Rpc.of("echo", DatapathId.class);

  private final Cluster cluster;
  private final Reachability reachability;

  /**
   * Starts to answer the requests of other replicas immediately.
   *
   * @param channels returns a switch's connection to this replica
   */
  public IndirectEcho(
      Cluster cluster,
      Reachability reachability,
      Function<DatapathId, Optional<SwitchChannel>> channels) {
    this.cluster = cluster;
    this.reachability = reachability;
    ECHO.serve(
        cluster.messaging(),
        (from, dpid) ->
            channels
                .apply(dpid)
                .map(channel -> channel.echo().thenApply(roundTrip -> Rpc.EMPTY))
                .orElseGet(() ->
                    CompletableFuture.failedFuture(new SwitchGoneException("not connected here"))));
  }

  /** Watches an echo request that has just been sent. */
  void watch(SwitchContext sw, CompletableFuture<?> echo) {
    watch(sw, echo, /* isSuspected= */ false);
  }

  private void watch(SwitchContext sw, CompletableFuture<?> echo, boolean isSuspected) {
    sw.pacer()
        .after(
            SUSPECT_AFTER,
            sw,
            () -> {
              if (echo.isDone()) {
                return;
              }
              if (isSuspected) {
                reachability.overdue(sw.dpid());
              }
              reachability.live(sw.dpid()).stream()
                  .filter(id -> !id.equals(cluster.local()))
                  .forEach(other -> ask(other, sw, echo));
              watch(sw, echo, /* isSuspected= */ true);
            });
  }

  private void ask(ReplicaId other, SwitchContext sw, CompletableFuture<?> echo) {
    Runnable closeIfUnanswered =
        () -> {
          if (!echo.isDone()) {
            sw.channel().close("it answers " + other + ", but not this replica");
          }
        };
    var _ =
        ECHO.call(cluster.messaging(), other, sw.dpid(), TIMEOUT)
            .thenRun(() -> sw.pacer().after(GRACE_TIME, sw, closeIfUnanswered));
  }
}
