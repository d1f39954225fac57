package io.vantage.seer.measurement;

import io.vantage.cluster.Cluster;
import io.vantage.cluster.FeatureLevel;
import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.StateMachine;
import io.vantage.model.DatapathId;
import io.vantage.network.Network;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkView;
import io.vantage.network.Receipt;
import io.vantage.seer.placement.CommitReport;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Counts requests, and measures the commit delay of a sample of them. The overhead is one counter
 * increment for a packet-in, and two clock readings for a timed commit. Thread-safe.
 */
public final class RequestCounters {
  /** The maximum number of commits that are timed per partition and period. */
  private static final int TIMED_PER_PERIOD = 8;

  /** Commands that entered the cluster at this replica from outside. */
  final Rates<PartitionId> commands = new Rates<>();

  /** Commits of all partitions, whether or not this replica leads them. */
  final Rates<PartitionId> commits = new Rates<>();

  /** Packet-ins from the switches whose master is this replica. */
  final Rates<DatapathId> packetIns = new Rates<>();

  private final Map<PartitionId, AtomicInteger> timingsLeft = new ConcurrentHashMap<>();
  private final BlockingQueue<CommitReport> reports = new LinkedBlockingQueue<>();

  /** Returns the counter of packet-ins from switches whose master is this replica. */
  public Consumer<DatapathId> packetInCounter() {
    return packetIns::count;
  }

  /** Wraps a state machine to count its commits. */
  public StateMachine counted(PartitionId partition, StateMachine machine) {
    return new CountingStateMachine(machine, () -> commits.count(partition));
  }

  /**
   * Wraps the network for commands from clients outside the cluster. Their commands are counted and
   * timed.
   */
  public Network fromOutside(Network network, Cluster cluster) {
    return new TimingNetwork(this, network, cluster, true);
  }

  /**
   * Wraps the network for this replica's own components, such as apps. Their commands are timed,
   * but not counted.
   */
  public Network fromInside(Network network, Cluster cluster) {
    return new TimingNetwork(this, network, cluster, false);
  }

  /** Returns whether there was no request since the rates were last read. */
  boolean isQuiet() {
    return commands.isQuiet() && commits.isQuiet() && packetIns.isQuiet();
  }

  /** Returns the reports of the commits timed since the last call and starts a new period. */
  List<CommitReport> takeReports() {
    List<CommitReport> taken = new ArrayList<>();
    reports.drainTo(taken);
    timingsLeft.values().forEach(left -> left.set(TIMED_PER_PERIOD));
    return taken;
  }

  private boolean tryStartTiming(PartitionId partition) {
    AtomicInteger left = timingsLeft.get(partition);
    if (left == null) {
      left = timingsLeft.computeIfAbsent(partition, id -> new AtomicInteger(TIMED_PER_PERIOD));
    }
    return left.get() > 0 && left.decrementAndGet() >= 0;
  }

  private void report(Leadership leadership, long start, long end) {
    reports.add(
        new CommitReport(
            leadership.partition(),
            leadership.leader().orElseThrow(),
            end / 1e6,
            (end - start) / 1e6));
  }

  private record TimingNetwork(
      RequestCounters counters, Network network, Cluster cluster, boolean isFromOutside)
      implements Network {
    @Override
    public NetworkView view() {
      return network.view();
    }

    @Override
    public CompletableFuture<Receipt> submitWithNext(NetworkCommand.ForSwitch command) {
      return network.submitWithNext(command);
    }

    @Override
    public CompletableFuture<Void> await(Receipt receipt, Duration timeout) {
      return network.await(receipt, timeout);
    }

    @Override
    public CompletableFuture<Receipt> submit(NetworkCommand command) {
      Optional<PartitionId> partition = partitionOf(command);
      if (partition.isEmpty()) {
        return network.submit(command);
      }
      if (isFromOutside) {
        counters.commands.count(partition.get());
      }
      return counters.tryStartTiming(partition.get())
          ? timed(partition.get(), command)
          : network.submit(command);
    }

    private Optional<PartitionId> partitionOf(NetworkCommand command) {
      if (command instanceof NetworkCommand.ForSwitch forSwitch) {
        return network.view().partitionOf(forSwitch.dpid());
      }
      return command instanceof NetworkCommand.ForPartition forPartition
          ? Optional.of(forPartition.partition())
          : Optional.empty();
    }

    /** Submits a command and times it. The future completes after the report has been added. */
    private CompletableFuture<Receipt> timed(PartitionId partition, NetworkCommand command) {
      Leadership before = cluster.partition(partition).leadership();
      long start = System.nanoTime();
      CompletableFuture<Receipt> result = new CompletableFuture<>();
      network
          .submit(command)
          .whenComplete((receipt, error) -> {
            if (error != null) {
              result.completeExceptionally(error);
              return;
            }
            long end = System.nanoTime();
            Leadership after = cluster.partition(partition).leadership();
            // A delay that spans a change of leader says nothing about either leader.
            if (after.term() == before.term() && receipt.partition().equals(partition)) {
              after.leader().ifPresent(leader -> counters.report(after, start, end));
            }
            result.complete(receipt);
          });
      return result;
    }
  }

  private record CountingStateMachine(StateMachine machine, Runnable counter)
      implements StateMachine {
    @Override
    public byte[] apply(long index, long term, long timeMillis, byte[] update) {
      counter.run();
      return machine.apply(index, term, timeMillis, update);
    }

    @Override
    public void endBatch(long index) {
      machine.endBatch(index);
    }

    @Override
    public void check(byte[] update) {
      machine.check(update);
    }

    @Override
    public void enter(FeatureLevel level) {
      machine.enter(level);
    }

    @Override
    public Image capture() {
      return machine.capture();
    }

    @Override
    public void restore(long index, InputStream in) throws IOException {
      machine.restore(index, in);
    }
  }
}
