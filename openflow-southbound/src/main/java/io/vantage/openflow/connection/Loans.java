package io.vantage.openflow.connection;

import io.vantage.cluster.ClusterMessaging;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import io.vantage.model.OpenFlowVersion;
import io.vantage.openflow.reach.Reach;
import io.vantage.openflow.reach.SwitchLoans;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lends connections of an {@link OpenFlowServer} to other replicas, and borrows theirs. A message
 * without bytes ends a loan, and so does any failure to send one; the lender then serves the
 * connection again.
 *
 * <pre>{@code
 * switch <--TCP--> LentHandler <--cluster messages--> BorrowedChannel <--> Connection
 *                  (lender)                           (leader)
 * }</pre>
 */
public final class Loans implements SwitchLoans {
  private static final Logger LOG = LoggerFactory.getLogger(Loans.class);

  private static final String BORROW = "switch-borrow";
  private static final String TO_SWITCH = "switch-to";
  private static final String FROM_SWITCH = "switch-from";
  private static final Duration DEADLINE = Duration.ofSeconds(5);

  private final OpenFlowServer server;
  private final ReplicaId local;
  private final ClusterMessaging messaging;
  private final BiPredicate<ReplicaId, DatapathId> leads;
  private final Reach reach;
  private final AtomicLong lastNumber = new AtomicLong(System.currentTimeMillis() << 16);
  private final Map<Loan, BorrowedChannel> borrowed = new ConcurrentHashMap<>();
  private final Map<DatapathId, LentHandler> lent = new ConcurrentHashMap<>();

  /**
   * Starts to answer others immediately.
   *
   * @param leads whether a replica leads the partition of a switch, as far as is known here
   * @param reach is notified of lent connections and their round trips
   */
  public Loans(
      OpenFlowServer server,
      ReplicaId local,
      ClusterMessaging messaging,
      BiPredicate<ReplicaId, DatapathId> leads,
      Reach reach) {
    this.server = server;
    this.local = local;
    this.messaging = messaging;
    this.leads = leads;
    this.reach = reach;
    messaging.handle(BORROW, this::lend);
    messaging.handle(TO_SWITCH, this::toSwitch);
    messaging.handle(FROM_SWITCH, this::fromSwitch);
  }

  @Override
  public boolean hasHandshakes() {
    return server.handshakes.get() > 0;
  }

  @Override
  public CompletableFuture<Void> borrow(DatapathId dpid, ReplicaId lender) {
    if (lender.equals(local)) {
      Optional.ofNullable(lent.get(dpid)).ifPresent(LentHandler::endSoon);
      return CompletableFuture.completedFuture(null);
    }
    Loan loan = new Loan(messaging, TO_SWITCH, lender, dpid, lastNumber.incrementAndGet());
    BorrowedChannel channel = new BorrowedChannel(loan);
    borrowed.put(loan, channel);
    CompletableFuture<Void> over = new CompletableFuture<>();
    channel
        .closeFuture()
        .addListener(
            closed -> {
              borrowed.remove(loan);
              over.complete(null);
            });
    loan.request(BORROW, new byte[0], DEADLINE)
        .thenAccept(answer -> server.serveBorrowed(channel, version(answer)))
        .whenComplete(
            (done, error) -> {
              if (error != null) {
                borrowed.remove(loan);
                over.completeExceptionally(error);
                channel.unsafe().closeForcibly();
              }
            });
    return over;
  }

  @Override
  public Optional<String> lentAddress(DatapathId dpid) {
    return Optional.ofNullable(lent.get(dpid)).map(loan -> Connection.address(loan.channel));
  }

  private static OpenFlowVersion version(byte[] answer) {
    return Arrays.stream(OpenFlowVersion.values())
        .filter(version -> answer.length == 1 && version.wire() == answer[0])
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("lends an unknown version of OpenFlow"));
  }

  private CompletableFuture<byte[]> lend(ReplicaId to, byte[] message) {
    Loan loan = loan(FROM_SWITCH, to, message);
    DatapathId dpid = loan.dpid();
    if (!leads.test(to, dpid)) {
      return refused(to + " does not lead the partition of switch " + dpid);
    }
    LentHandler already = lent.get(dpid);
    if (already != null) {
      return already.passTo(loan);
    }
    Optional<Connection> own = server.ownConnection(dpid);
    if (own.isEmpty()) {
      return refused("switch " + dpid + " is not connected to " + local);
    }
    return CompletableFuture.supplyAsync(() -> lend(own.get(), loan), own.get().eventLoop());
  }

  /**
   * Returns the version that the switch speaks.
   *
   * @throws CompletionException if it is busy; to the text of any other, the future adds its class
   */
  private byte[] lend(Connection connection, Loan loan) {
    DatapathId dpid = loan.dpid();
    LentHandler handler =
        new LentHandler(
            connection.channel,
            connection.version(),
            loan,
            () -> server.ownConnection(dpid).isPresent(),
            rtt -> reach.measured(dpid, rtt),
            this::ended);
    reach.lent(dpid, true);
    if (!server.handOver(connection, handler)) {
      reach.lent(dpid, lent.containsKey(dpid)); // another request may have come first
      throw new CompletionException("switch " + dpid + " is busy", null);
    }
    LOG.info("Switch {} lent to {}, which leads its partition", dpid, loan.peer());
    lent.put(dpid, handler);
    return handler.spoken();
  }

  private void ended(LentHandler handler, boolean connected) {
    DatapathId dpid = handler.loan().dpid();
    lent.remove(dpid, handler);
    reach.lent(dpid, false);
    if (server.ownConnection(dpid).isEmpty()) { // else the switch has connected again
      reach.gone(dpid);
    }
    if (connected) {
      server.resume(handler);
    }
  }

  private CompletableFuture<byte[]> toSwitch(ReplicaId from, byte[] message) {
    Loan loan = loan(FROM_SWITCH, from, message);
    LentHandler handler = lent.get(loan.dpid());
    return handler == null ? refused("the loan is over") : handler.write(loan, bytes(message));
  }

  private CompletableFuture<byte[]> fromSwitch(ReplicaId from, byte[] message) {
    BorrowedChannel channel = borrowed.get(loan(TO_SWITCH, from, message));
    return channel == null ? refused("the loan is over") : channel.receive(bytes(message));
  }

  /** Returns the loan that a message of the other end is about. */
  private Loan loan(String subject, ReplicaId peer, byte[] message) {
    ByteBuffer in = ByteBuffer.wrap(message);
    return new Loan(messaging, subject, peer, new DatapathId(in.getLong()), in.getLong());
  }

  private static byte[] bytes(byte[] message) {
    return Arrays.copyOfRange(message, Loan.HEADER_BYTES, message.length);
  }

  private static CompletableFuture<byte[]> refused(String reason) {
    return CompletableFuture.failedFuture(new IOException(reason));
  }
}
