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

  /**
   * A subscription at its home.
   *
   * @param generation of two with the same name, the one with the higher generation counts
   */
  record Lease(Subscription subscription, ReplicaId home, long generation) {
    static final Comparator<Lease> AGE =
        Comparator.comparingLong(Lease::generation).thenComparing(lease -> lease.home.name());

    String app() {
      return subscription.app();
    }
  }

  /** All subscriptions at the sender. */
  record Announcement(List<Lease> leases) implements RemoteMessage {}

  /** From a switch's master to the app's home; the response is a {@link Verdict}. */
  record Offer(String app, PacketIn packet, long patienceNanos) implements RemoteMessage {}

  /** From the app's home to a switch's master; fails if the receiver is not the master. */
  record Order(String app, SwitchCommand command) implements RemoteMessage {}
}
