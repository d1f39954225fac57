package io.vantage.testbed.demo;

import static com.google.common.base.Preconditions.checkState;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import com.google.common.math.Quantiles;
import com.google.common.net.InetAddresses;
import io.vantage.cluster.PartitionId;
import io.vantage.cluster.ReplicaId;
import io.vantage.model.DatapathId;
import io.vantage.seer.placement.Decision;
import io.vantage.server.api.apps.AppApi;
import io.vantage.server.api.apps.AppOnReplica;
import io.vantage.server.api.cluster.SeerApi;
import io.vantage.server.api.cluster.SeerApi.DecisionResponse;
import io.vantage.server.api.cluster.SeerApi.ExplanationResponse;
import io.vantage.server.api.cluster.SeerApi.PastMove;
import io.vantage.server.api.network.SwitchApi;
import io.vantage.server.api.network.SwitchApi.SwitchResponse;
import io.vantage.server.api.network.TopologyApi;
import io.vantage.server.api.network.TopologyApi.HostResponse;
import io.vantage.server.api.rules.EntryFilter;
import io.vantage.server.api.rules.FlowApi;
import io.vantage.server.client.ApiClient;
import io.vantage.testbed.emulation.EmulatedNetwork;
import io.vantage.testbed.lab.ClusterProcesses;
import io.vantage.testbed.lab.CommandLoad;
import io.vantage.testbed.lab.LabNetwork;
import io.vantage.testbed.lab.LabNetwork.PingReport;
import io.vantage.testbed.lab.LabNetwork.RunningPings;
import io.vantage.testbed.wan.WanEmulator;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Runs the steps of the demo on a running cluster. It pings, cuts a link, adds a network delay at
 * the site of a partition leader, waits until SEER moves that leader, and kills the new leader.
 * Hosts keep pinging each other during the move and the crash.
 *
 * <p>A step that fails throws an {@link IllegalStateException} with the reason. Not thread-safe.
 */
final class Demo {
  private static final int DELAY_MILLIS = 100;
  private static final Duration MEASUREMENT = Duration.ofSeconds(3);
  private static final Duration CLIENT_PAUSE = Duration.ofMillis(100);
  private static final Duration PING_INTERVAL = Duration.ofMillis(100);
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final Duration USUAL_REACTION_LIMIT = Duration.ofSeconds(5);

  private final ClusterProcesses cluster;
  private final WanEmulator wan;
  private final LabNetwork network;
  private final Transcript transcript;

  /** The partition whose leader the demo watches, with its switches and their hosts. */
  private record Region(String partition, List<DatapathId> switches, List<InetAddress> hosts) {}

  private Region region = new Region("", List.of(), List.of());

  Demo(ClusterProcesses cluster, WanEmulator wan, LabNetwork network, Transcript transcript) {
    this.cluster = cluster;
    this.wan = wan;
    this.network = network;
    this.transcript = transcript;
  }

  /** Runs all steps. Afterwards, one replica is down. */
  DemoReport run() throws InterruptedException {
    transcript.step("Ping between all hosts");
    PingReport atStart = pingAll();
    region = largestRegion();
    PingReport duringCut = new LinkCut(cluster, network, transcript).run(PING_INTERVAL);
    useReactiveForwarding();
    int clients = cluster.replicas().size();
    try (CommandLoad rules =
        new CommandLoad(cluster.clients(), region.switches, clients, CLIENT_PAUSE)) {
      RunningPings running = network.startPings(PING_INTERVAL);
      DemoReport.Move move = showSeer(rules);
      // The next pings begin first, because stopping waits for lost pings, and rules could expire.
      RunningPings next = network.startPings(PING_INTERVAL);
      PingReport duringMove = report("Meanwhile", running.stop());
      int killed = leader();
      double failoverMillis = kill(killed, rules);
      PingReport duringCrash = report("Meanwhile", next.stop());
      PingReport afterCrash = pingAll();
      rules.close();
      List<ApiClient> survivors = new ArrayList<>(cluster.clients());
      survivors.remove(killed);
      int lost = rules.lostAt(survivors, TIMEOUT).size();
      checkState(lost == 0, "%s acknowledged flow rules are missing on a replica", lost);
      transcript.say("All %d acknowledged flow rules are still there.", rules.acknowledgedCount());
      LabNetwork.Size size = network.size();
      return new DemoReport(
          network instanceof EmulatedNetwork,
          size.switches(),
          size.links(),
          size.hosts(),
          new DemoReport.Pings(atStart, duringCut, duringMove, duringCrash, afterCrash),
          move,
          failoverMillis,
          rules.acknowledgedCount());
    }
  }

  private void useReactiveForwarding() {
    transcript.step("Change to the app reactive, which asks the controller about each flow");
    AppApi apps = cluster.api(0, AppApi.class);
    apps.setStateOfApp("forwarding", new AppApi.AppStateRequest(AppApi.RunState.STOPPED));
    apps.setStateOfApp("reactive", new AppApi.AppStateRequest(AppApi.RunState.RUNNING));
    ClusterProcesses.await(
        "the new app",
        TIMEOUT,
        () ->
            apps.getApp("reactive").replicas().values().stream()
                    .allMatch(each -> each.state() == AppOnReplica.State.RUNNING)
                && cluster
                    .api(0, FlowApi.class)
                    .listFlows(
                        Optional.empty(),
                        EntryFilter.ownedBy("forwarding"),
                        Optional.empty(),
                        false,
                        false)
                    .isEmpty());
    cluster.awaitNetwork(network.size());
    pingAll();
  }

  /** Restarts the replica that {@link #run} has killed, and waits until it has caught up. */
  void restartKilledReplica() {
    for (int replica = 0; replica < cluster.replicas().size(); replica++) {
      if (cluster.replicas().get(replica).process().isEmpty()) {
        transcript.step("Restart %s", name(replica));
        cluster.restart(replica);
      }
    }
  }

  /**
   * Sends requests until the process ends, because SEER transfers the leader of an idle partition
   * only after a long time.
   */
  void sendRequestsForever() throws InterruptedException {
    ResponseTimer timer = new ResponseTimer(network, region.hosts);
    while (true) {
      timer.send();
    }
  }

  /** Returns the commands with which a user can repeat the experiment by hand. */
  String thingsToTry() {
    return """
    In another terminal, try:
      vantage wan delay %s %d    delays the leader of %s
      vantage seer explain %s     shows, a few seconds later, what SEER has decided
      vantage wan heal            removes the delay\
    """
        .formatted(id(leader()), DELAY_MILLIS, region.partition, region.partition);
  }

  private PingReport pingAll() {
    return report("Between all pairs of hosts", network.pingAll());
  }

  /** Prints how many pings were answered, and fails if none was. */
  private PingReport report(String which, PingReport pings) {
    checkState(pings.received() > 0, "none of %s pings was answered", pings.sent());
    transcript.say("%s, %d of %d pings were answered.", which, pings.received(), pings.sent());
    if (!pings.unanswered().isEmpty()) {
      transcript.say("Pings were lost, for example %s.", pings.unanswered().get(0));
    }
    return pings;
  }

  /** Returns the partition with the most hosts. The pings have made the hosts known. */
  private Region largestRegion() {
    ClusterProcesses.await(
        "the controller to know all hosts",
        TIMEOUT,
        () ->
            hosts().stream().filter(host -> ipv4(host).isPresent()).count()
                >= network.size().hosts());
    Map<String, List<DatapathId>> switches =
        cluster.api(0, SwitchApi.class).listSwitches().stream()
            .filter(sw -> sw.partition().isPresent())
            .collect(
                groupingBy(
                    sw -> sw.partition().orElseThrow().name(),
                    TreeMap::new,
                    mapping(SwitchResponse::id, toList())));
    List<HostResponse> hosts = hosts();
    List<Region> regions = new ArrayList<>();
    switches.forEach(
        (partition, ids) -> regions.add(new Region(partition, ids, hostAddressesAt(ids, hosts))));
    return Collections.max(regions, Comparator.comparingInt(each -> each.hosts.size()));
  }

  private static List<InetAddress> hostAddressesAt(
      List<DatapathId> switches, List<HostResponse> hosts) {
    return hosts.stream()
        .filter(host -> switches.contains(host.location().dpid()))
        .flatMap(host -> ipv4(host).stream())
        .toList();
  }

  private static Optional<InetAddress> ipv4(HostResponse host) {
    return host.addresses().stream()
        .filter(address -> address.contains("."))
        .findFirst()
        .map(InetAddresses::forString);
  }

  private List<HostResponse> hosts() {
    return cluster.api(0, TopologyApi.class).listHosts(Optional.empty());
  }

  private DemoReport.Move showSeer(CommandLoad rules) throws InterruptedException {
    ResponseTimer timer = new ResponseTimer(network, region.hosts);
    transcript.step("Measure the response time, while REST clients add flow rules");
    double normal = measureUnderOneLeader(timer);
    int from = leader();
    transcript.say(
        "%s leads partition %s (%d switches) and answers a packet-in in %.0f ms.",
        name(from), region.partition, region.switches.size(), normal);

    transcript.step("Add a delay of %d ms in %s", DELAY_MILLIS, site(from));
    transcript.say("Waiting for SEER, which usually needs a second or two.");
    long failedBefore = rules.retries();
    long start = System.nanoTime();
    wan.wan().delay(from, DELAY_MILLIS);
    double delayed = measureUntilReplaced(from, timer);
    double reaction = (System.nanoTime() - start) / 1e6;
    transcript.say("The response time rose to %.0f ms.", delayed);

    transcript.step("SEER reacts by itself");
    DecisionResponse decision = awaitMove(from, start);
    String explanation = explain(decision);
    int to = leader();
    transcript.say("After %.1f s, SEER moved the leader to %s.", reaction / 1e3, name(to));
    transcript.say("%s", explanation);
    double moved = timer.measure(MEASUREMENT);
    checkState(
        moved < delayed,
        "the response time did not fall, but went from %s to %s ms. Without the delay, it was %s ms."
            + " A lack of CPU time can hide the gain, so end other programs and try again",
        Math.round(delayed),
        Math.round(moved),
        Math.round(normal));
    long failed = rules.retries() - failedBefore;
    checkState(
        failed == 0,
        "%s of the requests for flow rules failed%s",
        failed,
        ClusterProcesses.overload());
    transcript.say("The response time fell to %.0f ms, and no request failed.", moved);
    return new DemoReport.Move(
        region.partition,
        id(from),
        id(to),
        decision.reason(),
        reaction,
        normal,
        delayed,
        moved,
        timer.requests() + rules.acknowledgedCount());
  }

  /**
   * Measures the response time, and starts again if the leader changes meanwhile. That can happen
   * because SEER may move the leader that was elected first.
   */
  private double measureUnderOneLeader(ResponseTimer timer) throws InterruptedException {
    long end = System.nanoTime() + TIMEOUT.toNanos();
    while (true) {
      int leader = leader();
      double millis = timer.measure(MEASUREMENT);
      if (leader() == leader) {
        return millis;
      }
      checkState(System.nanoTime() < end, "the leader of %s keeps changing", region.partition);
    }
  }

  /** Returns the median response time until a replica has lost the leadership. */
  private double measureUntilReplaced(int leader, ResponseTimer timer) throws InterruptedException {
    long end = System.nanoTime() + TIMEOUT.toNanos();
    long explainAt = System.nanoTime() + USUAL_REACTION_LIMIT.toNanos();
    boolean explained = false;
    List<Double> samples = new ArrayList<>(List.of(timer.sample()));
    for (double millis = timer.sample();
        leader(nextReplica(leader)) == leader;
        millis = timer.sample()) {
      samples.add(millis);
      if (!explained && System.nanoTime() > explainAt) {
        explained = true;
        transcript.say(
            "Still waiting. On a machine without spare CPU time, SEER needs up to a minute,");
        transcript.say("because the replicas' own queues could explain the delay.");
      }
      if (System.nanoTime() > end) {
        throw new IllegalStateException(
            "SEER did not move the leader within %d s. It says: %s"
                .formatted(TIMEOUT.toSeconds(), explanation().summary().decision().reason()));
      }
    }
    return Quantiles.median().compute(samples);
  }

  /** Waits until SEER has recorded that a replica lost the leadership. */
  private DecisionResponse awaitMove(int from, long sinceNanos) {
    List<DecisionResponse> found = new ArrayList<>();
    ClusterProcesses.await(
        "SEER to report the move",
        TIMEOUT,
        () -> {
          List<PastMove> moves = explanation().moves();
          // Look back a little further, because SEER may have decided on the transfer just before
          // the delay began.
          double window = (System.nanoTime() - sinceNanos + MEASUREMENT.toNanos()) / 1e6;
          moves.stream()
              .filter(move -> move.msAgo().orElse(0.0) <= window)
              .map(PastMove::decision)
              .filter(decision -> decision.from().equals(Optional.of(new ReplicaId(id(from)))))
              .forEach(found::add);
          return !found.isEmpty();
        });
    return found.get(0);
  }

  /**
   * Says why SEER moved the leader, and fails if something else has replaced it. On a busy machine,
   * SEER may find the delayed leader sick, and take over before it has predicted a gain.
   */
  static String explain(DecisionResponse move) {
    if (move.expectedGainMs().isPresent()) {
      return "Its reason, with the times that it predicts: \"%s\".".formatted(move.reason());
    }
    checkState(
        move.reason().equals(Decision.Move.takeoverReason(move.from().orElseThrow())),
        "the leader changed before SEER could move it. The recorded reason is \"%s\"%s",
        move.reason(),
        ClusterProcesses.overload());
    return "Its reason: \"%s\". A sick replica is one that answers late.".formatted(move.reason());
  }

  private ExplanationResponse explanation() {
    return cluster.api(0, SeerApi.class).explainPartition(new PartitionId(region.partition));
  }

  /** Kills the leader, and returns the longest time for which a client waited, in milliseconds. */
  private double kill(int leader, CommandLoad rules) throws InterruptedException {
    transcript.step("Kill the leader, %s, and remove the delay", name(leader));
    rules.takeLongestGapMillis();
    cluster.kill(leader);
    wan.wan().reset();
    ClusterProcesses.await("a new leader", TIMEOUT, () -> leader(nextReplica(leader)) != leader);
    TimeUnit.SECONDS.sleep(1); // until every client has had a response from the new leader
    double gap = rules.takeLongestGapMillis();
    transcript.say(
        "%s took over. Clients waited for at most %.1f s.",
        name(leader(nextReplica(leader))), gap / 1e3);
    return gap;
  }

  private int leader() {
    return leader(0);
  }

  private int leader(int askedReplica) {
    return cluster.leaderOf(region.partition, askedReplica);
  }

  private int nextReplica(int replica) {
    return (replica + 1) % cluster.replicas().size();
  }

  private String id(int replica) {
    return cluster.replicas().get(replica).id();
  }

  private String site(int replica) {
    return wan.site(replica);
  }

  private String name(int replica) {
    return id(replica) + " in " + site(replica);
  }
}
