package io.vantage.openflow.gateway;

import com.google.common.base.Throwables;
import com.google.common.collect.EvictingQueue;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.vantage.model.Port;
import io.vantage.openflow.discovery.SwitchDiscovery;
import io.vantage.openflow.protocol.Errors;
import io.vantage.openflow.protocol.MalformedMessageException;
import io.vantage.openflow.protocol.MessageType;
import io.vantage.openflow.protocol.TableDump;
import io.vantage.openflow.session.SwitchContext;
import io.vantage.southbound.SwitchChannel;
import io.vantage.southbound.SwitchError;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Passes the messages of an external controller to one switch and back, while this replica is its
 * master. The messages come in batches, which go to the switch at once. Only the reply to a barrier
 * waits, until the cluster has stored the earlier changes.
 *
 * <p>{@link #attach}, {@link #send} and {@link #discoverLinks} are thread-safe. The rest is
 * confined to the switch's event loop.
 */
public final class GatewaySwitch {
  private static final Duration CHECKPOINT_INTERVAL = Duration.ofSeconds(5);
  private static final Duration RETRY_DELAY = Duration.ofMillis(100);

  /** How long a former master waits for the answers to its last batches. */
  private static final Duration HAND_OVER_TIMEOUT = Duration.ofSeconds(1);

  /** A new master keeps this many events, until the client has found it. */
  private static final int MAX_EARLY_EVENTS = 256;

  private static final int MAX_BATCHES_IN_FLIGHT = 1_024;

  /** A connection on which the switch has had a master at this many checks is not new. */
  private static final int CHECKS_UNTIL_KNOWN = 3;

  /**
   * The connection to the controller. Its methods are called on the event loop, and must not block.
   */
  public interface Client {
    /**
     * Receives replies. The first call has a hello with the switch's version, and shows that the
     * client is attached.
     *
     * @param done how many more of the client's messages are finished. After {@link #end}, the
     *     client sends the others again.
     */
    void replies(int done, byte[] messages);

    /** Receives a message that the switch has sent by itself. */
    void event(byte[] message, boolean isPacketIn);

    /**
     * Is the last call. Unless the switch has disconnected, the client should look for the master.
     */
    void end(boolean hasDisconnected, String reason);
  }

  private static final class Attachment {
    private final Client client;
    private final TableKeeper tables;

    /** Completes when all batches so far are answered, which keeps the replies in order. */
    private CompletableFuture<?> answered = CompletableFuture.completedFuture(null);

    private int batchesInFlight;

    Attachment(Client client, TableKeeper tables) {
      this.client = client;
      this.tables = tables;
    }
  }

  private record Outcome(int done, byte[] replies) {}

  private final SwitchContext context;
  private final Supplier<List<Port>> ports;
  private final BooleanSupplier isViewCurrent;
  private final Runnable refusedAsSlave;
  private final ProbeWindow probes;
  private final Queue<byte[]> earlyEvents = EvictingQueue.create(MAX_EARLY_EVENTS);
  private Optional<Attachment> attached = Optional.empty();

  /** Is present while this replica is the master and the switch is prepared. */
  private Optional<TableKeeper> tables = Optional.empty();

  private int checksWithMaster;
  private int masterships;

  /**
   * Creates the gateway's part of a switch's session.
   *
   * @param isViewCurrent returns whether this replica has caught up with all partitions
   * @param refusedAsSlave is called when the switch treats this replica as a slave
   */
  public GatewaySwitch(
      SwitchContext context,
      SwitchDiscovery discovery,
      Supplier<List<Port>> ports,
      BooleanSupplier isViewCurrent,
      Runnable refusedAsSlave) {
    this.context = context;
    this.ports = ports;
    this.isViewCurrent = isViewCurrent;
    this.refusedAsSlave = refusedAsSlave;
    this.probes = new ProbeWindow(context, discovery, ports);
    context.channel().copyEventsTo(this::onEvent);
    context.paced(CHECKPOINT_INTERVAL, () -> tables.ifPresent(TableKeeper::onInterval));
  }

  /** Counts how long the switch has had a master. Call it about once a second. */
  public void tick(boolean hasMaster) {
    if (hasMaster && !context.isMaster() && checksWithMaster < CHECKS_UNTIL_KNOWN) {
      checksWithMaster++;
    }
  }

  /** Called when this replica becomes the master. */
  public void start() {
    probes.renewRule();
    prepare(++masterships);
  }

  private void prepare(int mastership) {
    if (mastership != masterships) {
      return;
    }
    TableKeeper keeper = new TableKeeper(context, ports);
    Runnable retry = () -> context.after(RETRY_DELAY, () -> prepare(mastership));
    if (checksWithMaster == CHECKS_UNTIL_KNOWN && !keeper.isRefillUnfinished()) {
      tables = Optional.of(keeper);
    } else if (isViewCurrent.getAsBoolean()) {
      context.whenDone(
          keeper.prepare(),
          done -> {
            checksWithMaster = CHECKS_UNTIL_KNOWN;
            if (mastership == masterships) {
              tables = Optional.of(keeper);
            }
          },
          error -> retry.run());
    } else {
      retry.run();
    }
  }

  /**
   * Called when this replica stops being the master. The client learns which messages are done, so
   * that it repeats none of them.
   */
  public void stop() {
    masterships++;
    tables = Optional.empty();
    earlyEvents.clear();
    attached.ifPresent(last -> {
      Runnable end = () -> detach(last, "the switch gets another master");
      context.whenDone(last.answered, done -> end.run(), error -> end.run());
      context.after(HAND_OVER_TIMEOUT, end);
    });
  }

  /** Called when the connection to the switch has ended. */
  public void end() {
    attached.ifPresent(
        last -> last.client.end(!context.channel().isRelayed(), "the switch has disconnected"));
    attached = Optional.empty();
  }

  /** Looks for links for a few seconds. */
  public void discoverLinks() {
    context.run(probes::open);
  }

  /** Makes a client the receiver of the switch's messages, in place of an earlier one. */
  public void attach(Client client) {
    context.run(() -> {
      if (tables.isEmpty()) {
        client.end(false, "this replica is not the master");
        return;
      }
      attached.ifPresent(earlier -> detach(earlier, "another gateway has attached"));
      attached = Optional.of(new Attachment(client, tables.get()));
      ByteBuf hello = Unpooled.buffer();
      MessageType.write(context.channel().version(), MessageType.HELLO, 0, hello);
      client.replies(0, ByteBufUtil.getBytes(hello));
      earlyEvents.forEach(this::onEvent);
      earlyEvents.clear();
    });
  }

  /**
   * Sends whole OpenFlow messages to the switch, unless the client has ended or is about to end.
   */
  public void send(Client client, byte[] batch) {
    context.run(() ->
        attached
            .filter(each -> each.client == client && tables.equals(Optional.of(each.tables)))
            .ifPresent(each -> {
              try {
                forward(each, MessageType.split(batch));
              } catch (MalformedMessageException e) {
                detach(each, "the batch is not OpenFlow: " + e.getMessage());
              }
            }));
  }

  private void forward(Attachment from, List<byte[]> messages) {
    if (++from.batchesInFlight > MAX_BATCHES_IN_FLIGHT) {
      detach(from, "too many batches are unanswered");
      return;
    }
    CompletableFuture<Outcome> outcome =
        context
            .channel()
            .exchange(messages)
            .thenCompose(answers -> finish(from.tables, messages, answers));
    if (messages.stream().map(Unpooled::wrappedBuffer).anyMatch(TableDump::isWildcardDeletion)) {
      probes.renewRule();
    }
    if (outcome.isCompletedExceptionally()) {
      detach(from, "the switch's queue is full");
    } // No later batch may overtake this one.
    from.answered =
        from.answered
            .thenCompose(earlier -> outcome)
            .handleAsync(
                (result, error) -> {
                  from.batchesInFlight--;
                  if (error != null) {
                    detach(from, String.valueOf(Throwables.getRootCause(error).getMessage()));
                  } else if (attached.equals(Optional.of(from))) {
                    deliver(from, result, messages.size());
                  }
                  return null;
                },
                context.channel().eventLoop());
  }

  private void deliver(Attachment to, Outcome outcome, int sent) {
    to.client.replies(outcome.done, outcome.replies);
    if (outcome.done < sent) {
      detach(to, "the switch has another master");
      refusedAsSlave.run();
    }
  }

  /**
   * Records the changes of a batch, up to the first message that was refused because the master has
   * changed.
   */
  private CompletableFuture<Outcome> finish(
      TableKeeper keeper, List<byte[]> messages, List<SwitchChannel.Answer> answers) {
    int done = messages.size();
    BitSet refused = new BitSet();
    boolean hasBarrier = false;
    ByteBuf replies = Unpooled.buffer(0);
    for (SwitchChannel.Answer answer : answers) {
      ByteBuf reply = ProbeWindow.withoutProbeRule(answer.message());
      if (MessageType.of(reply) == MessageType.ERROR) {
        if (Errors.read(reply, context.channel().version()).kind() == SwitchError.Kind.IS_SLAVE) {
          done = answer.position();
          break;
        }
        refused.set(answer.position());
      }
      hasBarrier |= MessageType.of(reply) == MessageType.BARRIER_REPLY;
      replies.writeBytes(reply);
    }
    for (int i = refused.nextClearBit(0); i < done; i = refused.nextClearBit(i + 1)) {
      keeper.accepted(messages.get(i));
    }
    Outcome outcome = new Outcome(done, ByteBufUtil.getBytes(replies));
    return hasBarrier
        ? keeper.store().thenApply(stored -> outcome)
        : CompletableFuture.completedFuture(outcome);
  }

  private void onEvent(byte[] message) {
    if (probes.isProbe(message)) {
      return;
    }
    if (attached.isPresent()) {
      attached
          .get()
          .client
          .event(message, message[MessageType.TYPE_INDEX] == MessageType.PACKET_IN);
    } else if (context.isMaster()) {
      earlyEvents.add(message);
    }
  }

  private void detach(Attachment ending, String reason) {
    if (attached.equals(Optional.of(ending))) {
      attached = Optional.empty();
      ending.client.end(false, reason);
    }
  }
}
