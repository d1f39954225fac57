package io.vantage.network;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Submits every command as a {@link NetworkCommand.Decision}.
 *
 * @param fences returns the fences for the next command, on the thread that submits it
 */
public record FencedNetwork(Network network, Supplier<List<Fence>> fences) implements Network {
  @Override
  public NetworkView view() {
    return network.view();
  }

  @Override
  public CompletableFuture<Receipt> submit(NetworkCommand command) {
    return network.submit(command.fencedBy(fences.get()));
  }

  @Override
  public CompletableFuture<Void> await(Receipt receipt, Duration timeout) {
    return network.await(receipt, timeout);
  }
}
