package io.vantage.server;

import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import io.vantage.cluster.ClusterMessaging;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import io.vantage.model.FlowCounters;
import io.vantage.model.FlowEntry;
import io.vantage.model.FlowState;
import io.vantage.model.PortCounters;
import io.vantage.network.NetworkTypes;
import io.vantage.openflow.Southbound;
import io.vantage.southbound.SwitchChannel;
import io.vantage.southbound.SwitchGoneException;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Reads what switches count, at whichever replica knows it. Thread-safe; never blocks. */
final class SwitchCounters {
  private static final String PORTS = "port-counters";
  private static final String RULES = "rule-counters";
  private static final Duration DEADLINE = Duration.ofSeconds(5);
  private static final int PORT_LONGS = 9;

  /** Some 10,000 rules; Raft's messages wait behind the answer. */
  private static final int MAX_BYTES = 1 << 20;

  private final ClusterMessaging messaging;
  private final Southbound southbound;

  /** Immediately starts to serve requests of other replicas. */
  SwitchCounters(ClusterMessaging messaging, Southbound southbound) {
    this.messaging = messaging;
    this.southbound = southbound;
    serve(PORTS, device -> portsHere(device).thenApply(SwitchCounters::encodePorts));
    // Away from the threads of the network, which carry Raft's messages too.
    serve(
        RULES,
        device ->
            CompletableFuture.supplyAsync(
                () -> encodeRules(southbound.rulesOn(device).orElse(List.of()))));
  }

  private void serve(String subject, Function<DatapathId, CompletableFuture<byte[]>> answer) {
    messaging.handle(
        subject,
        (from, message) -> answer.apply(new DatapathId(ByteBuffer.wrap(message).getLong())));
  }

  /**
   * Reads port counters from a switch: over this replica's own connection, even if it is not the
   * master, or else through the leader.
   */
  CompletableFuture<List<PortCounters>> ports(DatapathId device) {
    Optional<ReplicaId> leader = southbound.leaderOf(device);
    return southbound.channel(device).isPresent() || leader.isEmpty()
        ? portsHere(device)
        : ask(leader.get(), PORTS, device).thenApply(SwitchCounters::decodePorts);
  }

  private CompletableFuture<List<PortCounters>> portsHere(DatapathId device) {
    return southbound
        .channel(device)
        .map(SwitchChannel::portStatistics)
        .orElseGet(() -> CompletableFuture.failedFuture(gone(device, "not connected")));
  }

  /**
   * Returns the rules that the switch's master has last found on it, those of other controllers
   * included; some may be missing if there are more than 10,000.
   */
  CompletableFuture<List<FlowCounters>> rules(DatapathId device) {
    Optional<List<FlowCounters>> here = southbound.rulesOn(device);
    Optional<ReplicaId> leader = southbound.leaderOf(device);
    return here.isPresent() || leader.isEmpty()
        ? CompletableFuture.completedFuture(here.orElse(List.of()))
        : ask(leader.get(), RULES, device).thenApplyAsync(SwitchCounters::decodeRules);
  }

  private CompletableFuture<byte[]> ask(ReplicaId leader, String subject, DatapathId device) {
    byte[] message = ByteBuffer.allocate(Long.BYTES).putLong(device.value()).array();
    return messaging
        .request(leader, subject, message, DEADLINE)
        .exceptionally(
            error -> {
              throw gone(device, error.getMessage());
            });
  }

  private static SwitchGoneException gone(DatapathId device, String reason) {
    return new SwitchGoneException("switch " + device + " cannot be reached: " + reason);
  }

  private static byte[] encodeRules(List<FlowCounters> all) {
    ByteArrayDataOutput out = ByteStreams.newDataOutput();
    int size = 0;
    for (FlowCounters flow : all) {
      byte[] rule = NetworkTypes.CODEC.encode(new FlowEntry(flow.rule(), FlowState.ADDED, "", 0));
      size += 3 * Long.BYTES + Integer.BYTES + rule.length;
      if (size > MAX_BYTES) {
        break;
      }
      out.writeLong(flow.packets());
      out.writeLong(flow.bytes());
      out.writeLong(flow.durationMillis());
      out.writeInt(rule.length);
      out.write(rule);
    }
    return out.toByteArray();
  }

  private static List<FlowCounters> decodeRules(byte[] message) {
    ByteBuffer in = ByteBuffer.wrap(message);
    List<FlowCounters> all = new ArrayList<>();
    while (in.hasRemaining()) {
      long packets = in.getLong();
      long bytes = in.getLong();
      long millis = in.getLong();
      byte[] rule = new byte[in.getInt()];
      in.get(rule);
      FlowEntry entry = NetworkTypes.CODEC.decode(rule, FlowEntry.class);
      all.add(new FlowCounters(entry.rule(), packets, bytes, millis));
    }
    return all;
  }

  private static byte[] encodePorts(List<PortCounters> all) {
    ByteBuffer out = ByteBuffer.allocate(all.size() * PORT_LONGS * Long.BYTES);
    for (PortCounters port : all) {
      out.putLong(port.port());
      out.putLong(port.receivedPackets()).putLong(port.sentPackets());
      out.putLong(port.receivedBytes()).putLong(port.sentBytes());
      out.putLong(port.receivedDropped()).putLong(port.sentDropped());
      out.putLong(port.receivedErrors()).putLong(port.sentErrors());
    }
    return out.array();
  }

  private static List<PortCounters> decodePorts(byte[] message) {
    LongBuffer in = ByteBuffer.wrap(message).asLongBuffer();
    List<PortCounters> all = new ArrayList<>();
    while (in.remaining() >= PORT_LONGS) {
      long[] n = new long[PORT_LONGS];
      in.get(n);
      all.add(new PortCounters((int) n[0], n[1], n[2], n[3], n[4], n[5], n[6], n[7], n[8]));
    }
    return all;
  }
}
