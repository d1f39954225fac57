package io.vantage.server.remote;

import com.google.common.collect.Comparators;
import io.vantage.apps.support.Neighbours;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.Match;
import io.vantage.network.GatewayMode;
import io.vantage.northbound.InternalApp;
import io.vantage.northbound.InternalContext;
import io.vantage.northbound.PacketKind;
import io.vantage.runtime.apps.Turn;
import io.vantage.server.remote.RemoteCalls.Lease;
import io.vantage.server.remote.RemoteCalls.Offer;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Acts as the proxy of a remote app on one replica. A remote app runs in its own process, and its
 * home is the replica that it is connected to. The proxy sends the subscribed packets to the home,
 * and applies the app's verdict. If the home is gone, packets wait until their deadline for the app
 * to reconnect to another replica. Thread-safe and non-blocking.
 */
final class RemoteApp implements InternalApp, Turn.Taker {
  /** Maximum size of all packets that wait for the app. Further packets skip it. */
  private static final int MAX_PENDING_BYTES = 4 << 20;

  /** The minimum size that a packet counts as, so that at most 1,024 packets wait. */
  private static final int MIN_PACKET_COST = 4 << 10;

  private static final Duration RETRY_DELAY = Duration.ofMillis(25);

  private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(2);

  private final RemoteApps remoteApps;
  private final Semaphore capacity = new Semaphore(MAX_PENDING_BYTES);

  /** Bounds the copies on their way to the home, so that they leave room for other messages. */
  private final Semaphore copyCapacity = new Semaphore(MAX_PENDING_BYTES);

  /** The number of lost copies that have not been reported to the app yet. */
  final AtomicLong missedCopies = new AtomicLong();

  /** The number of lost commands that have not been reported to the app yet. */
  final AtomicLong lost = new AtomicLong();

  private final Set<CompletableFuture<Verdict>> unanswered = ConcurrentHashMap.newKeySet();
  volatile Lease lease;
  volatile boolean stopped;

  /** Stops this proxy, but no app that has replaced it. Only the worker thread uses it. */
  Runnable stopper = () -> {};

  // Both are set by start, before the first packet.
  volatile InternalContext context;
  private volatile Neighbours neighbours;

  RemoteApp(RemoteApps remoteApps, Lease lease) {
    this.remoteApps = remoteApps;
    this.lease = lease;
  }

  @Override
  public String name() {
    return lease.app();
  }

  @Override
  public boolean isFallbackPacketHandler() {
    return lease.subscription().late();
  }

  @Override
  public void start(InternalContext given) {
    context = given;
    neighbours = new Neighbours(context);
    for (var filter : lease.subscription().filters()) {
      if (filter.match().equals(Match.ANY)) {
        context.requestUnmatchedPackets(filter::appliesTo);
      } else {
        context.requestPackets(filter.match(), filter::appliesTo);
      }
    }
    lease
        .subscription()
        .watched()
        .forEach(each -> context.requestCopies(each.match(), each::appliesTo));
    if (!lease.subscription().watched().isEmpty()) {
      context.onCopy(this::copy);
    }
    context.onError(refusal -> sendHome(new RemoteCalls.SwitchRefusal(name(), refusal)));
    if (lease.subscription().removals()) {
      context.onFlowRemoved(removed -> sendHome(new RemoteCalls.Removal(name(), removed)));
    }
    context.onStop(this::stop);
    context.reportPendingWork(() -> remoteApps.isBusy(name()));
    remoteApps.register(this);
  }

  private void copy(PacketIn packet) {
    if (!lease.subscription().watches(packet.dpid(), new PacketFields(packet))) {
      return;
    }
    if (copyCapacity.tryAcquire(cost(packet))) {
      remoteApps
          .copy(lease.home(), new RemoteCalls.Copy(name(), packet), REPORT_TIMEOUT)
          .whenComplete((done, error) -> copyCapacity.release(cost(packet)));
    } else {
      missedCopies.incrementAndGet();
    }
  }

  private void sendHome(RemoteCalls.Notification report) {
    remoteApps.notifyHome(lease.home(), report, REPORT_TIMEOUT);
  }

  private void stop() {
    stopped = true;
    cancelOffers();
  }

  /** Switches to the app's new subscription. */
  void renew(Lease next) {
    if (!next.equals(lease)) {
      lease = next;
      cancelOffers();
    }
  }

  /**
   * Cancels the unanswered offers, so that they are retried. Otherwise, packets that were offered
   * to a home that hangs would wait until their deadline.
   */
  private void cancelOffers() {
    unanswered.forEach(each -> each.cancel(false));
  }

  @Override
  public boolean wants(PacketIn packet) {
    PacketKind kind = PacketKind.of(packet);
    return kind != PacketKind.COPY
        && kind != PacketKind.UNCHECKED
        && lease.subscription().takes(packet.dpid(), new PacketFields(packet));
  }

  @Override
  public boolean take(Turn turn) {
    PacketIn packet = turn.packet;
    if (GatewayMode.isOn(context.network())) {
      // The external controller has got this packet already, but the map needs its sender.
      learnSender(packet);
      turn.end(/* isClaimed= */ true);
    } else if (stopped || !wants(packet)) {
      return false;
    } else if (!capacity.tryAcquire(cost(packet))) {
      skip(turn);
    } else {
      offer(turn, System.nanoTime() + deadlineOf(turn).toNanos());
      // Learn the sender here, because no built-in app sees the packet if this app claims it.
      learnSender(packet);
    }
    return true;
  }

  private Duration deadlineOf(Turn turn) {

    Duration own =
        Duration.ofMillis(
            turn.failsClosed
                ? lease.subscription().closedDeadlineMillis()
                : lease.subscription().deadlineMillis());
    return turn.isAwaited() ? own : Comparators.max(own, Turn.LAST_APP_DEADLINE);
  }

  private static int cost(PacketIn packet) {
    return Math.max(MIN_PACKET_COST, packet.data().length);
  }

  private void offer(Turn turn, long deadlineNanos) {
    Offer offer = new Offer(name(), turn.packet, Math.max(1, deadlineNanos - System.nanoTime()));
    CompletableFuture<Verdict> answer = remoteApps.offer(lease.home(), offer);
    unanswered.add(answer);
    answer.whenComplete((verdict, error) -> {
      unanswered.remove(answer);
      if (error == null) {
        applyVerdict(turn, verdict);
      } else if (stopped) {
        capacity.release(cost(turn.packet));
        turn.restart(); // Another version of the app may run now.
      } else if (deadlineNanos - System.nanoTime() < RETRY_DELAY.toNanos()) {
        applyVerdict(turn, Verdict.LATE);
      } else {
        remoteApps.schedule(RETRY_DELAY, () -> offer(turn, deadlineNanos));
      }
    });
  }

  private void applyVerdict(Turn turn, Verdict verdict) {
    capacity.release(cost(turn.packet));
    if (verdict.outcome() == Verdict.Outcome.LATE) {
      skip(turn);
    } else {
      turn.forward(
          verdict.actions(),
          () ->
              remoteApps.commands.send(
                  name(), new SwitchCommand.SendPacket(turn.packet, verdict.actions())));
      turn.end(verdict.outcome() == Verdict.Outcome.CLAIMED);
    }
  }

  private void skip(Turn turn) {
    remoteApps.apps.countLateCall(name());
    turn.skip();
  }

  private void learnSender(PacketIn packet) {
    if (PacketKind.of(packet) == PacketKind.ORDINARY && context.isEdge(packet.receivedAt())) {
      EthernetFrame.parse(packet.data())
          .ifPresent(frame -> neighbours.learnSender(frame, packet.receivedAt()));
    }
  }
}
