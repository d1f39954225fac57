package io.vantage.server.remote;

import io.vantage.apps.support.Neighbours;
import io.vantage.model.DatapathId;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.Match;
import io.vantage.network.GatewayMode;
import io.vantage.northbound.App;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.PacketKind;
import io.vantage.northbound.Switch;
import io.vantage.server.remote.RemoteCalls.Lease;
import io.vantage.server.remote.RemoteCalls.Offer;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Acts as the proxy of a remote app on one replica. A remote app runs in its own process, and its
 * home is the replica that it is connected to. The proxy sends the subscribed packets to the home,
 * and applies the app's verdict. If the home is gone, packets wait until their deadline for the app
 * to reconnect to another replica. Thread-safe and non-blocking.
 */
final class RemoteApp {
  /** Maximum size of all packets that wait for the app. Further packets skip it. */
  private static final int MAX_PENDING_BYTES = 4 << 20;

  /** The minimum size that a packet counts as, so that at most 1,024 packets wait. */
  private static final int MIN_PACKET_COST = 4 << 10;

  /**
   * The time that an app gets at least if no other app would get its packet. To give up earlier
   * would only lose the packet, for example on a busy machine.
   */
  private static final int LAST_APP_DEADLINE_MILLIS = 10_000;

  private static final Duration RETRY_DELAY = Duration.ofMillis(25);

  private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(2);

  private final RemoteApps remoteApps;
  private final Semaphore capacity = new Semaphore(MAX_PENDING_BYTES);

  /** The number of lost commands that have not been reported to the app yet. */
  final AtomicLong lost = new AtomicLong();

  private final Set<CompletableFuture<Verdict>> unanswered = ConcurrentHashMap.newKeySet();
  volatile Lease lease;
  volatile boolean stopped;
  final AppContext context;
  final Descriptor descriptor;
  private final Neighbours neighbours;

  /** Describes the remote app to the runtime, which starts a {@link RemoteApp} for it. */
  record Descriptor(RemoteApps remoteApps, Lease lease) implements App {
    @Override
    public String name() {
      return lease.app();
    }

    @Override
    public boolean isFallbackPacketHandler() {
      return lease.subscription().late();
    }

    @Override
    public void start(AppContext context) {
      RemoteApp app = new RemoteApp(this, context);
      for (var filter : lease.subscription().filters()) {
        Predicate<DatapathId> switches =
            dpid -> filter.switches().isEmpty() || filter.switches().contains(dpid);
        if (filter.match().equals(Match.ANY)) {
          context.requestUnmatchedPackets(switches);
        } else {
          context.requestPackets(filter.match(), switches);
        }
      }
      Stream.of(PacketKind.values())
          .filter(kind -> kind != PacketKind.COPY && kind != PacketKind.UNCHECKED)
          .forEach(kind -> context.onPacketIn(kind, app::handle));
      context.onError(refusal -> app.sendHome(new RemoteCalls.SwitchRefusal(name(), refusal)));
      if (lease.subscription().removals()) {
        context.onFlowRemoved(removed -> app.sendHome(new RemoteCalls.Removal(name(), removed)));
      }
      context.onStop(app::stop);
      context.reportPendingWork(() -> remoteApps.isBusy(name()));
      remoteApps.register(app);
    }
  }

  private RemoteApp(Descriptor descriptor, AppContext context) {
    this.descriptor = descriptor;
    this.remoteApps = descriptor.remoteApps();
    this.lease = descriptor.lease();
    this.context = context;
    this.neighbours = new Neighbours(context);
  }

  String name() {
    return lease.app();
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

  private boolean handle(PacketIn packet, Switch from) {
    if (GatewayMode.isOn(context.network())) {
      // The external controller has got this packet already, but the map needs its sender.
      learnSender(packet);
      return true;
    }
    Subscription subscription = lease.subscription();
    if (!subscription.takes(packet.dpid(), new PacketFields(packet))) {
      return false;
    }
    if (!capacity.tryAcquire(cost(packet))) {
      remoteApps.apps.passOn(name(), packet, true);
      return true;
    }
    int deadlineMillis =
        remoteApps.isWantedAfter(name(), packet)
            ? subscription.deadlineMillis()
            : Math.max(subscription.deadlineMillis(), LAST_APP_DEADLINE_MILLIS);
    offer(packet, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(deadlineMillis));
    // Learn the sender here, because no other app sees the packet if this app claims it.
    learnSender(packet);
    return true;
  }

  private static int cost(PacketIn packet) {
    return Math.max(MIN_PACKET_COST, packet.data().length);
  }

  private void offer(PacketIn packet, long deadlineNanos) {
    Offer offer = new Offer(name(), packet, Math.max(1, deadlineNanos - System.nanoTime()));
    CompletableFuture<Verdict> answer = remoteApps.offer(lease.home(), offer);
    unanswered.add(answer);
    answer.whenComplete(
        (verdict, error) -> {
          unanswered.remove(answer);
          if (error == null) {
            applyVerdict(packet, verdict);
          } else if (stopped || deadlineNanos - System.nanoTime() < RETRY_DELAY.toNanos()) {
            applyVerdict(packet, Verdict.LATE);
          } else {
            remoteApps.schedule(RETRY_DELAY, () -> offer(packet, deadlineNanos));
          }
        });
  }

  private void applyVerdict(PacketIn packet, Verdict verdict) {
    capacity.release(cost(packet));
    if (verdict.outcome() == Verdict.Outcome.CLAIMED) {
      remoteApps.commands.send(name(), new SwitchCommand.SendPacket(packet, verdict.actions()));
    } else {
      remoteApps.apps.passOn(name(), packet, verdict.outcome() == Verdict.Outcome.LATE);
    }
  }

  private void learnSender(PacketIn packet) {
    if (PacketKind.of(packet) == PacketKind.ORDINARY && context.isEdge(packet.receivedAt())) {
      EthernetFrame.parse(packet.data())
          .ifPresent(frame -> neighbours.learnSender(frame, packet.receivedAt()));
    }
  }
}
