package io.vantage.server.remote;

import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.Rpc;
import io.vantage.model.counters.FlowRemoved;
import io.vantage.model.packet.PacketIn;
import io.vantage.northbound.AppRequest;
import io.vantage.northbound.Refusal;
import java.util.Comparator;
import java.util.List;

/** The calls between replicas about remote apps. */
final class RemoteCalls {
  static final Rpc<Announcement, Rpc.Empty> ANNOUNCE =
      Rpc.of("remote-apps/announce", Announcement.class);
  static final Rpc<Offer, Verdict> OFFER = Rpc.of("remote-apps/offer", Offer.class, Verdict.class);
  static final Rpc<Command, CommandRouter.Outcome> EXECUTE =
      Rpc.of("remote-apps/execute", Command.class, CommandRouter.Outcome.class);
  static final Rpc<Notification, Rpc.Empty> NOTIFY =
      Rpc.of("remote-apps/notify", Notification.class);

  static final Rpc<Request, AppRequest.Response> REQUEST =
      Rpc.of("remote-apps/request", Request.class, AppRequest.Response.class);

  private RemoteCalls() {}

  /** News for an app, which goes to its home. */
  sealed interface Notification {
    String app();
  }

  /**
   * A subscription and its home, which is the replica that the app is connected to. If two have the
   * same name, the newer one wins.
   */
  record Lease(Subscription subscription, ReplicaId home) {
    static final Comparator<Lease> AGE =
        Comparator.comparingLong((Lease lease) -> lease.subscription.started())
            .thenComparingLong(lease -> lease.subscription.attempt())
            .thenComparing(lease -> lease.home.name());

    String app() {
      return subscription.app();
    }
  }

  /** Lists all subscriptions whose home is the sender, and the apps that have a standby there. */
  record Announcement(List<Lease> leases, List<String> standbys) {}

  /** Carries a REST request to the app's home. */
  record Request(String app, AppRequest request) {}

  /**
   * Offers a packet. It goes from the switch's master to the app's home, and the response is a
   * {@link Verdict}.
   */
  record Offer(String app, PacketIn packet, long timeoutNanos) {}

  /** Reports to the app's home how many of its commands have not reached their switches. */
  record Loss(String app, long commands) implements Notification {}

  /** Passes the copy of a packet from the switch's master to the app's home. */
  record Copy(String app, PacketIn packet) implements Notification {}

  /** Reports to the app's home how many copies a master could not pass on. */
  record MissedCopies(String app, long count) implements Notification {}

  /** Passes a removed rule from the switch's master to the app's home. */
  record Removal(String app, FlowRemoved removed) implements Notification {}

  /** Passes an error from the switch's master to the app's home. */
  record SwitchRefusal(String app, Refusal refusal) implements Notification {}

  /** Carries a command from the app's home to the master of the switch. */
  record Command(String app, SwitchCommand command) {}
}
