package io.vantage.cluster.raft;

import io.vantage.cluster.codec.WireFormat;
import io.vantage.cluster.raft.atomix.PartitionStatus;
import io.vantage.cluster.raft.atomix.ReplicaMessaging.Attachment;
import java.util.List;
import java.util.Optional;

/**
 * The only message that replicas send each other periodically (ADR 66).
 *
 * @param stamp when the sender made this heartbeat
 * @param echo the last heartbeat of the receiver that has reached the sender, if any
 * @param epochMillis the time on the sender's clock, which is used only to report a wrong one
 * @param flushMillis how long the sender's flushes take
 * @param partitions the status of each partition of the sender, in the order {@code system, p1, p2,
 *     ...}
 * @param connectivity the {@link ConnectivityMonitor.Report} of the sender. It is encoded by
 *     itself, because it seldom changes and is then not decoded again
 * @param attachments the messages that {@linkplain io.vantage.cluster.Rpc#piggyback ride along}
 */
record Heartbeat(
    Stamp stamp,
    Optional<Echo> echo,
    long epochMillis,
    long flushMillis,
    List<PartitionStatus> partitions,
    byte[] connectivity,
    List<Attachment> attachments) {
  static final WireFormat<ConnectivityMonitor.Report> CONNECTIVITY =
      WireFormat.binary(ConnectivityMonitor.Report.class);

  /**
   * A time stamp. Only its sender compares it with a clock, so clocks need not agree.
   *
   * @param incarnation tells the sender's process from earlier ones
   */
  record Stamp(long incarnation, long nanos) {}

  /**
   * A time stamp on its way back.
   *
   * @param heldNanos how long it has waited for the next heartbeat to become due
   * @param skippedHeldNanos the same for the first time stamp since the last echo. It is longer
   *     only if that one was overwritten by {@code stamp}
   */
  record Echo(Stamp stamp, long heldNanos, long skippedHeldNanos) {}
}
