package io.vantage.openflow.flow;

import com.google.common.collect.Iterables;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.openflow.session.SwitchContext;
import io.vantage.southbound.SwitchChannel;
import io.vantage.southbound.SwitchError;
import io.vantage.southbound.SwitchMessage;
import io.vantage.southbound.SwitchMessage.FlowMod;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

/**
 * Detects a switch that does not answer barriers. There are two signs of that: a barrier times out,
 * or the switch's flow statistics already show the last change of an unconfirmed batch. From then
 * on, batches are confirmed by get-config requests. If that fails too, the connection is closed.
 * Confined to the switch's event loop.
 */
final class BarrierMonitor {
  /** The time allowed for a confirmation that may already be on its way. */
  private static final Duration GRACE_PERIOD = Duration.ofSeconds(1);

  private final SwitchContext context;

  /** The last message of each unconfirmed batch, by batch number. */
  private final NavigableMap<Long, SwitchMessage> unconfirmed = new TreeMap<>();

  private long sentBatches;

  /** The number of the first batch sent after a timeout. It is reset by a confirmation. */
  private long firstBatchAfterTimeout = Long.MAX_VALUE;

  BarrierMonitor(SwitchContext context) {
    this.context = context;
  }

  /**
   * Sends a batch, as {@link SwitchChannel#sendAndConfirm} or {@link SwitchChannel#sendBundle}
   * does.
   */
  CompletableFuture<Map<Integer, SwitchError>> send(List<SwitchMessage> batch, boolean asBundle) {
    long number = sentBatches++;
    unconfirmed.put(number, Iterables.getLast(batch));
    CompletableFuture<Map<Integer, SwitchError>> result =
        asBundle ? context.channel().sendBundle(batch) : context.channel().sendAndConfirm(batch);
    context.whenDone(
        result,
        errors -> {
          unconfirmed.remove(number);
          firstBatchAfterTimeout = Long.MAX_VALUE;
        },
        error -> {
          unconfirmed.remove(number);
          if (error instanceof TimeoutException) {
            timedOut(number);
          }
        });
    return result;
  }

  private void timedOut(long number) {
    if (number >= firstBatchAfterTimeout) {
      context.channel().close("the switch confirms no changes");
    } else {
      firstBatchAfterTimeout = Math.min(firstBatchAfterTimeout, sentBatches);
      context.channel().distrustBarriers();
    }
  }

  /** Checks the unconfirmed batches against the rules that the switch has just listed. */
  void listed(Map<FlowKey, FlowRule> rules) {
    unconfirmed.forEach((number, last) -> {
      if (last instanceof FlowMod mod && isInEffect(mod, rules.get(mod.rule().key()))) {
        context.pacer().after(GRACE_PERIOD, context, () -> distrustIfUnconfirmed(number));
      }
    });
  }

  private static boolean isInEffect(FlowMod mod, FlowRule installed) {
    return mod.command() == FlowMod.Command.DELETE
        ? installed == null
        : installed != null && mod.rule().withoutOwner().equals(installed.withoutOwner());
  }

  private void distrustIfUnconfirmed(long number) {
    if (unconfirmed.containsKey(number)) {
      context.channel().distrustBarriers();
    }
  }
}
