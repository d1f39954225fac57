package io.vantage.datapath.simulated;

import com.google.common.collect.Lists;
import io.vantage.model.DatapathId;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.counters.EntryCounters;
import io.vantage.model.counters.FlowCounters;
import io.vantage.model.counters.PortCounters;
import io.vantage.southbound.SwitchChannel;
import io.vantage.southbound.SwitchChannel.RoleReply;
import io.vantage.southbound.SwitchError;
import io.vantage.southbound.SwitchGoneException;
import io.vantage.southbound.SwitchListener;
import io.vantage.southbound.SwitchMessage;
import io.vantage.southbound.SwitchRefusedException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * A replica's connection to a {@link PlainSwitch}. By default, the delay is half a millisecond each
 * way.
 */
class PlainChannel implements SwitchChannel {
  private static final TimeUnit NANOS = TimeUnit.NANOSECONDS;

  final SwitchListener listener;
  final ScheduledExecutorService loop;
  boolean open = true;
  long oneWayNanos = 500_000;
  private final PlainSwitch sw;

  PlainChannel(PlainSwitch sw, SwitchListener listener, ScheduledExecutorService loop) {
    this.sw = sw;
    this.listener = listener;
    this.loop = loop;
  }

  /** Runs a task on the replica's thread, unless the connection has ended by then. */
  void run(Runnable task) {
    loop.execute(() -> ifOpen(task));
  }

  void ifOpen(Runnable task) {
    if (open) {
      task.run();
    }
  }

  /**
   * Runs a request on the switch, and returns its reply.
   *
   * @param changes the number of messages in the request that change the switch
   */
  <T> CompletableFuture<T> ask(int changes, Supplier<T> request) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    sw.time.schedule(
        () -> sw.runAfterEarlierChanges(changes, () -> atSwitch(request, answer)),
        oneWayNanos,
        NANOS);
    return answer;
  }

  <T> void atSwitch(Supplier<T> request, CompletableFuture<T> answer) {
    if (!open) {
      answer.completeExceptionally(new SwitchGoneException("cut"));
      return;
    }
    try {
      T value = request.get();
      loop.schedule(() -> answer.complete(value), oneWayNanos, NANOS);
    } catch (SwitchRefusedException e) {
      loop.schedule(() -> answer.completeExceptionally(e), oneWayNanos, NANOS);
    }
  }

  @Override
  public DatapathId dpid() {
    return sw.id();
  }

  @Override
  public OpenFlowVersion version() {
    return OpenFlowVersion.OF_1_3;
  }

  @Override
  public ScheduledExecutorService eventLoop() {
    return loop;
  }

  @Override
  public boolean isCongested() {
    return false;
  }

  @Override
  public boolean send(SwitchMessage message) {
    if (open) {
      sw.time.schedule(
          () -> ifOpen(() -> sw.execute(this, message).ifPresent(error -> {})), oneWayNanos, NANOS);
    }
    return open;
  }

  @Override
  public CompletableFuture<Map<Integer, SwitchError>> sendAndConfirm(List<SwitchMessage> messages) {
    return ask(messages.size(), () -> execute(messages));
  }

  Map<Integer, SwitchError> execute(List<SwitchMessage> messages) {
    Map<Integer, SwitchError> errors = new HashMap<>();
    for (int i = 0; i < messages.size(); i++) {
      int index = i;
      sw.execute(this, messages.get(i)).ifPresent(error -> errors.put(index, error));
    }
    return errors;
  }

  @Override
  public CompletableFuture<RoleReply> requestRole(Role requested, long generation) {
    return ask(0, () -> sw.changeRole(this, new RoleReply(requested, generation)));
  }

  @Override
  public CompletableFuture<List<FlowCounters>> flowStatistics() {
    return ask(0, sw::statistics);
  }

  @Override
  public CompletableFuture<List<PortCounters>> portStatistics() {
    return ask(0, sw::portCounters);
  }

  @Override
  public CompletableFuture<List<EntryCounters>> groupStatistics() {
    return ask(0, () -> sw.listed(sw.datapath.groups()))
        .thenApply(ids -> Lists.transform(ids, EntryCounters::unsupported));
  }

  @Override
  public CompletableFuture<List<EntryCounters>> meterStatistics() {
    return ask(0, () -> sw.listed(sw.datapath.meters()))
        .thenApply(ids -> Lists.transform(ids, EntryCounters::unsupported));
  }

  @Override
  public CompletableFuture<Duration> echo() {
    return ask(0, () -> Duration.ofNanos(2 * oneWayNanos));
  }

  @Override
  public void close(String reason) {
    if (open) {
      open = false;
      sw.roles.remove(this);
      loop.execute(() -> listener.disconnected(this, reason));
    }
  }
}
