package io.vantage.runtime;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Lists;
import io.vantage.cluster.Leadership;
import io.vantage.cluster.PartitionLog;
import io.vantage.concurrent.Async;
import io.vantage.model.Action;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.FlowRule;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.PacketIn;
import io.vantage.model.PortNumbers;
import io.vantage.network.Egress;
import io.vantage.northbound.Switch;
import io.vantage.southbound.Cookies;
import io.vantage.southbound.SwitchChannel;
import io.vantage.southbound.SwitchMessage.ClearCookies;
import io.vantage.southbound.SwitchMessage.FlowMod;
import io.vantage.southbound.SwitchMessage.PacketOut;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A switch during one mastership (one term) on one connection. Sends nothing once this replica no
 * longer leads: with OpenFlow 1.0, nothing else would prevent it.
 */
final class SwitchHandle implements Switch {
  static final Duration HAND_OVER = Duration.ofSeconds(2);

  private static final byte[] IN_BUFFER = {};

  /**
   * Ephemeral rules on their way. Some hardware installs 50 a second, and answers nothing else
   * meanwhile: a switch that is silent for 15 s is disconnected.
   */
  static final int MOST_UNCONFIRMED = 500;

  private static final int CONFIRMED_TOGETHER = 50;

  /** In one message. Open vSwitch drops a frame after 4,096 tables, and an egress takes up to 4. */
  private static final int MOST_ACTIONS = 500;

  final SwitchChannel channel;
  final PortLists ports;
  final Senders senders;
  private final PartitionLog log;
  private final Dispatcher dispatcher;
  private final long term;
  private final AtomicReference<Long> retiredAt = new AtomicReference<>();
  private final AtomicInteger unconfirmed = new AtomicInteger();
  private final AtomicBoolean clearing = new AtomicBoolean();
  private final AtomicBoolean egressChanged = new AtomicBoolean();
  private volatile Egress egress = Egress.NONE;

  SwitchHandle(Dispatcher dispatcher, SwitchChannel channel, Leadership confirmed) {
    this.dispatcher = dispatcher;
    this.channel = channel;
    this.log = dispatcher.cluster.partition(confirmed.partition());
    this.ports = new PortLists(channel.dpid(), dispatcher.edges, dispatcher.floodTree::open);
    this.senders = new Senders(dispatcher, packet -> dispatcher.offer(packet, this));
    this.term = confirmed.term();
  }

  /** Runs code on the event loop of the switch. */
  void onEventLoop(Runnable code) {
    Async.tryExecute(channel.eventLoop(), code);
  }

  /**
   * Returns whether this replica leads the switch's partition and is master of the switch, both in
   * the term of this handle: a leader that was away for a while must become master again.
   */
  boolean acts() {
    return retiredAt.get() == null && log.leadsIn(term);
  }

  /** Takes note that the egress of the switch may have changed; thread-safe. */
  void egressChanged() {
    if (!egressChanged.getAndSet(true)) {
      onEventLoop(this::egress);
    }
  }

  /** Ephemeral rules cannot be rewritten for another egress, so they go. */
  private Egress egress() {
    if (egressChanged.get()) {
      synchronized (egressChanged) {
        Egress before = egress;
        egressChanged.set(false);
        egress = Egress.of(dispatcher.view, id());
        if (!egress.equals(before)) {
          removeEphemeral(0, 0);
        }
      }
    }
    return egress;
  }

  /** Ends this handle permanently. */
  void retire() {
    retiredAt.compareAndSet(null, dispatcher.nanoTime.getAsLong());
  }

  /**
   * Returns true until {@link #HAND_OVER} after this handle has ended: until then the switch may be
   * sending its packets to this replica alone.
   */
  boolean isOrWasJustMaster() {
    Long at = retiredAt.get();
    return at == null || dispatcher.nanoTime.getAsLong() - at < HAND_OVER.toNanos();
  }

  @Override
  public DatapathId id() {
    return channel.dpid();
  }

  @Override
  public OpenFlowVersion version() {
    return channel.version();
  }

  @Override
  public boolean packetOut(PacketIn packet, List<Action> actions) {
    return packetOut(packet.bufferId(), packet.inPort(), packet.data(), actions);
  }

  @Override
  public boolean packetOut(byte[] frame, List<Action> actions) {
    return packetOut(PacketIn.NO_BUFFER, PortNumbers.CONTROLLER, frame, actions);
  }

  private boolean packetOut(int buffer, int inPort, byte[] frame, List<Action> actions) {
    Optional<List<Action>> checked =
        dispatcher.interceptors.onPacketOut(id(), frame, egress().apply(actions));
    List<Action> allowed = checked.orElse(List.of());
    if (!acts()) {
      return false;
    }
    if (buffer != PacketIn.NO_BUFFER) { // where the switch drops the packet if the list is empty
      return channel.send(new PacketOut(buffer, inPort, allowed, IN_BUFFER)) && checked.isPresent();
    }
    return allowed.isEmpty() ? checked.isPresent() : send(inPort, allowed, frame);
  }

  /** A message has at most 64 kB, and a switch may have 10,000 ports. */
  private boolean send(int inPort, List<Action> actions, byte[] frame) {
    if (actions.size() <= MOST_ACTIONS) {
      return channel.send(new PacketOut(PacketIn.NO_BUFFER, inPort, actions, frame));
    }
    List<Action> changes = new ArrayList<>(); // they hold for all outputs that follow
    boolean sent = true;
    for (List<Action> part : Lists.partition(actions, MOST_ACTIONS)) {
      List<Action> all = ImmutableList.<Action>builder().addAll(changes).addAll(part).build();
      sent &= channel.send(new PacketOut(PacketIn.NO_BUFFER, inPort, all, frame));
      part.stream()
          .filter(action -> !(action instanceof Action.Output || action instanceof Action.ToGroup))
          .forEach(changes::add);
    }
    return sent;
  }

  @Override
  public boolean flood(PacketIn packet) {
    if (ports.blocks(packet.inPort())) {
      return packetOut(packet, List.of()); // frees the switch's buffer
    }
    boolean sent = packetOut(packet, ports.flood(packet.inPort()));
    if (sent) {
      ports
          .undecided(packet.receivedAt())
          .forEach(port -> dispatcher.router.floodWhenDecided(port, packet.data()));
    }
    return sent;
  }

  @Override
  public void floodMulticast(PacketIn packet) {
    if (floodOrHandOver(packet)) {
      dispatcher.floodRules.note(packet, this);
    }
  }

  @Override
  public void floodUnicast(PacketIn packet) {
    dispatcher.unicastFloods.announce(packet, () -> floodOrHandOver(packet));
  }

  @Override
  public boolean continueFlood(PacketIn packet) {
    ConnectPoint ingress = packet.receivedAt();
    boolean getsCopies =
        !dispatcher.edges.paths().isEdge(ingress)
            && (!ports.blocks(packet.inPort()) || dispatcher.edges.isShared(ingress));
    boolean isCopy = getsCopies && dispatcher.unicastFloods.takeCopy(packet);
    if (isCopy) {
      floodOrHandOver(packet);
    }
    return isCopy;
  }

  /** Gives the packet to the switch's next master if the leadership has just moved. */
  private boolean floodOrHandOver(PacketIn packet) {
    boolean flooded = flood(packet);
    if (!flooded && !acts()) {
      dispatcher.redeliver(packet);
    }
    return flooded;
  }

  /** Returns whether a rule may apply these actions: they are few, and no interceptor objects. */
  boolean fitsInRule(byte[] frame, List<Action> actions) {
    List<Action> wanted = egress().apply(actions);
    return actions.size() <= MOST_ACTIONS
        && dispatcher
            .interceptors
            .onPacketOut(id(), frame, wanted)
            .filter(wanted::equals)
            .isPresent();
  }

  @Override
  public boolean installEphemeral(FlowRule rule) {
    if (!acts() || unconfirmed.get() >= MOST_UNCONFIRMED) {
      return false;
    }
    FlowMod add = new FlowMod(FlowMod.Command.ADD, Cookies.ephemeral(egress().apply(rule)), false);
    if (unconfirmed.incrementAndGet() % CONFIRMED_TOGETHER > 0) {
      return channel.send(add);
    }
    CompletableFuture<?> confirmed = channel.sendAndConfirm(List.of(add));
    confirmed.whenComplete((done, error) -> unconfirmed.addAndGet(-CONFIRMED_TOGETHER));
    return !confirmed.isCompletedExceptionally();
  }

  @Override
  public boolean removeEphemeral(FlowRule rule) {
    return acts()
        && channel.send(new FlowMod(FlowMod.Command.DELETE, Cookies.ephemeral(rule), false));
  }

  @Override
  public boolean removeEphemeral(long cookie, long mask) {
    ClearCookies which = Cookies.clearEphemeral(cookie, mask);
    if (version() == OpenFlowVersion.OF_1_3 || !acts()) {
      return acts() && channel.send(which);
    }
    boolean begin = clearing.compareAndSet(false, true);
    if (begin) {
      channel.clearOneByOne(which, this::acts).whenComplete((done, error) -> clearing.set(false));
    }
    return begin;
  }
}
