package io.vantage.server.remote;

import io.vantage.apps.support.Neighbours;
import io.vantage.model.PacketIn;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.PacketFields;
import io.vantage.northbound.App;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.Switch;
import io.vantage.server.remote.RemoteMessage.Lease;
import io.vantage.server.remote.RemoteMessage.Offer;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Stands in for a remote app among the apps of a replica: takes the packets that the app wants to
 * its home, and does with them what it answers. If the home is gone, they wait until their deadline
 * for the app to subscribe elsewhere. Thread-safe; never blocks.
 */
final class RemoteApp {
  /** Bytes of packets that may wait for the app; further ones skip it. */
  private static final int ROOM_BYTES = 4 << 20;

  /** What a packet counts at least, so that no more than 1,024 wait. */
  private static final int LEAST_BYTES = 4 << 10;

  private static final Duration RETRY = Duration.ofMillis(25);

  private final RemoteApps all;
  private final Semaphore room = new Semaphore(ROOM_BYTES);

  /** Commands that have not reached their switches, and of which the app has not been told. */
  final AtomicLong lost = new AtomicLong();

  private final Set<CompletableFuture<Verdict>> unanswered = ConcurrentHashMap.newKeySet();
  volatile Lease lease;
  volatile boolean stopped;
  final AppContext context;
  final Descriptor descriptor;
  private final Neighbours neighbours;

  /** Describes the remote app to the runtime, which starts a {@link RemoteApp} for it. */
  record Descriptor(RemoteApps all, Lease lease) implements App {
    @Override
    public String name() {
      return lease.app();
    }

    @Override
    public boolean takesAllPackets() {
      return lease.subscription().late();
    }

    @Override
    public void start(AppContext context) {
      RemoteApp app = new RemoteApp(this, context);
      context.onPacketIn(app::handle);
      context.onStop(app::stop);
      all.register(app);
    }
  }

  private RemoteApp(Descriptor descriptor, AppContext context) {
    this.descriptor = descriptor;
    this.all = descriptor.all();
    this.lease = descriptor.lease();
    this.context = context;
    this.neighbours = new Neighbours(context);
  }

  String name() {
    return lease.app();
  }

  private void stop() {
    stopped = true;
    recall();
  }

  /** Follows the app to a new subscription. */
  void renew(Lease next) {
    if (!next.equals(lease)) {
      lease = next;
      recall();
    }
  }

  /** A home that hangs would keep packets until their deadline. */
  private void recall() {
    unanswered.forEach(each -> each.cancel(false));
  }

  private boolean handle(PacketIn packet, Switch from) {
    Subscription wanted = lease.subscription();
    if (!wanted.takes(packet.dpid(), new PacketFields(packet.inPort(), 0, packet.data()))) {
      return false;
    }
    if (!room.tryAcquire(cost(packet))) {
      all.apps.passOn(name(), packet, true);
      return true;
    }
    offer(packet, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(wanted.deadlineMillis()));
    // If the app claims the packet, no other one learns of its sender.
    if (context.isEdge(packet.receivedAt())) {
      EthernetFrame.parse(packet.data())
          .ifPresent(frame -> neighbours.learnSender(frame, packet.receivedAt()));
    }
    return true;
  }

  private static int cost(PacketIn packet) {
    return Math.max(LEAST_BYTES, packet.data().length);
  }

  private void offer(PacketIn packet, long deadlineNanos) {
    Offer offer = new Offer(name(), packet, Math.max(1, deadlineNanos - System.nanoTime()));
    CompletableFuture<Verdict> answer = all.offer(lease.home(), offer);
    unanswered.add(answer);
    answer.whenComplete(
        (verdict, error) -> {
          unanswered.remove(answer);
          if (error == null) {
            settle(packet, verdict);
          } else if (stopped || deadlineNanos - System.nanoTime() < RETRY.toNanos()) {
            settle(packet, Verdict.LATE);
          } else {
            all.after(RETRY, () -> offer(packet, deadlineNanos));
          }
        });
  }

  private void settle(PacketIn packet, Verdict verdict) {
    room.release(cost(packet));
    if (verdict.outcome() == Verdict.Outcome.CLAIMED) {
      all.commands.send(name(), new SwitchCommand.SendPacket(packet, verdict.actions()));
    } else {
      all.apps.passOn(name(), packet, verdict.outcome() == Verdict.Outcome.LATE);
    }
  }
}
