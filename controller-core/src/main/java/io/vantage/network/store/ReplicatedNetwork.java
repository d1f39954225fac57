package io.vantage.network.store;

import static io.vantage.network.store.NetworkCommands.MAX_BYTES;

import io.vantage.cluster.Cluster;
import io.vantage.cluster.Committed;
import io.vantage.cluster.OverloadedException;
import io.vantage.cluster.PartitionId;
import io.vantage.concurrent.Async;
import io.vantage.model.DatapathId;
import io.vantage.network.CommandRejectedException;
import io.vantage.network.Network;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkView;
import io.vantage.network.OutdatedDecisionException;
import io.vantage.network.Receipt;
import io.vantage.network.StaleVersionException;
import io.vantage.network.UnknownSwitchException;
import io.vantage.network.store.CommandResult.Moving;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Implements {@link Network} on the logs of a cluster. Commands for a switch that is being moved
 * between partitions wait until the move has ended. Thread-safe, and never blocks.
 */
public final class ReplicatedNetwork implements Network {
  /** How long a command may wait before it is proposed. It equals the timeout of a commit. */
  private static final Duration WAIT_TIMEOUT = Duration.ofSeconds(10);

  /** Maximum number of commands that wait for the end of the move of one switch. */
  private static final int MAX_WAITING = 10_000;

  private final Cluster cluster;
  private final LocalView view;
  private final Duration waitTimeout;
  private final StartGate gate;
  private final Map<DatapathId, SwitchCommandQueue> queues = new ConcurrentHashMap<>();

  /**
   * Creates the network.
   *
   * @param view the view whose state machines apply the cluster's logs
   */
  public ReplicatedNetwork(Cluster cluster, LocalView view) {
    this(cluster, view, WAIT_TIMEOUT);
  }

  /**
   * Creates the network with another timeout, for tests.
   *
   * @param waitTimeout how long a command for a switch may wait for the end of a move
   */
  ReplicatedNetwork(Cluster cluster, LocalView view, Duration waitTimeout) {
    this.cluster = cluster;
    this.view = view;
    this.waitTimeout = waitTimeout;
    this.gate = new StartGate(waitTimeout);
    view.subscribe(this::onEvent);
    cluster.onPartitionCount(count -> {
      view.setPartitions(count);
      gate.open();
    });
  }

  private void onEvent(PartitionId partition, long index, NetworkEvent event) {
    if (event instanceof NetworkEvent.SwitchAssigned assigned) {
      SwitchCommandQueue queue = queues.get(assigned.dpid());
      if (queue != null) {
        queue.resendWaiting();
      }
    }
  }

  @Override
  public NetworkView view() {
    return view;
  }

  @Override
  public CompletableFuture<Receipt> submit(NetworkCommand command) {
    return commit(command, /* mayLinger= */ false);
  }

  @Override
  public CompletableFuture<Receipt> submitWithNext(NetworkCommand.ForSwitch command) {
    return commit(command, /* mayLinger= */ true);
  }

  private CompletableFuture<Receipt> commit(NetworkCommand command, boolean mayLinger) {
    try {
      byte[] update = NetworkTypes.CODEC.encode(command);
      if (update.length > MAX_BYTES
          && NetworkTypes.CODEC.encode(bare(command)).length > MAX_BYTES) {
        throw new IllegalArgumentException(
            "%s has %d bytes. At most %d fit into one command"
                .formatted(bare(command).getClass().getSimpleName(), update.length, MAX_BYTES));
      }
      CompletableFuture<Receipt> result = new CompletableFuture<>();
      gate.pass(() -> propose(command, update, mayLinger))
          .thenApply(ReplicatedNetwork::receipt)
          .whenComplete((receipt, error) -> {
            if (error == null) {
              result.complete(receipt);
            } else {
              result.completeExceptionally(Async.unwrap(error));
            }
          });
      return result;
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Returns a command without its fences, for which a log entry has further room. */
  private static NetworkCommand bare(NetworkCommand command) {
    return command instanceof NetworkCommand.Decision decision ? decision.command() : command;
  }

  private CompletableFuture<Committed> propose(
      NetworkCommand command, byte[] update, boolean mayLinger) {
    if (command instanceof NetworkCommand.ForSwitch forSwitch) {
      return queue(forSwitch.dpid()).submit(forSwitch, update, mayLinger);
    }
    switch (bare(command)) {
      case NetworkCommand.AssignSwitch assign ->
          requirePartition(assign.dpid(), assign.partition());
      case NetworkCommand.BeginMove move -> requirePartition(move.dpid(), move.to());
      case NetworkCommand.ForPartition forPartition -> {
        if (forPartition instanceof NetworkCommand.ForKey entry && view.isMisaddressed(entry)) {
          throw new CommandRejectedException(
              "entry %s belongs to partition %s, not %s. Send the change again"
                  .formatted(entry.key().key(), view.partitionOf(entry.key()), entry.partition()));
        }
        return cluster.partition(forPartition.partition()).propose(update);
      }
      case NetworkCommand.ForMove _ ->
          throw new IllegalArgumentException(
              command.getClass().getSimpleName() + " may only be proposed by the move driver");
      default -> {}
    }
    return cluster.partition(PartitionId.SYSTEM).propose(update);
  }

  /**
   * Returns the queue of a switch. Only switches with a partition get one, which limits the number
   * of queues.
   */
  private SwitchCommandQueue queue(DatapathId dpid) {
    SwitchCommandQueue known = queues.get(dpid);
    if (known != null) {
      return known;
    }
    if (view.partitionOf(dpid).isEmpty()) {
      throw new UnknownSwitchException(dpid);
    }
    return queues.computeIfAbsent(dpid, SwitchCommandQueue::new);
  }

  private void requirePartition(DatapathId dpid, PartitionId partition) {
    if (!cluster.partitions().containsKey(partition)) {
      throw new CommandRejectedException(
          "switch %s cannot belong to partition %s. There are %s"
              .formatted(dpid, partition, cluster.partitions().keySet()));
    }
  }

  /** Returns the receipt of a command that took effect, and throws an exception otherwise. */
  static Receipt receipt(Committed committed) {
    CommandResult result = NetworkStateMachine.decodeResult(committed.result());
    long value = result instanceof CommandResult.CounterValue counter ? counter.value() : 0;
    Receipt receipt = new Receipt(committed.partition(), committed.index(), value);
    if (result instanceof CommandResult.Rejected rejected) {
      throw new CommandRejectedException(rejected.reason());
    } else if (result instanceof CommandResult.Outdated outdated) {
      throw new OutdatedDecisionException(outdated.reason());
    } else if (result instanceof CommandResult.Stale stale) {
      throw new StaleVersionException(stale.reason(), receipt);
    }
    return receipt;
  }

  @Override
  public CompletableFuture<Void> await(Receipt receipt, Duration timeout) {
    return cluster.partition(receipt.partition()).awaitApplied(receipt.index(), timeout);
  }

  /**
   * Sends the commands for one switch to the partition that owns the switch, in the order in which
   * they were submitted. While the switch is being moved, they wait here. Commands that were
   * refused because of the move are sent again before any later ones. Thread-safe.
   */
  private final class SwitchCommandQueue {
    private final DatapathId dpid;

    /** The waiting commands, by sequence number. */
    private final TreeMap<Long, Waiting> waiting = new TreeMap<>();

    private Address lastAddress = new Address(PartitionId.SYSTEM, MoveState.NEVER_MOVED);
    private long nextSequenceNumber;

    /**
     * The number of commands in flight. A refused command counts until this replica's view shows
     * the move that caused the refusal.
     */
    private int inFlight;

    private boolean resending;

    private record Waiting(
        long number, NetworkCommand.ForSwitch command, CompletableFuture<Committed> result) {}

    /**
     * The partition to which a command is sent, and the ID of the move that brought the switch
     * there.
     */
    private record Address(PartitionId partition, long moveId) {}

    SwitchCommandQueue(DatapathId dpid) {
      this.dpid = dpid;
    }

    /**
     * Sends a command, or holds it until the switch accepts commands again.
     *
     * @param encoded the encoded command, as it is sent if the switch has never been moved
     */
    CompletableFuture<Committed> submit(
        NetworkCommand.ForSwitch command, byte[] encoded, boolean mayLinger) {
      Waiting submission;
      Runnable handleResult;
      synchronized (this) {
        submission = new Waiting(nextSequenceNumber++, command, new CompletableFuture<>());
        Optional<Address> address = address();
        if (address.isEmpty() || mustWait(address.get())) {
          hold(submission);
          return submission.result;
        }
        handleResult = send(submission, address.get(), encoded, mayLinger);
      }
      handleResult.run();
      return submission.result;
    }

    /** Resends the waiting commands if a partition accepts commands for the switch again. */
    void resendWaiting() {
      List<Runnable> sent = new ArrayList<>();
      synchronized (this) {
        if (inFlight > 0 || waiting.isEmpty()) {
          return;
        }
        Optional<Address> address = address();
        if (address.isEmpty()) {
          return;
        }
        resending = true;
        for (Waiting next : waiting.values()) {
          sent.add(
              send(
                  next,
                  address.get(),
                  NetworkTypes.CODEC.encode(next.command),
                  /* mayLinger= */ false));
        }
        waiting.clear();
      }
      sent.forEach(Runnable::run);
    }

    /**
     * Returns whether a command must wait, so that it does not overtake earlier commands. Those may
     * be waiting here, being resent by another thread, or in flight to an outdated address.
     */
    private boolean mustWait(Address address) {
      return !waiting.isEmpty() || inFlight > 0 && (resending || !address.equals(lastAddress));
    }

    /**
     * Returns the partition that accepts commands according to the local view, or empty during a
     * move.
     */
    private Optional<Address> address() {
      NetworkImage image = view.latest();
      Optional<ShownCopies.Holder> holder = image.copies.holder(dpid);
      if (holder.isPresent()) {
        return holder
            .filter(ShownCopies.Holder::acceptsCommands)
            .map(held -> new Address(held.partition(), held.moveId()));
      }
      PartitionId owner =
          image.partitionOf(dpid).orElseThrow(() -> new UnknownSwitchException(dpid));
      boolean accepts =
          image.partitions.get(owner).moveStateOf(dpid).acceptsCommandsAfter(MoveState.NEVER_MOVED);
      return accepts ? Optional.of(new Address(owner, MoveState.NEVER_MOVED)) : Optional.empty();
    }

    private void hold(Waiting command) {
      if (waiting.size() >= MAX_WAITING) {
        command.result.completeExceptionally(
            new OverloadedException(MAX_WAITING + " commands wait for the move of switch " + dpid));
        return;
      }
      waiting.put(command.number, command);
      command.result.orTimeout(waitTimeout.toNanos(), TimeUnit.NANOSECONDS);
      command.result.whenComplete((committed, error) -> forget(command));
    }

    private synchronized void forget(Waiting command) {
      waiting.remove(command.number);
    }

    /**
     * Proposes a command. Returns a task that handles the result, and must run outside the queue's
     * lock.
     */
    private Runnable send(Waiting command, Address address, byte[] encoded, boolean mayLinger) {
      if (inFlight == 0) {
        lastAddress = address;
      }
      inFlight++;
      byte[] update =
          address.moveId == MoveState.NEVER_MOVED
              ? encoded
              : NetworkTypes.CODEC.encode(
                  new NetworkCommand.AfterMove(address.moveId, command.command));
      CompletableFuture<Committed> proposal =
          cluster.partition(address.partition).propose(update, mayLinger);
      return () ->
          proposal.whenComplete((committed, error) -> onResponse(command, committed, error));
    }

    private void onResponse(Waiting command, Committed committed, Throwable error) {
      if (error == null && NetworkStateMachine.decodeResult(committed.result()) instanceof Moving) {
        synchronized (this) {
          hold(command);
        }
        cluster
            .partition(committed.partition())
            .awaitApplied(committed.index(), waitTimeout)
            .whenComplete((applied, late) -> {
              decrementInFlight();
              resendWaiting();
            });
        return;
      }
      // Decrement before completing the result, so that the caller's next command need not wait.
      decrementInFlight();
      if (error == null) {
        command.result.complete(committed);
      } else {
        command.result.completeExceptionally(error);
      }
      resendWaiting();
    }

    private synchronized void decrementInFlight() {
      inFlight--;
      resending = resending && inFlight > 0;
    }
  }
}
