package io.vantage.openflow.gateway;

import io.vantage.model.DatapathId;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.counters.FlowCounters;
import io.vantage.model.counters.PortCounters;
import io.vantage.network.GatewayMode;
import io.vantage.southbound.SwitchChannel;
import io.vantage.southbound.SwitchChannel.RoleReply;
import io.vantage.southbound.SwitchError;
import io.vantage.southbound.SwitchMessage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;

/**
 * The channel that Vantage's own services get for the switch of an external controller. They can
 * learn hosts from its packet-ins, but can neither probe nor block them.
 */
public record ReadOnlyChannel(SwitchChannel real) implements SwitchChannel {
  @Override
  public boolean send(SwitchMessage message) {
    return false;
  }

  @Override
  public CompletableFuture<Map<Integer, SwitchError>> sendAndConfirm(List<SwitchMessage> messages) {
    return refused();
  }

  @Override
  public CompletableFuture<RoleReply> requestRole(Role role, long generation) {
    return refused();
  }

  private static <T> CompletableFuture<T> refused() {
    return CompletableFuture.failedFuture(
        new UnsupportedOperationException(GatewayMode.EXPLANATION));
  }

  @Override
  public DatapathId dpid() {
    return real.dpid();
  }

  @Override
  public OpenFlowVersion version() {
    return real.version();
  }

  @Override
  public ScheduledExecutorService eventLoop() {
    return real.eventLoop();
  }

  @Override
  public boolean isCongested() {
    return real.isCongested();
  }

  @Override
  public CompletableFuture<List<FlowCounters>> flowStatistics() {
    return real.flowStatistics();
  }

  @Override
  public CompletableFuture<List<PortCounters>> portStatistics() {
    return real.portStatistics();
  }

  @Override
  public CompletableFuture<Duration> echo() {
    return real.echo();
  }

  @Override
  public void close(String reason) {
    real.close(reason);
  }
}
