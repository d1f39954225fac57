package io.vantage.datapath.simulated;

import io.vantage.cluster.OverloadedException;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.counters.FlowCounters;
import io.vantage.openflow.protocol.Errors;
import io.vantage.southbound.SwitchError;
import io.vantage.southbound.SwitchListener;
import io.vantage.southbound.SwitchMessage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** A connection to a {@link SimulatedSwitch} that tests can make slow, full or relayed. */
public final class SimulatedChannel extends PlainChannel {
  /** Maximum number of messages in flight to the switch. */
  public static final int QUEUE = 1000;

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final SimulatedSwitch sw;
  private int onTheWay;
  private int mostOnTheWay;
  private int unanswered;
  private int mostUnanswered = Integer.MAX_VALUE;
  private Optional<Exception> roleFailure = Optional.empty();
  private Duration statisticsDelay = Duration.ZERO;
  private Duration distance = Duration.ZERO;
  private CompletableFuture<Void> barriersHeard = CompletableFuture.completedFuture(null);
  private String address = "";
  private boolean relayed;
  private Predicate<SwitchMessage> failsBundle;
  private int bundles;
  private Runnable whenClosed = () -> {};

  SimulatedChannel(SimulatedSwitch sw, SwitchListener listener, ScheduledExecutorService loop) {
    super(sw, listener, loop);
    this.sw = sw;
  }

  public void comeFrom(String where) {
    address = where;
  }

  @Override
  public String address() {
    return address;
  }

  public Role role() {
    return sw.roles.of(this).orElse(null);
  }

  public boolean isOpen() {
    return open;
  }

  /** Makes role requests fail with this error, such as a timeout or a refusal. */
  public void failRoles(Exception error) {
    roleFailure = Optional.of(error);
  }

  public void answerRoles() {
    roleFailure = Optional.empty();
  }

  /** Marks the connection as relayed from another replica, which gets it back at the end. */
  public void open(Runnable giveBack) {
    relayed = true;
    whenClosed = giveBack;
  }

  @Override
  public OpenFlowVersion version() {
    return sw.version();
  }

  @Override
  public boolean isRelayed() {
    return relayed;
  }

  /** Adds to the round-trip time of echoes. */
  public void beAway(Duration rtt) {
    distance = rtt;
  }

  public int onTheWay() {
    return onTheWay;
  }

  public int mostOnTheWay() {
    return mostOnTheWay;
  }

  /** Limits the messages in flight that get no answer, such as packet-outs. */
  public void limitUnanswered(int number) {
    mostUnanswered = number;
  }

  /** Makes statistics arrive this much later than they were taken. */
  public void delayStatistics(Duration delay) {
    statisticsDelay = delay;
  }

  private <T> CompletableFuture<T> later(CompletableFuture<T> answer, Duration delay) {
    if (delay.isZero()) {
      return answer;
    }
    CompletableFuture<T> late = new CompletableFuture<>();
    answer.whenComplete((value, error) -> {
      if (error == null) {
        loop.schedule(() -> late.complete(value), delay.toNanos(), TimeUnit.NANOSECONDS);
      } else {
        late.completeExceptionally(error);
      }
    });
    return late;
  }

  @Override
  public boolean isCongested() {
    return onTheWay > QUEUE / 2 || unanswered > mostUnanswered / 2;
  }

  @Override
  public boolean send(SwitchMessage message) {
    if (unanswered == mostUnanswered) {
      return false;
    }
    unanswered++;
    loop.schedule(() -> unanswered--, 1, TimeUnit.MILLISECONDS);
    return super.send(message);
  }

  @Override
  public CompletableFuture<Map<Integer, SwitchError>> sendAndConfirm(List<SwitchMessage> messages) {
    if (onTheWay + messages.size() > QUEUE) {
      return CompletableFuture.failedFuture(new OverloadedException("queue is full"));
    }
    onTheWay += messages.size();
    mostOnTheWay = Math.max(mostOnTheWay, onTheWay);
    CompletableFuture<Void> heard = barriersHeard;
    return super.sendAndConfirm(messages).thenCombine(heard, (errors, now) -> errors);
  }

  /** Makes the switch accept bundles. A bundle with a message that matches has no effect at all. */
  public void acceptBundles(Predicate<SwitchMessage> unlessOneMatches) {
    failsBundle = unlessOneMatches;
  }

  public int bundles() {
    return bundles;
  }

  @Override
  public boolean hasBundles() {
    return failsBundle != null;
  }

  @Override
  public CompletableFuture<Map<Integer, SwitchError>> sendBundle(List<SwitchMessage> messages) {
    bundles++;
    return messages.stream().anyMatch(failsBundle)
        ? sendAndConfirm(List.of()).thenApply(none -> Map.of(0, Errors.named("OFPFMFC_UNKNOWN")))
        : sendAndConfirm(messages);
  }

  /** Makes the switch carry out changes, but confirm them only when it is asked in another way. */
  public void ignoreBarriers() {
    barriersHeard = new CompletableFuture<>();
  }

  @Override
  public void distrustBarriers() {
    barriersHeard.complete(null);
  }

  @Override
  Map<Integer, SwitchError> execute(List<SwitchMessage> messages) {
    onTheWay -= messages.size();
    return super.execute(messages);
  }

  @Override
  public CompletableFuture<RoleReply> requestRole(Role wanted, long generation) {
    if (version() == OpenFlowVersion.OF_1_0) {
      return CompletableFuture.failedFuture(new UnsupportedOperationException("1.0 has no roles"));
    }
    if (roleFailure.isPresent()) {
      CompletableFuture<RoleReply> failed = new CompletableFuture<>();
      loop.schedule(
          () -> failed.completeExceptionally(roleFailure.orElseThrow()), 5, TimeUnit.MILLISECONDS);
      return failed;
    }
    return super.requestRole(wanted, generation);
  }

  @Override
  public CompletableFuture<List<FlowCounters>> flowStatistics() {
    return later(super.flowStatistics(), statisticsDelay);
  }

  @Override
  public CompletableFuture<Duration> echo() {
    Duration away = distance;
    return later(super.echo().thenApply(rtt -> rtt.plus(away)), away);
  }

  @Override
  public void expectAnswer() {
    if (distance.compareTo(TIMEOUT) > 0) {
      loop.schedule(() -> close("no answer"), TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
    }
  }

  @Override
  public void close(String reason) {
    boolean ends = open;
    super.close(reason);
    if (ends) {
      loop.execute(whenClosed);
    }
  }
}
