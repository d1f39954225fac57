package io.vantage.server.remote;

import io.vantage.cluster.ReplicaId;
import io.vantage.cluster.codec.RecordCodec;
import io.vantage.model.Action;
import io.vantage.model.PacketIn;
import java.util.Comparator;
import java.util.List;

/** What replicas tell each other about remote apps. */
sealed interface RemoteMessage {
  RecordCodec CODEC =
      RecordCodec.forMessages(
          RemoteMessage.class, SwitchCommand.class, Verdict.class, Action.class);

  /** A subscription at its home. Of two with the same name, the newer one counts. */
  record Lease(Subscription subscription, ReplicaId home) {
    static final Comparator<Lease> AGE =
        Comparator.comparingLong((Lease lease) -> lease.subscription.started())
            .thenComparingLong(lease -> lease.subscription.attempt())
            .thenComparing(lease -> lease.home.name());

    String app() {
      return subscription.app();
    }
  }

  /** All subscriptions at the sender. */
  record Announcement(List<Lease> leases) implements RemoteMessage {}

  /** From a switch's master to the app's home; the response is a {@link Verdict}. */
  record Offer(String app, PacketIn packet, long patienceNanos) implements RemoteMessage {}

  /** To the app's home: so many of its commands have not reached their switches. */
  record Loss(String app, long commands) implements RemoteMessage {}

  /** From the app's home to a switch's master; fails if the receiver is not the master. */
  record Order(String app, SwitchCommand command) implements RemoteMessage {}
}
