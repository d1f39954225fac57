package io.vantage.datapath.simulated;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Maps;
import io.vantage.datapath.Frame;
import io.vantage.model.SwitchDescription;
import io.vantage.model.counters.FlowRemoved.Reason;
import io.vantage.southbound.SwitchChannel.Role;
import io.vantage.southbound.SwitchChannel.RoleReply;
import io.vantage.southbound.SwitchError;
import io.vantage.southbound.SwitchGoneException;
import io.vantage.southbound.SwitchListener;
import io.vantage.southbound.SwitchMessage;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * An in-memory switch with typical hardware faults that can be turned on and off. It keeps the
 * order of messages on each connection, but serves its connections in random order. So a message
 * from a former master may be processed last.
 */
public class FaultySwitch extends PlainSwitch {
  private static final Duration SLOW_TIME_PER_CHANGE = Duration.ofMillis(20);
  private static final Duration BARRIER_DELAY = Duration.ofSeconds(3);
  private static final Duration RULE_LIFETIME = Duration.ofMillis(30);
  private static final Duration ROLE_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration RECONNECT_DELAY = Duration.ofSeconds(1);

  /** A fault that the switch can have. */
  public enum Defect {
    /** Makes 50 changes a second. All other messages wait behind them. */
    SLOW,
    /** Answers barriers three seconds late. */
    LATE_BARRIERS,
    /** Reads nothing, but still sends. */
    STALLED,
    /**
     * Loses rules, groups and meters just after confirming them, and reports only some of the rules
     * as removed.
     */
    DROPS_RULES
  }

  /**
   * Observes role requests and changes, so that a test can check which replica controls the switch.
   */
  public interface Witness {
    /** Observes nothing. */
    Witness NONE = new Witness() {};

    /**
     * Called on a replica's thread when it requests MASTER. The returned task is run if the request
     * is granted.
     */
    default Runnable claims(SwitchListener replica) {
      return () -> {};
    }

    /** Called when the switch accepts a change. */
    default void changes(SwitchListener replica, Role role, SwitchMessage change) {}
  }

  private record Request(boolean isChange, Runnable task) {}

  private final Duration oneWayDelay;
  private final RandomGenerator random;
  private final Witness witness;
  private final Set<Defect> defects = EnumSet.noneOf(Defect.class);
  private final Set<Integer> silentPorts = new HashSet<>();

  /** Connections that have something to read. */
  private final List<FaultyChannel> readable = new ArrayList<>();

  private boolean busy;

  /** The relayed connections, by the replica that relays them. */
  private final Map<SwitchListener, FaultyChannel> relays = new LinkedHashMap<>();

  /** The replicas whose direct connections drop everything. */
  private final Set<SwitchListener> cutOff = new HashSet<>();

  private Consumer<SwitchMessage> afterEachChange = change -> {};
  private Duration timePerChange = Duration.ZERO;

  /**
   * Creates a switch without faults.
   *
   * @param oneWayDelay the one-way delay to every replica
   */
  public FaultySwitch(
      ScheduledExecutorService time,
      long id,
      int ports,
      Duration oneWayDelay,
      RandomGenerator random,
      Witness witness) {
    super(time, id, ports);
    this.oneWayDelay = oneWayDelay;
    this.random = random;
    this.witness = witness;
    description = new SwitchDescription("", "Emulated switch", "", "", "");
    time.scheduleWithFixedDelay(() -> datapath.expire(), 1, 1, TimeUnit.SECONDS);
  }

  public void set(Defect defect, boolean enabled) {
    var _ = enabled ? defects.add(defect) : defects.remove(defect);
    time.execute(this::processRequests);
  }

  /** Makes each change take some time, so that frames can meet every intermediate state. */
  public void setTimePerChange(Duration duration) {
    timePerChange = duration;
  }

  /** Sets whether a port receives nothing although it is up. */
  public void setSilent(int port, boolean isSilent) {
    var _ = isSilent ? silentPorts.add(port) : silentPorts.remove(port);
  }

  /** Returns the connected replicas that are not slaves. */
  public Map<SwitchListener, Role> controllingReplicas() {
    Map<SwitchListener, Role> controlling = new LinkedHashMap<>();
    roles.listening().forEach(c -> controlling.put(c.listener, roles.of(c).orElseThrow()));
    return controlling;
  }

  /** Returns the groups and meters. */
  public Set<Object> resources() {
    return ImmutableSet.builder()
        .addAll(datapath.groups().values())
        .addAll(datapath.meters().values())
        .build();
  }

  @Override
  public void connect(SwitchListener listener, ScheduledExecutorService loop) {
    FaultyChannel channel = new FaultyChannel(listener, loop, /* isRelayed= */ false);
    if (cutOff.contains(listener)) {
      channel.open = false;
      byListener.put(listener, channel);
    } else {
      attach(channel);
    }
  }

  /** Silently drops all messages between this switch and a replica, or connects them again. */
  public void cut(SwitchListener replica, boolean isCut) {
    if (isCut) {
      cutOff.add(replica);
    } else if (cutOff.remove(replica)) {
      Optional.ofNullable(byListener.get(replica)).ifPresent(this::reconnect);
    }
  }

  private void reconnect(PlainChannel old) {
    disconnect(old.listener);
    connect(old.listener, old.loop);
  }

  /**
   * Stands in for a relay to a replica that is cut off, as a connection of its own. The future
   * completes when that ends.
   */
  public CompletableFuture<Void> relay(SwitchListener replica, SwitchListener via) {
    if (!cutOff.contains(replica) || cutOff.contains(via) || byListener.get(replica).open) {
      return CompletableFuture.failedFuture(new SwitchGoneException("no relay"));
    }
    FaultyChannel channel =
        new FaultyChannel(replica, byListener.get(replica).loop, /* isRelayed= */ true);
    attach(channel);
    relays.put(via, channel);
    return channel.ended;
  }

  @Override
  public void disconnect(SwitchListener listener) {
    super.disconnect(listener);
    Optional.ofNullable(relays.remove(listener))
        .ifPresent(relayed -> relayed.close("the relay has ended"));
  }

  /** Returns the replica that relays this switch to another one. */
  public Optional<SwitchListener> relayingReplica() {
    return Maps.filterValues(relays, channel -> channel.open).keySet().stream().findFirst();
  }

  /** Runs a check in every state that the rules, groups and meters pass through. */
  public void afterEachChange(Consumer<SwitchMessage> check) {
    afterEachChange = check;
  }

  @Override
  protected void receive(int port, Frame frame) {
    if (!silentPorts.contains(port)) {
      super.receive(port, frame);
    }
  }

  @Override
  Optional<SwitchError> execute(PlainChannel from, SwitchMessage message) {
    Optional<SwitchError> error = super.execute(from, message);
    if (error.isEmpty() && isChange(message)) {
      witness.changes(from.listener, roles.of(from).orElseThrow(), message);
      afterEachChange.accept(message);
      if (defects.contains(Defect.DROPS_RULES)) {
        after(RULE_LIFETIME, () -> forget(message));
      }
    }
    return error;
  }

  private static boolean isChange(SwitchMessage message) {
    return !(message instanceof SwitchMessage.PacketOut || message instanceof SwitchMessage.Resume);
  }

  private void forget(SwitchMessage message) {
    switch (message) {
      case SwitchMessage.GroupMod mod -> deleteGroup(mod.group().id());
      case SwitchMessage.MeterMod mod ->
          datapath.execute(new SwitchMessage.MeterMod(SwitchMessage.Command.DELETE, mod.meter()));
      case SwitchMessage.FlowMod mod ->
          datapath
              .lose(mod.rule().key())
              .filter(gone -> random.nextInt(4) > 0)
              .ifPresent(gone ->
                  notifyRemoved(gone, random.nextBoolean() ? Reason.DELETE : Reason.IDLE_TIMEOUT));
      default -> {}
    }
  }

  private void processRequests() {
    while (!busy && !defects.contains(Defect.STALLED) && !readable.isEmpty()) {
      FaultyChannel channel = readable.get(random.nextInt(readable.size()));
      Request next = channel.inbox.remove();
      if (channel.inbox.isEmpty()) {
        readable.remove(channel);
      }
      next.task().run();
      Duration pause = defects.contains(Defect.SLOW) ? SLOW_TIME_PER_CHANGE : timePerChange;
      if (next.isChange() && !pause.isZero()) {
        busy = true;
        after(pause, this::resume);
      }
    }
  }

  private void resume() {
    busy = false;
    processRequests();
  }

  private void after(Duration delay, Runnable task) {
    time.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  private final class FaultyChannel extends PlainChannel {
    private final Queue<Request> inbox = new ArrayDeque<>();
    private CompletableFuture<?> lastBarrier = CompletableFuture.completedFuture(null);

    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final boolean isRelayed;

    FaultyChannel(SwitchListener listener, ScheduledExecutorService loop, boolean isRelayed) {
      super(FaultySwitch.this, listener, loop);
      this.isRelayed = isRelayed;
      oneWayNanos = oneWayDelay.toNanos();
    }

    @Override
    public boolean isRelayed() {
      return isRelayed;
    }

    private boolean isCut() {
      return !isRelayed && cutOff.contains(listener);
    }

    @Override
    public void close(String reason) {
      super.close(reason);
      ended.complete(null);
      after(
          RECONNECT_DELAY,
          () -> {
            if (byListener.get(listener) == this) {
              reconnect(this);
            }
          });
    }

    @Override
    void run(Runnable task) {
      if (!isCut()) {
        loop.schedule(() -> ifOpen(task), oneWayNanos, TimeUnit.NANOSECONDS);
      }
    }

    private void write(boolean isChange, Runnable task) {
      if (isCut()) {
        return;
      }
      after(
          oneWayDelay,
          () -> {
            if (inbox.isEmpty()) {
              readable.add(this);
            }
            inbox.add(new Request(isChange, task));
            processRequests();
          });
    }

    @Override
    <T> CompletableFuture<T> ask(int changes, Supplier<T> request) {
      CompletableFuture<T> answer = new CompletableFuture<>();
      write(false, () -> atSwitch(request, answer));
      return answer;
    }

    @Override
    public boolean send(SwitchMessage message) {
      write(message, error -> {});
      return open;
    }

    private void write(SwitchMessage message, Consumer<SwitchError> refused) {
      write(
          isChange(message),
          () -> ifOpen(() -> FaultySwitch.this.execute(this, message).ifPresent(refused)));
    }

    @Override
    public CompletableFuture<Map<Integer, SwitchError>> sendAndConfirm(
        List<SwitchMessage> messages) {
      Map<Integer, SwitchError> errors = new HashMap<>();
      for (int i = 0; i < messages.size(); i++) {
        int index = i;
        write(messages.get(i), error -> errors.put(index, error));
      }
      CompletableFuture<Void> due = new CompletableFuture<>();
      if (defects.contains(Defect.LATE_BARRIERS)) {
        loop.schedule(() -> due.complete(null), BARRIER_DELAY.toNanos(), TimeUnit.NANOSECONDS);
      } else {
        due.complete(null);
      }
      lastBarrier = CompletableFuture.allOf(lastBarrier, due, ask(0, () -> errors));
      return lastBarrier.thenApply(done -> errors);
    }

    @Override
    public CompletableFuture<RoleReply> requestRole(Role requested, long generation) {
      Runnable granted = requested == Role.MASTER ? witness.claims(listener) : () -> {};
      CompletableFuture<RoleReply> answer =
          ask(
              0,
              () -> {
                RoleReply reply = changeRole(this, new RoleReply(requested, generation));
                granted.run();
                return reply;
              });
      loop.schedule(
          () -> answer.completeExceptionally(new TimeoutException()),
          ROLE_TIMEOUT.toNanos(),
          TimeUnit.NANOSECONDS);
      return answer;
    }
  }
}
