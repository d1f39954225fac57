package io.vantage.server.remote;

import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.codec.RecordCodec;
import io.vantage.model.Action;
import io.vantage.model.FlowRemoved;
import io.vantage.model.PacketIn;
import io.vantage.northbound.Refusal;
import java.util.Comparator;
import java.util.List;

/** A message between replicas about remote apps. */
sealed interface RemoteMessage {
  RecordCodec CODEC =
      RecordCodec.forMessages(
          RemoteMessage.class, SwitchCommand.class, Verdict.class, Action.class);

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

  /** Lists all subscriptions whose home is the sender. */
  record Announcement(List<Lease> leases) implements RemoteMessage {}

  /**
   * Offers a packet. It goes from the switch's master to the app's home, and the response is a
   * {@link Verdict}.
   */
  record Offer(String app, PacketIn packet, long timeoutNanos) implements RemoteMessage {}

  /** Reports to the app's home how many of its commands have not reached their switches. */
  record Loss(String app, long commands) implements RemoteMessage {}

  /** Passes a removed rule from the switch's master to the app's home. */
  record Removal(String app, FlowRemoved removed) implements RemoteMessage {}

  /** Passes an error from the switch's master to the app's home. */
  record SwitchRefusal(String app, Refusal refusal) implements RemoteMessage {}

  /** Carries a command from the app's home to the master of the switch. */
  record Command(String app, SwitchCommand command) implements RemoteMessage {}
}
