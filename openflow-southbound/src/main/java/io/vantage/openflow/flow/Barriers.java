package io.vantage.openflow.flow;

import com.google.common.collect.Iterables;
import io.vantage.model.FlowKey;
import io.vantage.model.FlowRule;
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
 * Watches whether a switch answers the barriers behind changes. If it lists the last change of a
 * batch and still does not confirm it, or lets the deadline pass, it is asked in another way. One
 * that confirms nothing even so loses its connection. Confined to the switch's event loop.
 */
final class Barriers {
  /** For a confirmation that is on its way. */
  private static final Duration GRACE = Duration.ofSeconds(1);

  private final SwitchContext context;

  /** The last message of each batch that is not confirmed, by the number of the batch. */
  private final NavigableMap<Long, SwitchMessage> unconfirmed = new TreeMap<>();

  private long sent;

  /** The number of the first batch after a deadline has passed, until one is confirmed. */
  private long firstBatchAfterTimeout = Long.MAX_VALUE;

  Barriers(SwitchContext context) {
    this.context = context;
  }

  /** See {@link SwitchChannel#sendAndConfirm}. */
  CompletableFuture<Map<Integer, SwitchError>> send(List<SwitchMessage> batch) {
    long number = sent++;
    unconfirmed.put(number, Iterables.getLast(batch));
    CompletableFuture<Map<Integer, SwitchError>> result = context.channel().sendAndConfirm(batch);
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
      firstBatchAfterTimeout = Math.min(firstBatchAfterTimeout, sent);
      context.channel().distrustBarriers();
    }
  }

  /** Takes the rules that the switch has just listed. */
  void listed(Map<FlowKey, FlowRule> rules) {
    unconfirmed.forEach(
        (number, last) -> {
          if (last instanceof FlowMod mod && isInEffect(mod, rules.get(mod.rule().key()))) {
            context.after(GRACE, () -> distrustIfUnconfirmed(number));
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
