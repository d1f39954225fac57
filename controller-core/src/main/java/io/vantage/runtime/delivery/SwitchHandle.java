package io.vantage.runtime.delivery;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Lists;
import io.vantage.concurrent.Async;
import io.vantage.model.DatapathId;
import io.vantage.model.OpenFlowVersion;
import io.vantage.model.PortNumbers;
import io.vantage.model.packet.EthernetHeader;
import io.vantage.model.packet.Fragmenter;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.MatchField;
import io.vantage.network.Composition;
import io.vantage.network.Egress;
import io.vantage.network.NetworkView;
import io.vantage.network.ReceiverChecks;
import io.vantage.network.RuleTrait;
import io.vantage.northbound.Switch;
import io.vantage.runtime.flooding.PortLists;
import io.vantage.southbound.Cookies;
import io.vantage.southbound.SwitchChannel;
import io.vantage.southbound.SwitchMessage;
import io.vantage.southbound.SwitchMessage.DeleteByCookie;
import io.vantage.southbound.SwitchMessage.FlowMod;
import io.vantage.southbound.SwitchMessage.PacketOut;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Represents a switch during one mastership, that is, one term on one connection. It sends nothing
 * once this replica has stopped leading. This check matters for OpenFlow 1.0, which has no roles
 * that would reject a former master.
 */
public final class SwitchHandle implements Switch {
  /** How long a switch may keep sending packets only to its former master. */
  public static final Duration HANDOVER_PERIOD = Duration.ofSeconds(6);

  private static final byte[] NO_DATA = {};

  /**
   * Maximum number of ephemeral rules that the switch has not confirmed. Some hardware installs
   * only 50 rules a second and answers nothing meanwhile, and a switch that is silent for 15 s is
   * disconnected.
   */
  public static final int MAX_UNCONFIRMED = 500;

  private static final int RULES_PER_BARRIER = 50;

  /**
   * Maximum number of actions in one message. Open vSwitch drops a frame after 4,096 table lookups,
   * and each output through the policies takes up to 8.
   */
  private static final int MAX_ACTIONS = 500;

  public final SwitchChannel channel;
  public final EphemeralRules ephemeral = new EphemeralRules();
  final PortLists ports;
  private final Predicate<SwitchMessage> sender;
  private final BooleanSupplier isLeader;
  private final NetworkView view;
  private final BiConsumer<PacketIn, SwitchHandle> receiver;
  private final PacketRouter router;
  private final PacketInterceptors interceptors;
  private final LongSupplier nanoTime;
  private final QueueingDelay queueingDelay;
  private final AtomicReference<Long> retiredAt = new AtomicReference<>();
  private final AtomicInteger unconfirmedRules = new AtomicInteger();
  private final AtomicBoolean isRemovingRules = new AtomicBoolean();
  private final AtomicBoolean egressChanged = new AtomicBoolean();
  private volatile Egress egress = Egress.NONE;

  /**
   * Creates the handle for a new mastership.
   *
   * @param isLeader whether this replica still leads the switch's partition in the term of this
   *     mastership
   * @param receiver gets the packet-ins, on the event loop of the switch
   */
  public SwitchHandle(
      SwitchChannel channel,
      BooleanSupplier isLeader,
      NetworkView view,
      PortLists ports,
      BiConsumer<PacketIn, SwitchHandle> receiver,
      PacketRouter router,
      PacketInterceptors interceptors,
      LongSupplier nanoTime) {
    this.channel = channel;
    this.sender = channel::send;
    this.isLeader = isLeader;
    this.view = view;
    this.ports = ports;
    this.receiver = receiver;
    this.router = router;
    this.interceptors = interceptors;
    this.nanoTime = nanoTime;
    this.queueingDelay = new QueueingDelay(channel::echo, nanoTime);
  }

  /**
   * Passes a packet-in of this switch on to the apps. Must be called on the event loop of the
   * switch.
   */
  public void deliver(PacketIn packet) {
    if (EthernetHeader.isComplete(packet.data())) {
      receiver.accept(packet, this);
    }
  }

  /** Runs code on the event loop of the switch. */
  public void onEventLoop(Runnable code) {
    Async.tryExecute(channel.eventLoop(), code);
  }

  /**
   * Returns whether this replica leads the switch's partition and is master of the switch, both in
   * the term of this handle. A replica that regains the leadership must become master again, and
   * gets a new handle.
   */
  public boolean isActive() {
    return retiredAt.get() == null && isLeader.getAsBoolean();
  }

  /** Records that the switch's {@link Egress} may have changed. May be called on any thread. */
  public void egressChanged() {
    if (!egressChanged.getAndSet(true)) {
      onEventLoop(this::egress);
    }
  }

  /**
   * Returns the switch's current {@link Egress}. After a change of its ports, the ephemeral rules
   * are deleted, because their output actions are outdated and the rules are not stored anywhere.
   */
  public Egress egress() {
    if (egressChanged.get()) {
      synchronized (egressChanged) {
        Egress before = egress;
        egressChanged.set(false);
        egress = Egress.of(view, id());
        if (!egress.ports().equals(before.ports()) || !rewriteEphemeral(before)) {
          removeEphemeral(0, 0);
        }
      }
    }
    return egress;
  }

  /** Returns false if some ephemeral rules still have their old form. */
  private boolean rewriteEphemeral(Egress before) {
    return before.equals(egress)
        || (isActive()
            && ephemeral
                .rewrite(before, egress, view)
                .filter(all -> all.stream().allMatch(sender))
                .isPresent());
  }

  /** Ends this handle permanently. */
  public void retire() {
    retiredAt.compareAndSet(null, nanoTime.getAsLong());
  }

  /**
   * Returns true until {@link #HANDOVER_PERIOD} after this handle was retired. Until then, the
   * switch may still send its packets to this replica only.
   */
  public boolean isOrWasJustMaster() {
    Long at = retiredAt.get();
    return at == null || nanoTime.getAsLong() - at < HANDOVER_PERIOD.toNanos();
  }

  @Override
  public DatapathId id() {
    return channel.dpid();
  }

  @Override
  public Duration measureQueueingDelay() {
    return queueingDelay.ofNextPacket();
  }

  @Override
  public OpenFlowVersion version() {
    return channel.version();
  }

  @Override
  public boolean packetOut(PacketIn packet, List<Action> actions) {
    return packetOut(packet.bufferId(), packet.inPort(), packet.data(), actions, sender);
  }

  @Override
  public boolean packetOut(byte[] frame, List<Action> actions) {
    return packetOut(PacketIn.NO_BUFFER, PortNumbers.CONTROLLER, frame, actions, sender);
  }

  /** Sends a packet-out through {@code via}, which queues a message on the channel. */
  public boolean packetOut(
      int buffer, int inPort, byte[] frame, List<Action> actions, Predicate<SwitchMessage> via) {
    Optional<List<Action>> checked =
        interceptors.onPacketOut(
            id(), inPort, frame, egress().apply(actions, frame, id(), view.topology()));
    List<Action> allowed = checked.orElse(List.of());
    if (!isActive()) {
      return false;
    }
    if (buffer != PacketIn.NO_BUFFER) {
      // An empty list makes the switch drop the buffered packet.
      return via.test(new PacketOut(buffer, inPort, allowed, NO_DATA)) && checked.isPresent();
    }
    if (allowed.isEmpty()) {
      return checked.isPresent();
    }
    return mayBeReassembled(frame)
        ? Fragmenter.split(frame).stream()
            .allMatch(fragment -> send(inPort, allowed, fragment, via))
        : send(inPort, allowed, frame, via);
  }

  /**
   * The kernel's connection tracker joins fragments, and the switch splits them again on output. It
   * does not do that for a packet-out, which would then be too large for the link.
   */
  private boolean mayBeReassembled(byte[] frame) {
    return frame.length > EthernetHeader.LENGTH + Fragmenter.MTU
        && !new PacketFields(0, 0, frame).meets(MatchField.TCP)
        && !view.rules(id()).having(RuleTrait.TRACKS_CONNECTIONS).isEmpty();
  }

  /**
   * Sends a packet-out, split into several messages if necessary. A message has at most 64 kB, and
   * a switch may have 10,000 ports.
   */
  private static boolean send(
      int inPort, List<Action> actions, byte[] frame, Predicate<SwitchMessage> via) {
    if (actions.size() <= MAX_ACTIONS) {
      return via.test(new PacketOut(PacketIn.NO_BUFFER, inPort, actions, frame));
    }
    List<Action> headerChanges =
        new ArrayList<>(); // Header changes also apply to the outputs in later messages.
    boolean sent = true;
    for (List<Action> part : Lists.partition(actions, MAX_ACTIONS)) {
      List<Action> all = ImmutableList.<Action>builder().addAll(headerChanges).addAll(part).build();
      sent &= via.test(new PacketOut(PacketIn.NO_BUFFER, inPort, all, frame));
      // A checked output sets its port and resubmits, and a message may end between the two.
      headerChanges.removeIf(ReceiverChecks::setsPort);
      part.stream()
          .filter(action ->
              !(action instanceof Action.Output
                  || action instanceof Action.ToGroup
                  || action instanceof Action.Resubmit))
          .forEach(headerChanges::add);
    }
    return sent;
  }

  @Override
  public boolean flood(PacketIn packet) {
    if (ports.blocksFloodsFrom(packet.inPort())) {
      return packetOut(packet, List.of()); // frees the switch's buffer
    }
    boolean sent = packetOut(packet, ports.floodActions(packet.inPort()));
    if (sent) {
      ports
          .undecidedPorts(packet.receivedAt())
          .forEach(port -> router.floodWhenDecided(port, packet.data()));
    } else if (!isActive()) {
      router.redeliver(packet); // The next master floods it.
    }
    return sent;
  }

  @Override
  public boolean installEphemeral(FlowRule rule) {
    return installEphemeral(rule, /* notifyRemoval= */ false, sender);
  }

  public boolean installEphemeral(
      FlowRule rule, boolean notifyRemoval, Predicate<SwitchMessage> via) {
    if (!isActive() || unconfirmedRules.get() >= MAX_UNCONFIRMED) {
      return false;
    }
    boolean sent = true;
    // The lock keeps a rule in its old form from overtaking a change of the egress.
    synchronized (egressChanged) {
      Egress current = egress();
      if (Composition.includes(rule) || Cookies.isOfAnApp(rule.cookie()) || outputsToPort(rule)) {
        ephemeral.add(rule, notifyRemoval);
      }
      for (FlowMod message :
          EphemeralRules.messages(new FlowMod(FlowMod.Command.ADD, rule, notifyRemoval), current)) {
        sent = sent && via.test(message);
      }
    }
    if (unconfirmedRules.incrementAndGet() % RULES_PER_BARRIER == 0) {
      channel
          .sendAndConfirm(List.of())
          .whenComplete((done, error) -> unconfirmedRules.addAndGet(-RULES_PER_BARRIER));
    }
    return sent;
  }

  private static boolean outputsToPort(FlowRule rule) {
    return rule.allActions()
        .anyMatch(
            action -> action instanceof Action.Output to && PortNumbers.isOrdinary(to.port()));
  }

  @Override
  public boolean removeEphemeral(FlowRule rule) {
    ephemeral.remove(rule.key());
    return isActive()
        && Lists.reverse(
                EphemeralRules.messages(new FlowMod(FlowMod.Command.DELETE, rule, false), egress()))
            .stream()
            .allMatch(sender);
  }

  /**
   * Removes the ephemeral rules if they may hide a stored rule of another app, in a table that both
   * share. Their app then gets an error when it adds them again.
   */
  public void makeRoomFor(FlowRule stored) {
    if (ephemeral.mayClashWith(stored, view)) {
      onEventLoop(() -> removeEphemeral(0, 0));
    }
  }

  @Override
  public boolean removeEphemeral(long cookie, long mask) {
    ephemeral.remove(cookie, mask);
    DeleteByCookie clear = Cookies.clearEphemeral(cookie, mask);
    if (version() != OpenFlowVersion.OF_1_0 || !isActive()) {
      return isActive() && channel.send(clear);
    }
    boolean starts = isRemovingRules.compareAndSet(false, true);
    if (starts) {
      channel
          .clearOneByOne(clear, this::isActive)
          .whenComplete((done, error) -> isRemovingRules.set(false));
    }
    return starts;
  }
}
