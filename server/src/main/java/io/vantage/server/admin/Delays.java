package io.vantage.server.admin;

import io.vantage.cluster.PartitionId;
import io.vantage.concurrent.DelayHistogram;
import io.vantage.model.DatapathId;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.network.Network;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkListener;
import io.vantage.network.NetworkView;
import io.vantage.network.Receipt;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Measures the delays that a replica reports to Prometheus. Thread-safe.
 *
 * <p>The time to install a rule is sampled, one rule of each switch at a time. Following every rule
 * would cost memory for each pending one.
 */
public final class Delays implements NetworkListener {
  public final DelayHistogram commits = new DelayHistogram();
  public final DelayHistogram installations = new DelayHistogram();

  private final LongSupplier nanoTime;
  private final Map<DatapathId, Sample> pending = new ConcurrentHashMap<>();

  private record Sample(FlowKey key, long sinceNanos) {}

  public Delays(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** Returns a network that records the delay of each successful commit. */
  public Network measuring(Network network) {
    return new Network() {
      @Override
      public NetworkView view() {
        return network.view();
      }

      @Override
      public CompletableFuture<Receipt> submit(NetworkCommand command) {
        long start = nanoTime.getAsLong();
        CompletableFuture<Receipt> commit = network.submit(command);
        var _ = commit.thenRun(() -> commits.record(nanoTime.getAsLong() - start));
        return commit;
      }

      @Override
      public CompletableFuture<Receipt> submitWithNext(NetworkCommand.ForSwitch command) {
        return network.submitWithNext(command);
      }

      @Override
      public CompletableFuture<Void> await(Receipt receipt, Duration timeout) {
        return network.await(receipt, timeout);
      }
    };
  }

  @Override
  public void onEvent(PartitionId partition, long index, NetworkEvent event) {
    if (event instanceof NetworkEvent.PartitionRestored) {
      pending.clear();
    } else if (event instanceof NetworkEvent.FlowChanged changed) {
      FlowRule rule = changed.entry().rule();
      FlowState state =
          changed.change() == NetworkEvent.Change.PUT
              ? changed.entry().state()
              : FlowState.PENDING_REMOVE;
      Sample sample = pending.get(rule.dpid());
      if (sample == null && state == FlowState.PENDING_ADD) {
        pending.put(rule.dpid(), new Sample(rule.key(), nanoTime.getAsLong()));
      } else if (sample != null
          && state != FlowState.PENDING_ADD
          && sample.key.equals(rule.key())) {
        pending.remove(rule.dpid());
        if (state == FlowState.ADDED) {
          installations.record(nanoTime.getAsLong() - sample.sinceNanos);
        }
      }
    }
  }
}
