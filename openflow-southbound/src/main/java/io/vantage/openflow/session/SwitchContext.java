package io.vantage.openflow.session;

import com.google.common.hash.Hashing;
import io.vantage.model.DatapathId;
import io.vantage.network.Fence;
import io.vantage.network.Network;
import io.vantage.network.NetworkCommand;
import io.vantage.network.Receipt;
import io.vantage.southbound.SwitchChannel;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Gives the parts of a switch's session access to its event loop, its channel and the replicated
 * network. It ends with the connection.
 */
public final class SwitchContext extends SwitchLoop {
  private static final Duration APPLY_TIMEOUT = Duration.ofSeconds(2);

  private final SwitchChannel channel;
  private final Network network;
  private final Supplier<Fence> mastership;
  private final Clock clock;
  private final Pacer pacer;
  private volatile boolean master;

  /**
   * Creates the context.
   *
   * @param mastership returns the fence of a decision that this replica makes as the master
   */
  public SwitchContext(
      SwitchChannel channel,
      Network network,
      Supplier<Fence> mastership,
      Clock clock,
      Pacer pacer) {
    super(channel.eventLoop(), "switch " + channel.dpid());
    this.channel = channel;
    this.network = network;
    this.mastership = mastership;
    this.clock = clock;
    this.pacer = pacer;
  }

  public SwitchChannel channel() {
    return channel;
  }

  public DatapathId dpid() {
    return channel.dpid();
  }

  public Network network() {
    return network;
  }

  public Clock clock() {
    return clock;
  }

  public Pacer pacer() {
    return pacer;
  }

  /**
   * Runs a task for this switch periodically, but less often in a large network or on a busy
   * replica (see {@link Pacer}).
   */
  public void paced(Duration period, Runnable task) {
    paced(() -> pacer.stretch(period), task);
  }

  /**
   * Runs a task for this switch periodically, with a period that the caller adapts to the size of
   * the network.
   */
  public void paced(Supplier<Duration> period, Runnable task) {
    pacer.every(period, Hashing.murmur3_32_fixed().hashLong(dpid().value()).asInt(), this, task);
  }

  /** Records whether this replica is the switch's master from now on. */
  public void setMaster(boolean isMaster) {
    master = isMaster;
  }

  /** Returns whether this replica is the switch's master. */
  public boolean isMaster() {
    return master;
  }

  /** Submits a command that counts only while this replica is the switch's master. */
  public CompletableFuture<Receipt> submit(NetworkCommand command) {
    return network.submit(command.fencedBy(List.of(mastership.get())));
  }

  /** Is like {@link #submit}, but the future completes when the local view shows the effect. */
  public CompletableFuture<Void> commit(NetworkCommand command) {
    return submit(command).thenCompose(receipt -> network.await(receipt, APPLY_TIMEOUT));
  }
}
