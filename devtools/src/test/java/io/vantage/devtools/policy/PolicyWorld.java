package io.vantage.devtools.policy;

import static io.vantage.devtools.policy.Model.pick;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.vantage.apps.intent.Intent;
import io.vantage.apps.intent.IntentCodec;
import io.vantage.apps.intent.IntentId;
import io.vantage.apps.intent.Intents;
import io.vantage.apps.segments.Segments;
import io.vantage.apps.support.Neighbours;
import io.vantage.cluster.ClusterSettings.Limits;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.datapath.simulated.FaultySwitch;
import io.vantage.datapath.simulated.FaultySwitch.Witness;
import io.vantage.devtools.policy.Model.Audience;
import io.vantage.devtools.policy.Model.Header;
import io.vantage.devtools.policy.Model.Lines;
import io.vantage.devtools.policy.Model.Redirect;
import io.vantage.devtools.policy.Model.Station;
import io.vantage.devtools.policy.Model.Zones;
import io.vantage.model.IpPrefix;
import io.vantage.model.packet.EthernetFrame;
import io.vantage.model.packet.Frames;
import io.vantage.model.packet.Payload;
import io.vantage.model.packet.TransportHeader;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowState;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkCommand.PutState;
import io.vantage.network.NetworkView;
import io.vantage.network.StateKey;
import io.vantage.path.Constraints;
import io.vantage.runtime.apps.Apps;
import io.vantage.simulator.Simulation;
import io.vantage.southbound.SwitchMessage.FlowMod;
import io.vantage.testbed.simulated.SimulatedCluster;
import io.vantage.testbed.simulated.SimulatedReplica;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/**
 * Three real replicas and a ring of emulated switches in simulated time. Settings change at random
 * while packets fly, one more after each change of a rule. In every fifth world, the leader of the
 * cluster dies during a change; packets may be lost or repeated until the next settings have
 * settled, but none may leak.
 */
final class PolicyWorld {
  private static final int ROUNDS = 6;
  private static final int EAST = 3;
  private static final int WEST = 4;
  private static final int PORTS = 5;
  private static final long SPACING_MILLIS = 10;
  private static final Duration GLANCE = Duration.ofMillis(100);
  private static final Duration QUIET = Duration.ofMillis(1200);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /**
   * What a world has seen.
   *
   * @param duringChange packets to which an old and a new version may have applied
   */
  record Outcome(
      List<String> violations, List<String> story, int packets, long arrived, long duringChange) {}

  private final Simulation simulation = Simulation.current().orElseThrow();
  private final ScheduledExecutorService time = Executors.newSingleThreadScheduledExecutor();
  private final SplittableRandom random = simulation.random("settings");
  private final SplittableRandom traffic = simulation.random("packets");
  private final boolean learns = random.nextInt(4) == 0;
  private final SimulatedCluster cluster;
  private final List<FaultySwitch> switches = new ArrayList<>();
  private final List<Packet> packets = new ArrayList<>();
  private final List<String> story = new ArrayList<>();

  private final History<Lines> acl = new History<>(new Lines(List.of()));
  private final History<Lines> limits = new History<>(new Lines(List.of()));
  private final History<Zones> segments = new History<>(Zones.NONE);
  private final History<List<Station>> service = new History<>(List.of());
  private final History<List<Redirect>> intents = new History<>(List.of());

  private boolean sending;
  private long diedNanos = Long.MAX_VALUE;
  private long recoveredNanos = Long.MAX_VALUE;

  PolicyWorld(Path directory) {
    List<String> apps =
        new ArrayList<>(List.of("acl", "limits", "segments", "balancer", "intents"));
    apps.addAll(learns ? List.of("proxy-arp", "learning-switch") : List.of("forwarding"));
    Map<String, ?> settings = Map.of("partitions", 2, "seer.strategy", "off", "apps", apps);
    cluster =
        new SimulatedCluster(
            simulation,
            new SimulatedCluster.Config(3, settings, Limits.defaults(), 2, thread -> 20_000),
            directory);
    for (ReplicaId one : cluster.ids()) {
      cluster
          .ids()
          .forEach(other ->
              cluster.network().delay(one, other, Duration.ofMillis(random.nextInt(1, 15))));
    }
    for (int number = 1; number <= Model.SWITCHES; number++) {
      switches.add(createSwitch(number));
    }
    for (int i = 0; i < Model.SWITCHES; i++) {
      switches.get(i).wire(EAST, switches.get((i + 1) % Model.SWITCHES), WEST);
    }
    logEvent("apps: " + apps);
  }

  private FaultySwitch createSwitch(int dpid) {
    FaultySwitch sw =
        new FaultySwitch(
            time,
            dpid,
            PORTS,
            Duration.ofNanos(500_000),
            simulation.random("switch " + dpid),
            Witness.NONE);
    sw.setTimePerChange(Duration.ofNanos(pick(random, List.of(100_000, 1_000_000, 5_000_000))));
    // A packet can cause a rule with a timeout, so such a rule must not cause another packet.
    sw.afterEachChange(change -> {
      if (!(change instanceof FlowMod mod && mod.rule().hasTimeout())) {
        send();
      }
    });
    IntStream.rangeClosed(1, PORTS)
        .forEach(port -> sw.tap(port, frame -> onOutput(dpid, port, frame)));
    sw.onLoop(frame -> {
      throw new AssertionError("a frame loops");
    });
    return sw;
  }

  Outcome live() {
    for (ReplicaId id : cluster.ids()) {
      cluster.launch(
          id,
          replica ->
              switches.forEach(
                  each -> each.connect(replica.controller().southbound(), replica.switchLoop())),
          error -> {
            throw new AssertionError(id + " does not start", error);
          });
    }
    await(
        "the links",
        () -> cluster.isComplete() && view().topology().links().size() == 2 * Model.SWITCHES);
    simulation.sleep(Duration.ofSeconds(3)); // until discovery has settled on all ports
    for (Station station : Model.STATIONS) {
      Stream.of(true, false)
          .forEach(v4 ->
              inject(
                  station, Frames.announcement(station.mac(), station.address(v4), station.tag())));
    }
    if (!learns && simulation.random("multipath").nextBoolean()) {
      configure("forwarding", Map.of("multipath", false));
    }
    settle();
    sending = true;
    time.scheduleAtFixedRate(this::send, 0, SPACING_MILLIS, MILLISECONDS);
    int fatal = random.nextInt(5 * ROUNDS);
    for (int round = 0; round < ROUNDS; round++) {
      for (int changes = 1 + random.nextInt(3); changes > 0; changes--) {
        change();
        simulation.sleep(Duration.ofMillis(random.nextInt(round == fatal ? 1000 : 300)));
      }
      if (round == fatal) {
        killLeader();
      }
      settle();
      recoveredNanos = round == fatal ? simulation.now() : recoveredNanos;
      simulation.sleep(Duration.ofMillis(600));
    }
    sending = false;
    simulation.sleep(Duration.ofSeconds(1));
    return judge();
  }

  private void killLeader() {
    ReplicaId leader = cluster.leader(PartitionId.SYSTEM).orElseThrow();
    logEvent(leader + " dies");
    diedNanos = simulation.now() - QUIET.toNanos(); // packet-outs may wait behind rules
    SimulatedReplica dead = cluster.kill(leader);
    switches.forEach(each -> each.disconnect(dead.controller().southbound()));
    cluster.running().forEach(other -> other.notifyExit(leader));
    simulation.sleep(Duration.ofSeconds(4));
  }

  // ---- settings

  private void change() {
    long now = simulation.now();
    switch (random.nextInt(9)) {
      case 0, 1 -> {
        acl.request(acl.latest().changed(random, 50), now);
        configure("acl", Map.of("rules", acl.latest().asRules()));
      }
      case 2 -> {
        limits.request(limits.latest().changed(random, 75), now);
        configure("limits", Map.of("limits", limits.latest().asLimits()));
      }
      case 3, 4, 5 -> {
        segments.request(segments.latest().changed(random), now);
        configure("segments", Map.of("segments", segments.latest().asLines()));
      }
      case 6 -> changeService(now);
      default -> changeIntent(now);
    }
  }

  private void changeService(long now) {
    List<Station> backends =
        Stream.generate(() -> pick(random, Model.UNTAGGED))
            .limit(pick(random, List.of(0, 1, 1, 2, 3)))
            .distinct()
            .toList();
    service.request(backends, now);
    String to =
        backends.stream()
            .map(each -> each.address(true).getHostAddress())
            .collect(Collectors.joining(","));
    List<String> lines =
        to.isEmpty() ? List.of() : List.of("dst=10.0.0.100 proto=udp dport=80 to=" + to);
    configure("balancer", Map.of("services", lines, "checkMillis", 200));
  }

  /** Each intent has its own sender and port; it comes, changes its egress, or goes. */
  private void changeIntent(long now) {
    int number = random.nextInt(Model.INTENTS);
    Station from = Model.UNTAGGED.get(3 * number);
    Station to = pick(random, Model.UNTAGGED);
    int port = Model.FIRST_INTENT_PORT + number;
    List<Redirect> next = new ArrayList<>(intents.latest());
    boolean goes =
        (next.removeIf(intent -> intent.port() == port) && random.nextBoolean()) || to.equals(from);
    StateKey key = new StateKey(Intent.OWNER, StateKey.ofMap(Intents.MAP), "i" + number);
    PartitionId partition = view().partitionOf(key);
    if (!goes) {
      next.add(new Redirect(from, port, to));
    }
    intents.request(next, now);
    logEvent("intents " + next);
    if (goes) {
      commit(new NetworkCommand.RemoveState(partition, key, PutState.ANY_VERSION));
    } else {
      Match match =
          Match.of(
              MatchField.IPV4,
              MatchField.UDP,
              Field.UDP_DST.is(port),
              Field.IP_SRC.is(IpPrefix.of(from.address(true))));
      Intent intent =
          new Intent.PointToPoint(
              new IntentId(1 + number), from.place(), to.place(), match, Constraints.NONE, false);
      commit(new PutState(partition, key, IntentCodec.encode(intent), PutState.ANY_VERSION));
    }
  }

  private void configure(String app, Map<String, ?> settings) {
    String json = new JsonMapper().valueToTree(new TreeMap<>(settings)).toString();
    logEvent(app + " " + json);
    commit(new NetworkCommand.SetConfiguration(Apps.settingsKey(app), json));
  }

  private void commit(NetworkCommand command) {
    CompletableFuture<Object> done = new CompletableFuture<>();
    replica()
        .call(0, controller -> controller.network().submit(command).thenAccept(done::complete));
    await("a commit", done::isDone);
  }

  private SimulatedReplica replica() {
    return cluster.running().iterator().next();
  }

  private NetworkView view() {
    return replica().controller().network().view();
  }

  /** Waits until nothing has been on its way to the switches for a while. */
  private void settle() {
    long[] busyNanos = {simulation.now()};
    await(
        "the rules",
        () -> {
          NetworkView view = view();
          boolean isBusy =
              Segments.isChanging(view)
                  || view.topology().switches().keySet().stream()
                      .flatMap(dpid -> view.flows(dpid).stream())
                      .anyMatch(
                          entry -> entry.state() != FlowState.ADDED && !entry.rule().hasTimeout());
          busyNanos[0] = isBusy ? simulation.now() : busyNanos[0];
          return simulation.now() - busyNanos[0] > QUIET.toNanos();
        });
    Stream.of(acl, limits, segments, service, intents)
        .forEach(each -> each.settle(simulation.now()));
    logEvent("settled");
  }

  private void await(String what, BooleanSupplier condition) {
    long end = simulation.now() + TIMEOUT.toNanos();
    while (!condition.getAsBoolean()) {
      if (simulation.now() > end) {
        throw new AssertionError(
            "waited in vain for " + what + " after " + String.join("\n", story));
      }
      simulation.sleep(what.equals("a commit") ? Duration.ofMillis(5) : GLANCE);
    }
  }

  private void logEvent(String event) {
    story.add("%.3f s: %s".formatted(simulation.now() / 1e9, event));
  }

  // ---- packets

  private void send() {
    if (!sending) {
      return;
    }
    long now = simulation.now();
    Header header =
        Packet.draw(
            traffic,
            intents.between(now - QUIET.toNanos(), now).stream().flatMap(List::stream).toList());
    boolean inFragments =
        header.audience() == Audience.HOST && header.port() > 0 && traffic.nextInt(8) == 0;
    boolean first = !inFragments || traffic.nextBoolean();
    int datagram = packets.size();
    for (boolean part : inFragments ? List.of(first, !first) : List.of(true)) {
      Packet packet = new Packet(header, inFragments, now);
      packets.add(packet);
      inject(header.from(), packet.frame(packets.size() - 1, datagram, part));
    }
  }

  private void inject(Station from, byte[] frame) {
    time.execute(() -> {
      noteEntry(from.dpid(), frame);
      switches.get(from.dpid() - 1).receive(from.port(), frame);
    });
  }

  private Optional<Packet> seen(byte[] frame) {
    Optional<Packet> packet = Packet.numberOf(frame).map(packets::get);
    packet.ifPresent(known -> known.lastSeenNanos = simulation.now());
    return packet;
  }

  private void noteEntry(int dpid, byte[] frame) {
    seen(frame).ifPresent(packet -> packet.switches.add(dpid));
  }

  private void onOutput(int dpid, int port, byte[] frame) {
    if (port == EAST || port == WEST) {
      noteEntry(1 + Math.floorMod(dpid - 1 + (port == EAST ? 1 : -1), Model.SWITCHES), frame);
    }
    for (Station station : Model.STATIONS) {
      if (station.dpid() == dpid && station.port() == port) {
        seen(frame)
            .ifPresentOrElse(packet -> packet.arrive(station, frame), () -> answer(station, frame));
      }
    }
  }

  /** Answers requests for the station's addresses. */
  private void answer(Station station, byte[] bytes) {
    EthernetFrame frame = EthernetFrame.parse(bytes).orElseThrow();
    Optional<InetAddress> wanted = Optional.empty();
    if (frame.payload() instanceof Payload.Arp arp && arp.operation() == Payload.Arp.REQUEST) {
      wanted = Optional.of(arp.targetAddress());
    } else if (frame.payload() instanceof Payload.Ip ip
        && ip.transport() instanceof TransportHeader.NeighbourSolicitation asked) {
      wanted = Optional.of(asked.target());
    }
    if (frame.vlan() == station.tag()
        && wanted
            .filter(List.of(station.address(true), station.address(false))::contains)
            .isPresent()) {
      inject(station, Neighbours.answer(frame, station.mac()));
    }
  }

  private Outcome judge() {
    List<String> violations = new ArrayList<>();
    long duringChange = 0;
    for (Packet packet : packets) {
      long from = packet.sentNanos;
      long until = packet.lastSeenNanos + Duration.ofMillis(100).toNanos();
      Verdict verdict =
          new Verdict(
              packet,
              acl.between(from, until),
              limits.between(from, until),
              segments.between(from, until),
              service.between(from, until),
              intents.between(from, until).stream()
                  .map(
                      all -> all.stream().filter(intent -> intent.takes(packet.header)).findFirst())
                  .distinct()
                  .toList());
      boolean mayBeLost = until >= diedNanos && from <= recoveredNanos;
      verdict
          .leak()
          .or(() -> verdict.loss().or(verdict::duplicate).filter(any -> !mayBeLost))
          .ifPresent(wrong -> violations.add(wrong + ": " + packet));
      duringChange += verdict.isDuringChange() ? 1 : 0;
    }
    long arrived = packets.stream().filter(packet -> !packet.arrivals.isEmpty()).count();
    return new Outcome(violations, story, packets.size(), arrived, duringChange);
  }
}
