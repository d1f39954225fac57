package io.vantage.openflow.simulated;

import com.google.common.collect.ImmutableSet;
import io.vantage.model.Action;
import io.vantage.model.FlowRemoved.Reason;
import io.vantage.model.FlowRule;
import io.vantage.model.PortNumbers;
import io.vantage.southbound.SwitchChannel.Role;
import io.vantage.southbound.SwitchChannel.RoleReply;
import io.vantage.southbound.SwitchError;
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
  private static final Duration TIME_PER_CHANGE = Duration.ofMillis(20);
  private static final Duration BARRIER_DELAY = Duration.ofSeconds(3);
  private static final Duration RULE_LIFETIME = Duration.ofMillis(30);
  private static final Duration ROLE_TIMEOUT = Duration.ofSeconds(5);

  /** A fault that the switch can have. */
  public enum Defect {
    /** Makes 50 changes a second. All other messages wait behind them. */
    SLOW,
    /** Answers barriers three seconds late. */
    LATE_BARRIERS,
    /** Reads nothing, but still sends. */
    DEAF,
    /**
     * Loses rules, groups and meters just after confirming them, and reports only some of the rules
     * as removed.
     */
    FORGETFUL
  }

  /**
   * Observes role requests and changes, so that a test can check which replica controls the switch.
   */
  public interface Witness {
    /**
     * Called on a replica's thread when it requests MASTER. The returned task is run if the request
     * is granted.
     */
    Runnable claims(SwitchListener replica);

    /** Called when the switch accepts a change. */
    void changes(SwitchListener replica, Role role, SwitchMessage change);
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
  }

  public void set(Defect defect, boolean enabled) {
    var unused = enabled ? defects.add(defect) : defects.remove(defect);
    time.execute(this::processRequests);
  }

  /** Sets whether a port receives nothing although it is up. */
  public void silence(int port, boolean isSilent) {
    var unused = isSilent ? silentPorts.add(port) : silentPorts.remove(port);
  }

  /** Returns the connected replicas that are not slaves. */
  public Map<SwitchListener, Role> controllingReplicas() {
    Map<SwitchListener, Role> controlling = new LinkedHashMap<>();
    listening().forEach(c -> controlling.put(c.listener, roles.get(c)));
    return controlling;
  }

  /** Returns the groups and meters. */
  public Set<Object> resources() {
    return ImmutableSet.builder().addAll(groups.values()).addAll(meters.values()).build();
  }

  @Override
  public void connect(SwitchListener listener, ScheduledExecutorService loop) {
    attach(new FaultyChannel(listener, loop));
  }

  @Override
  public void receive(int port, byte[] frame) {
    Action toController = new Action.Output(PortNumbers.CONTROLLER);
    if (!silentPorts.contains(port)
        && flows.values().stream().anyMatch(r -> r.actions().contains(toController))) {
      super.receive(port, frame);
    }
  }

  @Override
  Optional<SwitchError> execute(PlainChannel from, SwitchMessage message) {
    Optional<SwitchError> error = super.execute(from, message);
    if (error.isEmpty() && isChange(message)) {
      witness.changes(from.listener, roles.get(from), message);
      if (defects.contains(Defect.FORGETFUL)) {
        after(RULE_LIFETIME, () -> forget(message));
      }
    }
    return error;
  }

  private static boolean isChange(SwitchMessage message) {
    return !(message instanceof SwitchMessage.PacketOut);
  }

  private void forget(SwitchMessage message) {
    if (message instanceof SwitchMessage.GroupMod mod) {
      deleteGroup(mod.group().id());
    } else if (message instanceof SwitchMessage.MeterMod mod) {
      meters.remove(mod.meter().id());
    } else if (message instanceof SwitchMessage.FlowMod mod) {
      FlowRule gone = flows.remove(mod.rule().key());
      if (gone != null && random.nextInt(4) > 0) {
        notifyRemoved(gone, random.nextBoolean() ? Reason.DELETE : Reason.IDLE_TIMEOUT);
      }
    }
  }

  private void processRequests() {
    while (!busy && !defects.contains(Defect.DEAF) && !readable.isEmpty()) {
      FaultyChannel channel = readable.get(random.nextInt(readable.size()));
      Request next = channel.inbox.remove();
      if (channel.inbox.isEmpty()) {
        readable.remove(channel);
      }
      next.task().run();
      if (next.isChange() && defects.contains(Defect.SLOW)) {
        busy = true;
        after(TIME_PER_CHANGE, this::resume);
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

    FaultyChannel(SwitchListener listener, ScheduledExecutorService loop) {
      super(FaultySwitch.this, listener, loop);
      oneWayNanos = oneWayDelay.toNanos();
    }

    @Override
    void run(Runnable task) {
      loop.schedule(() -> ifOpen(task), oneWayNanos, TimeUnit.NANOSECONDS);
    }

    private void write(boolean isChange, Runnable task) {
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
