package io.vantage.openflow.discovery;

import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.model.MacAddress;
import io.vantage.model.Port;
import io.vantage.model.PortNumbers;
import io.vantage.model.packet.EthernetHeader;
import io.vantage.model.packet.PacketIn;
import io.vantage.network.LinkMeasurement;
import io.vantage.network.NetworkView;
import io.vantage.network.topology.Topology;
import io.vantage.openflow.session.SwitchContext;
import io.vantage.southbound.SwitchMessage;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Runs link discovery on one switch while this replica is its master. It probes every port
 * periodically, and processes the probes that arrive. Confined to the switch's event loop.
 *
 * <p>A port normally gets one probe per interval. That is {@link Probe.Kind#DIRECT} on a cable to a
 * managed switch, and {@link Probe.Kind#BDDP} on a port without a link, because BDDP crosses
 * everything. A switch that receives BDDP answers with all kinds, so both ends soon know what is
 * between them.
 */
public final class SwitchDiscovery {
  /**
   * The destination of all probes on the switch of an external controller, so that one narrow rule
   * can catch them.
   */
  public static final MacAddress GUEST_ADDRESS = new MacAddress(0x5641_4e9d_c3f1L);

  private static final List<Duration> EXTRA_PROBE_DELAYS =
      List.of(Duration.ofMillis(200), Duration.ofMillis(500));

  /**
   * All kinds of probes. LLDP comes first, because a BDDP probe is ignored if LLDP has arrived
   * before it.
   */
  private static final List<Probe.Kind> ALL_KINDS = List.of(Probe.Kind.values());

  private static final Duration RETRY_DELAY = Duration.ofMillis(50);
  private static final Duration CLOCK_TOLERANCE = Duration.ofSeconds(10);

  private static final int MTU_ROUNDS = 4;
  private static final int LARGE_PROBE_BYTES =
      EthernetHeader.LENGTH + LinkMeasurement.MTU_FOR_TWO_TAGS;

  private final SwitchContext context;
  private final LinkDiscovery discovery;
  private final LinkSightings sightings;
  private final LinkWatch watch;
  private final FlapDamping damping;
  private final LinkMeter meter;
  private final Map<Integer, UpPort> ports = new HashMap<>();

  /**
   * The ports that still have to be probed in this interval. Thousands of probes at once would fill
   * the outbound queue.
   */
  private final Queue<UpPort> portsToProbe = new ArrayDeque<>();

  private Mode mode = Mode.OWNER;

  private enum Mode {
    OWNER,
    GUEST,
    PAUSED
  }

  /**
   * A port that is up. Each time the port comes up, it gets a new object, so that old timers can
   * detect that they are outdated.
   */
  private static final class UpPort {
    private Port port;

    /**
     * Whether the port has answered a probe in this interval. Two ports would otherwise answer each
     * other forever.
     */
    private boolean hasAnswered;

    private int roundsWithCable;

    private UpPort(Port port) {
      this.port = port;
    }
  }

  /**
   * Creates link discovery for one switch.
   *
   * @param hasMaster returns whether a switch has a master, according to this replica's view
   */
  public SwitchDiscovery(
      SwitchContext context,
      LinkDiscovery discovery,
      ProbeRequests requests,
      Predicate<DatapathId> hasMaster) {
    this.context = context;
    this.discovery = discovery;
    this.sightings = new LinkSightings(context, discovery, requests, hasMaster);
    this.watch =
        new LinkWatch(
            context, discovery, requests, this::onSilentLink, sightings::recordCongestion);
    this.damping = new FlapDamping(context);
    this.meter = new LinkMeter(context);
    context.paced(() -> discovery.probeInterval(context.pacer()), this::probeAllPorts);
    context.paced(() -> discovery.roundDuration(context.pacer()), this::endRound);
  }

  /**
   * Called when this replica becomes the master. Ports that have been up for long enough count as
   * settled, because the previous master has probed them.
   */
  public void start(Collection<Port> currentPorts) {
    sightings.reset();
    damping.start();
    ports.clear();
    for (Port port : currentPorts) {
      portChanged(port);
      if (port.up()
          && discovery.hasBeenUpLongEnough(port.connectPoint())
          && !hasUnreportedAddress(port)
          && !damping.isDamped(port.number())) {
        discovery.settle(port.connectPoint());
      }
    }
    watchLinks();
  }

  private void watchLinks() {
    if (mode == Mode.OWNER) {
      topology().linksTo(context.dpid()).forEach(watch::watch);
    }
  }

  /** Called when this replica stops being the master. */
  public void stop() {
    ports.values().forEach(up -> discovery.unsettle(up.port.connectPoint()));
    ports.clear();
    meter.reset();
    watch.forget(link -> true);
  }

  /** Stops probing. The known links then stay until their ports go down. */
  public void pause() {
    mode = Mode.PAUSED;
  }

  /** Probes all ports again, on a switch that an external controller owns. */
  public void resumeAsGuest(Collection<Port> currentPorts) {
    mode = Mode.GUEST;
    if (context.isMaster()) {
      start(currentPorts);
    }
  }

  public void portChanged(Port port) {
    if (!context.isMaster() || !PortNumbers.mayHaveHost(port.number())) {
      return;
    }
    if (!port.up()) {
      portRemoved(port.number());
      return;
    }
    UpPort known = ports.get(port.number());
    if (known != null && known.port.mac().equals(port.mac())) {
      known.port = port;
      return;
    }
    portRemoved(
        port.number()); // A port with a new address has lost its links, and must be probed anew.

    UpPort up = new UpPort(port);
    ports.put(port.number(), up);
    if (port.number() == PortNumbers.LOCAL) {
      // No link can end at the LOCAL port.
      discovery.settle(port.connectPoint());
    } else {
      context.run(() -> startProbing(up));
    }
  }

  public void portRemoved(int number) {
    UpPort before = ports.remove(number);
    if (context.isMaster() && before != null) {
      discovery.unsettle(before.port.connectPoint());
      sightings.portDown(before.port.connectPoint());
      watch.forget(link -> link.to().port() == number);
      damping.lost(number);
    }
  }

  /** Processes an LLDP or BDDP packet-in, which may come from another controller. */
  public void packetIn(PacketIn packet) {
    if (context.isMaster() && mode != Mode.PAUSED) {
      long arrivalMicros = meter.nowMicros(); // Checking the signature must not count as latency.
      discovery
          .codec()
          .flatMap(codec -> codec.decode(packet.data()))
          .ifPresent(probe -> handleProbe(probe, packet, arrivalMicros));
    }
  }

  private void handleProbe(Probe probe, PacketIn packet, long arrivalMicros) {
    ConnectPoint to = packet.receivedAt();
    if (!PortNumbers.isOrdinary(probe.from().port())) {
      if (probe.from().dpid().equals(context.dpid())) {
        watch.loopbackReturned(probe);
      }
      return;
    }
    if (!PortNumbers.mayHaveHost(to.port()) && probe.from().dpid().equals(context.dpid())) {
      meter.departed(probe, arrivalMicros);
      return;
    }
    long age = context.clock().millis() - probe.sentMillis();
    Link link = new Link(probe.from(), to);
    UpPort up = ports.get(to.port());
    if (up == null) {
      return;
    }
    if (probe.from().equals(to)) {
      discovery.reportLoopBehind(to);
      return;
    }
    if (Math.abs(age) > CLOCK_TOLERANCE.toMillis() && !sightings.isKnown(link)) {
      discovery.warnAboutOldProbe(link, age);
      sightings.markUndecided(link);
      if (discovery.isSettled(to)) {
        discovery.unsettle(to);
        settle(up);
      }
    } else {
      boolean damped = damping.isDamped(link);
      meter.heard(link, probe, packet.data().length >= LARGE_PROBE_BYTES, arrivalMicros);
      sightings.recordProbe(link, probe.kind(), !damped);
      if (mode == Mode.OWNER) {
        watch.heard(link, age);
      }
      discovery.heard(to, probe.kind());
      if (!up.hasAnswered && (probe.kind() == Probe.Kind.BDDP || !hasOutgoingLink(up))) {
        up.hasAnswered = send(up, ALL_KINDS);
      }
      if (damped) {
        suspend(up);
      }
      // A second managed port was plugged into the unmanaged switch, so broadcasts could loop.
      if (discovery.isShared(to) && sightings.isUndecided(to)) {
        discovery.unsettle(to);
        settle(up);
      }
    }
  }

  private void onSilentLink(Link link, boolean wasHeard) {
    sightings.withdraw(link, "carries no traffic");
    if (wasHeard && !sightings.sharesPort(link)) {
      damping.lost(link.to().port());
    }
  }

  /**
   * Takes a port out of use while its link flaps. The port must not become an edge port yet,
   * because broadcasts could then loop.
   */
  private void suspend(UpPort up) {
    if (discovery.suspend(up.port.connectPoint())) {
      context.after(RETRY_DELAY.multipliedBy(4), () -> settle(up));
    }
  }

  /**
   * Probes a port, and returns whether the switch has confirmed that it sent the probes.
   * Thread-safe.
   */
  CompletableFuture<Boolean> probeNow(int port) {
    CompletableFuture<Boolean> sent = new CompletableFuture<>();
    context.run(() -> {
      List<SwitchMessage> probes = probes(port, ALL_KINDS);
      if (probes.isEmpty() || context.channel().isCongested()) {
        sent.complete(false);
      } else {
        context.whenDone(
            context.channel().sendAndConfirm(probes),
            errors -> sent.complete(errors.isEmpty() && ports.containsKey(port)),
            error -> sent.complete(false));
      }
    });
    return sent;
  }

  /**
   * Ends a round. Without the cluster's signing key, probes can be neither sent nor checked, so all
   * links then stay as they are.
   */
  private void endRound() {
    if (context.isMaster() && mode != Mode.PAUSED && discovery.codec().isPresent()) {
      watchLinks();
      sightings.endRound();
      damping.endRound();
      meter.endRound();
    }
  }

  private void probeAllPorts() {
    if (portsToProbe.isEmpty()) {
      portsToProbe.addAll(ports.values());
      probeRemainingPorts();
    }
  }

  /** Probes as many ports as the outbound queue has room for, and schedules the rest. */
  private void probeRemainingPorts() {
    if (!context.isMaster()) {
      portsToProbe.clear();
    }
    while (!portsToProbe.isEmpty() && !context.channel().isCongested()) {
      UpPort up = portsToProbe.remove();
      up.hasAnswered = false;
      send(up, periodicKinds(up));
      probeMtu(up);
    }
    if (!portsToProbe.isEmpty()) {
      context.after(RETRY_DELAY, this::probeRemainingPorts);
    }
  }

  /**
   * Tries a large probe ever more rarely, because a switch logs each frame that is too large. But
   * if tagged frames need the room, a user may be about to raise the MTU.
   */
  private void probeMtu(UpPort up) {
    ConnectPoint port = up.port.connectPoint();
    if (!hasOutgoingLink(up)) {
      up.roundsWithCable = 0;
    }
    if (mode == Mode.OWNER
        && discovery.isDirect(port)
        && (Integer.bitCount(++up.roundsWithCable) == 1
            || (up.roundsWithCable % MTU_ROUNDS == 0 && needsLargerMtu(port)))) {
      Probe probe = new Probe(port, Probe.Kind.DIRECT, context.clock().millis());
      discovery
          .codec()
          .map(codec -> padded(codec.packetOut(probe, up.port.mac(), port.port())))
          .ifPresent(context.channel()::send);
    }
  }

  private boolean needsLargerMtu(ConnectPoint port) {
    NetworkView view = context.network().view();
    return topology().portAndNeighbours(port).stream()
            .flatMap(end ->
                Stream.ofNullable(
                    LinkMeasurement.endingAt(end.dpid(), view).get(new Link(port, end))))
            .anyMatch(measured -> !measured.fitsTwoTags())
        && topology().hasTaggedHosts();
  }

  private static SwitchMessage padded(SwitchMessage.PacketOut probe) {
    byte[] frame = Arrays.copyOf(probe.data(), LARGE_PROBE_BYTES);
    return new SwitchMessage.PacketOut(probe.bufferId(), probe.inPort(), probe.actions(), frame);
  }

  private List<Probe.Kind> periodicKinds(UpPort up) {
    if (discovery.isDirect(up.port.connectPoint())) {
      return List.of(Probe.Kind.DIRECT);
    }
    return hasOutgoingLink(up) ? ALL_KINDS : List.of(Probe.Kind.BDDP);
  }

  /** Returns the kind of probe that measures the latency, which must be able to cross the link. */
  private Probe.Kind timedKind(UpPort up) {
    return discovery.isDirect(up.port.connectPoint()) ? Probe.Kind.DIRECT : Probe.Kind.BDDP;
  }

  private boolean hasOutgoingLink(UpPort up) {
    return topology().hasLinkFrom(up.port.connectPoint());
  }

  private Topology topology() {
    return context.network().view().topology();
  }

  /**
   * Starts to probe a port that has come up. {@link LinkDiscovery#SETTLING_TIME} starts with the
   * first probe that is sent. That probe is delayed until the key that signs probes is known, and
   * until a new address of the port has been reported, because that report removes its links.
   */
  private void startProbing(UpPort up) {
    if (!hasUnreportedAddress(up.port) && send(up, ALL_KINDS)) {
      if (!discovery.isSettled(up.port.connectPoint())) {
        EXTRA_PROBE_DELAYS.forEach(delay -> context.after(delay, () -> probeUnlessLinked(up)));
        context.after(LinkDiscovery.SETTLING_TIME, () -> settle(up));
      }
    } else if (isStillUp(up)) {
      context.after(RETRY_DELAY, () -> startProbing(up));
    }
  }

  private boolean hasUnreportedAddress(Port port) {
    return !topology().ports().getOrDefault(port.connectPoint(), port).mac().equals(port.mac());
  }

  private void probeUnlessLinked(UpPort up) {
    if (!hasOutgoingLink(up) || !discovery.isDirect(up.port.connectPoint())) {
      send(up, ALL_KINDS);
    }
  }

  /**
   * Marks a port as settled (see {@link LinkDiscovery}), or tries again later if it may still have
   * a link. Treating such a port as an edge port would make flooded frames loop.
   */
  private void settle(UpPort up) {
    if (isStillUp(up)
        && (damping.isDamped(up.port.number()) || sightings.isUndecided(up.port.connectPoint()))) {
      context.after(RETRY_DELAY.multipliedBy(4), () -> settle(up));
    } else if (isStillUp(up)) {
      discovery.settle(up.port.connectPoint());
    }
  }

  private boolean isStillUp(UpPort up) {
    return context.isMaster() && ports.get(up.port.number()) == up;
  }

  /** Sends probes out of a port. Returns false if some could not be sent. */
  private boolean send(UpPort up, List<Probe.Kind> kinds) {
    List<SwitchMessage> probes = isStillUp(up) ? probes(up.port.number(), kinds) : List.of();
    return mode == Mode.PAUSED
        || (!probes.isEmpty() && probes.stream().allMatch(context.channel()::send));
  }

  /**
   * Returns the probes for a port. There are none if the port is down or LOCAL, or if the key is
   * not known.
   */
  private List<SwitchMessage> probes(int number, List<Probe.Kind> kinds) {
    UpPort up = ports.get(number);
    Optional<ProbeCodec> codec =
        up == null || number == PortNumbers.LOCAL ? Optional.empty() : discovery.codec();
    List<SwitchMessage> probes = new ArrayList<>();
    List<Probe.Kind> allowed =
        switch (mode) {
          case OWNER -> kinds;
          case GUEST -> List.of(Probe.Kind.DIRECT);
          case PAUSED -> List.of();
        };
    for (Probe.Kind kind : codec.isPresent() ? allowed : List.<Probe.Kind>of()) {
      Optional<Probe.Timing> timing = meter.timing(number).filter(it -> kind == timedKind(up));
      Probe probe = new Probe(up.port.connectPoint(), kind, context.clock().millis(), timing);
      probes.add(
          codec.get().packetOut(probe, mode == Mode.GUEST ? GUEST_ADDRESS : up.port.mac(), number));
    }
    return probes;
  }

  /**
   * Returns whether a frame of any length is a probe, and not LLDP from a host or another
   * controller.
   */
  public static boolean isProbe(byte[] frame) {
    return EthernetHeader.isDiscovery(frame) && ProbeCodec.hasOurFormat(frame);
  }
}
