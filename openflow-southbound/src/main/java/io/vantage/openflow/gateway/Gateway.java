package io.vantage.openflow.gateway;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.primitives.Bytes;
import com.google.common.primitives.Ints;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.vantage.cluster.Cluster;
import io.vantage.cluster.ClusterMessaging;
import io.vantage.cluster.codec.RecordCodec;
import io.vantage.model.DatapathId;
import io.vantage.model.FlowCounters;
import io.vantage.model.FlowRemoved;
import io.vantage.model.FlowRule;
import io.vantage.model.PacketIn;
import io.vantage.model.SwitchInfo;
import io.vantage.network.NetworkView;
import io.vantage.openflow.protocol.Events;
import io.vantage.southbound.Cookies;
import io.vantage.southbound.SwitchGoneException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Passes the messages of an external controller to the masters of the switches, and encodes the
 * switches' events for it. Thread-safe and non-blocking.
 */
public final class Gateway {
  private static final String SUBJECT = "gateway";
  private static final RecordCodec CODEC = RecordCodec.forMessages(Batch.class, Progress.class);

  /**
   * After this time, the sender repeats its batch. If the master hangs, the switch has another one
   * by then.
   */
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private final Cluster cluster;
  private final NetworkView view;

  /** The whole cookies of rules, of which a switch has only the low 48 bits. */
  private final Cache<List<Object>, Long> cookies =
      CacheBuilder.newBuilder().maximumSize(1000).expireAfterWrite(Duration.ofSeconds(1)).build();

  /**
   * Messages of a controller for one switch. The sender has one batch in flight for each switch. If
   * it gets no answer, it repeats the batch, which a master executes only once.
   *
   * @param app the owner of the controller's rules
   * @param session identifies the controller's connection
   * @param number increases with each new batch of a session
   * @param isRetry whether an earlier master may have executed some of the messages
   * @param messages whole OpenFlow messages, one after the other
   */
  public record Batch(
      String app, DatapathId dpid, long session, long number, boolean isRetry, byte[] messages) {}

  /**
   * How far a master has come with a batch.
   *
   * @param done the number of messages that are finished. The sender puts the others into a new
   *     batch.
   * @param problems why the gateway has refused messages, for the log
   * @param rival another external controller whose rules are on the switch. No message is executed
   *     then.
   */
  public record Progress(int done, List<String> problems, Optional<String> rival) {}

  /** A master's answer to a batch, with the OpenFlow messages for the controller. */
  public record Answer(Progress progress, byte[] replies) {
    /** Replies can be longer than a record may be, so they follow it. */
    private byte[] encode() {
      byte[] head = CODEC.encode(progress);
      return Bytes.concat(Ints.toByteArray(head.length), head, replies);
    }

    private static Answer decode(byte[] bytes) {
      int end = Integer.BYTES + Ints.fromByteArray(bytes);
      return new Answer(
          CODEC.decode(Arrays.copyOfRange(bytes, Integer.BYTES, end), Progress.class),
          Arrays.copyOfRange(bytes, end, bytes.length));
    }
  }

  /** Creates the end of the gateway at the replica that a controller is attached to. */
  public Gateway(Cluster cluster, NetworkView view) {
    this.cluster = cluster;
    this.view = view;
  }

  /** Starts to execute the batches for the switches whose master is this replica. */
  public static void serve(
      ClusterMessaging messaging, Function<DatapathId, Optional<VirtualSwitch>> switches) {
    messaging.handle(
        SUBJECT,
        (from, bytes) -> {
          Batch batch = CODEC.decode(bytes, Batch.class);
          return switches
              .apply(batch.dpid())
              .map(each -> each.execute(batch).thenApply(Answer::encode))
              .orElseGet(Gateway::noMaster);
        });
  }

  /**
   * Sends a batch to the master of its switch. If the future fails, the batch may have been
   * executed or not.
   */
  public CompletableFuture<Answer> send(Batch batch) {
    return view.partitionOf(batch.dpid())
        .flatMap(partition -> cluster.partition(partition).leadership().leader())
        .map(
            master ->
                cluster
                    .messaging()
                    .request(master, SUBJECT, CODEC.encode(batch), TIMEOUT)
                    .thenApply(Answer::decode))
        .orElseGet(Gateway::noMaster);
  }

  static <T> CompletableFuture<T> noMaster() {
    return CompletableFuture.failedFuture(
        new SwitchGoneException("the switch's master is changing"));
  }

  /** Returns the OpenFlow message for a packet-in, or empty if the switch is unknown. */
  public Optional<byte[]> encode(String app, PacketIn packet) {
    return encode(
        packet.dpid(),
        (sw, out) ->
            Events.write(
                sw.version(),
                new PacketIn(
                    packet.dpid(),
                    packet.inPort(),
                    packet.bufferId(),
                    packet.reason(),
                    Math.max(0, packet.table() - AppTables.of(sw).first()),
                    wholeCookie(app, packet),
                    packet.context(),
                    packet.data()),
                out));
  }

  private long wholeCookie(String app, PacketIn packet) {
    Predicate<FlowRule> hasSentIt =
        rule ->
            rule.table() == packet.table()
                && rule.owner().equals(app)
                && Cookies.replicated(rule.cookie()) == Cookies.replicated(packet.cookie());
    return cookies
        .asMap()
        .computeIfAbsent(
            List.of(packet.dpid(), packet.table(), packet.cookie()),
            key ->
                view.flows(packet.dpid(), entry -> hasSentIt.test(entry.rule())).stream()
                    .mapToLong(entry -> entry.rule().cookie())
                    .findFirst()
                    .orElse(packet.cookie()));
  }

  /**
   * Returns the OpenFlow message for a removed rule, if the controller owns the rule and has asked
   * for the message.
   */
  public Optional<byte[]> encode(String app, FlowRemoved removed) {
    FlowCounters flow = removed.flow();
    return flow.rule().owner().equals(app) && flow.rule().reportsRemoval()
        ? encode(
            flow.rule().dpid(),
            (sw, out) ->
                Events.write(
                    sw.version(),
                    new FlowRemoved(
                        new FlowCounters(
                            AppTables.of(sw).toApp(flow.rule()),
                            flow.packets(),
                            flow.bytes(),
                            flow.durationMillis()),
                        removed.reason()),
                    out))
        : Optional.empty();
  }

  private Optional<byte[]> encode(DatapathId dpid, BiConsumer<SwitchInfo, ByteBuf> writer) {
    return Optional.ofNullable(view.topology().switches().get(dpid))
        .map(
            sw -> {
              ByteBuf out = Unpooled.buffer();
              writer.accept(sw, out);
              return ByteBufUtil.getBytes(out);
            });
  }
}
