package io.vantage.openflow.gateway;

import static com.google.common.base.Preconditions.checkState;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.common.base.Throwables;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Lists;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.vantage.model.Port;
import io.vantage.model.PortNumbers;
import io.vantage.openflow.protocol.MessageType;
import io.vantage.openflow.protocol.TableDump;
import io.vantage.openflow.session.SwitchContext;
import io.vantage.southbound.Cookies;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@link TableCopy} of a switch up to date during one mastership, and restores the switch
 * after a restart. It reads the tables every few seconds, so the copy also follows timeouts and
 * {@code ovs-ofctl}. Confined to the switch's event loop.
 */
final class TableKeeper {
  private static final Logger LOG = LoggerFactory.getLogger(TableKeeper.class);
  private static final int MAX_MARKS = 64;
  private static final int MAX_ATTEMPTS = 20;
  private static final Duration RETRY_DELAY = Duration.ofMillis(100);
  private static final int MESSAGES_PER_EXCHANGE = 1_000;

  /** A switch with more entries is read less often. */
  private static final int ENTRIES_PER_INTERVAL = 20_000;

  private final SwitchContext context;
  private final Supplier<List<Port>> ports;
  private final TableCopy copy;

  /**
   * Completes when the latest checkpoint, and the changes that were stored since, are committed.
   */
  private CompletableFuture<Void> stored = completedFuture(null);

  /** Whether the copy lacks changes that only a reading of the tables can show. */
  private boolean needsCheckpoint = true;

  private int intervalsToSkip;

  TableKeeper(SwitchContext context, Supplier<List<Port>> ports) {
    this.context = context;
    this.ports = ports;
    this.copy = new TableCopy(context);
  }

  /**
   * Prepares a switch that has just connected. It removes Vantage's own rules, and refills the
   * switch if it is empty, or if an earlier refill was interrupted.
   */
  CompletableFuture<Void> prepare() {
    return read()
        .thenCompose(replies -> {
          List<ByteBuf> rules = replies.stream().filter(TableDump::listsRules).toList();
          boolean needsRefill = additions(rules).isEmpty() || isRefillUnfinished();
          return send(deletionsOfOwnRules(replies))
              .thenCompose(done -> needsRefill ? refill() : completedFuture(null));
        });
  }

  /** Returns whether the switch may have only a part of the copy, because its master has failed. */
  boolean isRefillUnfinished() {
    return copy.isRefillUnfinished();
  }

  private static List<byte[]> deletionsOfOwnRules(List<ByteBuf> replies) {
    return replies.stream()
        .map(reply -> TableDump.filter(reply, cookie -> !Cookies.isForeign(cookie)))
        .flatMap(own -> TableDump.deletions(own).stream())
        .toList();
  }

  private CompletableFuture<Void> refill() {
    List<byte[]> messages = copy.read(marks());
    if (messages.isEmpty()) {
      return completedFuture(null);
    }
    LOG.info("Switch {} lacks its rules, and gets {} messages", context.dpid(), messages.size());
    return copy.beginRefill()
        .thenComposeAsync(recorded -> send(messages), context.channel().eventLoop());
  }

  private CompletableFuture<Void> send(List<byte[]> messages) {
    CompletableFuture<Void> sent = completedFuture(null);
    for (List<byte[]> part : Lists.partition(messages, MESSAGES_PER_EXCHANGE)) {
      sent =
          sent.thenCompose(done -> context.channel().exchange(part))
              .thenAccept(errors -> {
                if (!errors.isEmpty()) {
                  LOG.warn(
                      "Switch {} has refused {} stored messages", context.dpid(), errors.size());
                }
              });
    }
    return sent;
  }

  /**
   * Records a message that the switch has accepted. Call it before any later reply of the switch is
   * handled.
   */
  void accepted(byte[] message) {
    switch (MessageType.of(Unpooled.wrappedBuffer(message))) {
      case MessageType.FLOW_MOD, MessageType.GROUP_MOD, MessageType.METER_MOD ->
          copy.append(message);
      case MessageType.EXPERIMENTER, MessageType.BUNDLE_CONTROL -> needsCheckpoint = true;
      default -> {}
    }
  }

  /**
   * Returns a future that completes when the cluster has all changes that the switch has accepted
   * so far. It fails if the mastership ends, or after many attempts.
   */
  CompletableFuture<Void> store() {
    return store(1);
  }

  private CompletableFuture<Void> store(int attempt) {
    if (needsCheckpoint || stored.isCompletedExceptionally()) {
      startCheckpoint();
    }
    stored = stored.thenComposeAsync(done -> copy.flush(), context.channel().eventLoop());
    return stored.exceptionallyCompose(error -> {
      if (!context.isMaster() || attempt == MAX_ATTEMPTS) {
        return CompletableFuture.failedFuture(error);
      }
      CompletableFuture<Void> pause = new CompletableFuture<>();
      context.after(RETRY_DELAY.multipliedBy(attempt), () -> pause.complete(null));
      return pause.thenCompose(done -> store(attempt + 1));
    });
  }

  /** Starts the periodic checkpoint. */
  void onInterval() {
    if (--intervalsToSkip < 0) {
      needsCheckpoint = true;
      if (stored.isDone()) {
        startCheckpoint();
      }
    }
  }

  private void startCheckpoint() {
    needsCheckpoint = false;
    stored =
        read()
            .thenCompose(replies -> {
              List<byte[]> entries = additions(replies);
              intervalsToSkip = entries.size() / ENTRIES_PER_INTERVAL;
              copy.checkpoint(entries, marks());
              return copy.flush();
            });
    context.whenDone(
        stored,
        done -> {},
        error -> {
          if (context.isMaster()) {
            LOG.warn(
                "The tables of switch {} are not stored: {}",
                context.dpid(),
                Throwables.getRootCause(error).toString());
          }
        });
  }

  private CompletableFuture<List<ByteBuf>> read() {
    return context
        .channel()
        .exchange(TableDump.requests(context.channel().version()))
        .thenApply(answers -> {
          List<ByteBuf> replies =
              answers.stream()
                  .map(answer -> ProbeWindow.withoutProbeRule(answer.message()))
                  .toList();
          checkState(
              replies.stream().anyMatch(TableDump::listsRules),
              "the switch does not list its rules");
          return replies;
        });
  }

  private static List<byte[]> additions(List<ByteBuf> replies) {
    return replies.stream().flatMap(reply -> TableDump.additions(reply).stream()).toList();
  }

  /**
   * Each run of Mininet has ports with new addresses, so it does not get the rules of the previous
   * network.
   */
  private Set<String> marks() {
    return ports.get().stream()
        .filter(port -> PortNumbers.isOrdinary(port.number()))
        .limit(MAX_MARKS)
        .map(port -> context.channel().version() + "/" + port.mac())
        .collect(ImmutableSet.toImmutableSet());
  }
}
