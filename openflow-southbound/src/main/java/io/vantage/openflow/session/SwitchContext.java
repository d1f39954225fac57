package io.vantage.openflow.session;

import io.vantage.model.DatapathId;
import io.vantage.network.Network;
import io.vantage.network.NetworkCommand;
import io.vantage.southbound.SwitchChannel;
import java.time.Clock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Gives the parts of a switch's session access to its event loop, its channel and the replicated
 * network. It ends with the connection.
 */
public final class SwitchContext extends SwitchLoop {
  private static final Duration APPLY_TIMEOUT = Duration.ofSeconds(2);

  private final SwitchChannel channel;
  private final Network network;
  private final Clock clock;
  private volatile boolean master;

  public SwitchContext(SwitchChannel channel, Network network, Clock clock) {
    super(channel.eventLoop(), "switch " + channel.dpid());
    this.channel = channel;
    this.network = network;
    this.clock = clock;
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

  /** Records whether this replica is the switch's master from now on. */
  public void setMaster(boolean isMaster) {
    master = isMaster;
  }

  /** Returns whether this replica is the switch's master. */
  public boolean isMaster() {
    return master;
  }

  /** Commits a command. The future completes when the local view shows its effect. */
  public CompletableFuture<Void> commit(NetworkCommand command) {
    return network.submit(command).thenCompose(receipt -> network.await(receipt, APPLY_TIMEOUT));
  }
}
