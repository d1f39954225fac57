package io.vantage.apps.traffic;

import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.PortNumbers;
import io.vantage.model.SwitchInfo;
import io.vantage.model.counters.Counters;
import io.vantage.model.counters.FlowCounters;
import io.vantage.model.counters.PortCounters;
import io.vantage.model.packet.PacketFields;
import io.vantage.model.packet.PacketIn;
import io.vantage.model.rule.FlowKey;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Match;
import io.vantage.model.rule.MatchField;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.AppMap;
import io.vantage.northbound.Switch;
import io.vantage.path.LinkMetrics;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds the large flows at the switches that this replica leads, and publishes them in a map. It
 * works in three stages, so that a quiet host costs no rule, and no packet waits for it:
 *
 * <ol>
 *   <li>The counters of the ports show which hosts send much.
 *   <li>A <em>sampling rule</em> sends the controller copies of such a host's packets.
 *   <li>The first copy of each flow adds a <em>counting rule</em>, which also ends its copies.
 * </ol>
 */
final class Detector {
  private static final int SAMPLING_PRIORITY = 10;
  private static final int COUNTING_PRIORITY = 20;
  private static final int SAMPLE_COOKIE = 0x73616d;
  private static final int RULE_SECONDS = 10;
  private static final int NEW_FLOWS_PER_PORT_AND_POLL = 32;
  private static final int LARGE_FLOWS_PER_SWITCH = 150;
  private static final int MAX_ACKNOWLEDGEMENT_BYTES = 130;

  /**
   * A flow is large after this many fast polls in a row, and small again after as many slow ones.
   */
  private static final int POLLS_TO_DECIDE = 2;

  private static final List<Match> SAMPLED =
      Stream.of(MatchField.IPV4, MatchField.IPV6)
          .flatMap(ip ->
              Stream.of(MatchField.TCP, MatchField.UDP)
                  .map(transport -> Match.of(MatchField.UNICAST, ip, transport, LargeFlow.WHOLE)))
          .toList();

  double largeShare;
  private final AppContext context;
  private final AppMap<List<LargeFlow>> published;
  private final Map<DatapathId, Watched> switches = new HashMap<>();

  /** What is known about the flows that enter the network at one switch. */
  private static final class Watched {
    final Map<Match, Rate> flows = new LinkedHashMap<>();
    final Map<ConnectPoint, Set<Match>> sampled = new HashMap<>();
    Map<Integer, Long> portBytes = Map.of();
    Map<FlowKey, FlowCounters> rules = Map.of();
    Instant readAt = Instant.MIN;
    boolean isBeingRead;
  }

  /** Follows the rate of one flow. */
  private static final class Rate {
    final ConnectPoint ingress;
    double kbps;
    boolean isLarge;
    int contraryPolls;

    Rate(ConnectPoint ingress) {
      this.ingress = ingress;
    }

    /** A large flow stays large down to a tenth of the threshold, because others may squeeze it. */
    void add(double measuredKbps, double thresholdKbps) {
      kbps = isLarge ? 0.7 * kbps + 0.3 * measuredKbps : measuredKbps;
      boolean isContrary =
          isLarge ? measuredKbps < thresholdKbps / 10 : measuredKbps >= thresholdKbps;
      contraryPolls = isContrary ? contraryPolls + 1 : 0;
      if (contraryPolls == POLLS_TO_DECIDE) {
        isLarge = !isLarge;
        contraryPolls = 0;
      }
    }
  }

  Detector(AppContext context, AppMap<List<LargeFlow>> published) {
    this.context = context;
    this.published = published;
  }

  void poll() {
    Topology topology = context.network().topology();
    LinkMetrics metrics = LinkMetrics.of(context.network());
    double thresholdKbps =
        largeShare
            * topology.links().stream()
                .flatMap(link -> metrics.capacityKbps(link).stream())
                .min(Long::compare)
                .orElse(Estimator.UNKNOWN_KBPS);
    Set<DatapathId> withHosts =
        topology.hosts().stream().map(host -> host.location().dpid()).collect(Collectors.toSet());
    switches.keySet().removeIf(dpid -> context.switchOf(dpid).isEmpty());
    for (SwitchInfo sw : topology.switches().values()) {
      boolean isWanted =
          withHosts.contains(sw.id()) || published.get(sw.id().toString()).isPresent();
      if (isWanted && sw.hasAppTables() && context.switchOf(sw.id()).isPresent()) {
        poll(sw.id(), switches.computeIfAbsent(sw.id(), this::takeOver), thresholdKbps);
      }
    }
  }

  private void poll(DatapathId dpid, Watched sw, double thresholdKbps) {
    if (!sw.isBeingRead) {
      sw.isBeingRead = true;
      var _ =
          context
              .portCounters(dpid)
              .thenCompose(ports -> follow(dpid, sw, ports, thresholdKbps))
              .whenComplete((_, _) -> sw.isBeingRead = false); // The next poll tries again.
    }
  }

  /** Goes on with the flows that the previous master has found. */
  private Watched takeOver(DatapathId dpid) {
    Watched sw = new Watched();
    for (LargeFlow flow : published.get(dpid.toString()).orElse(List.of())) {
      Rate rate = sw.flows.computeIfAbsent(flow.headers(), _ -> new Rate(flow.ingress()));
      rate.kbps = flow.kbps();
      rate.isLarge = true;
    }
    return sw;
  }

  private CompletableFuture<Void> follow(
      DatapathId dpid, Watched sw, Counters<PortCounters> ports, double thresholdKbps) {
    Map<Integer, Long> before = sw.portBytes;
    double millis = before.isEmpty() ? 0 : Duration.between(sw.readAt, ports.time()).toMillis();
    sw.portBytes =
        ports.items().stream()
            .collect(Collectors.toMap(PortCounters::port, PortCounters::receivedBytes, Math::max));
    sw.readAt = ports.time();
    List<ConnectPoint> busy = new ArrayList<>();
    sw.portBytes.forEach((number, bytes) -> {
      ConnectPoint port = new ConnectPoint(dpid, number);
      if (8 * (bytes - before.getOrDefault(number, bytes)) > thresholdKbps * millis
          && context.paths().isEdge(port)) {
        busy.add(port);
      }
    });
    if (busy.isEmpty() && sw.flows.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    return context
        .ownFlowCounters(dpid)
        .thenAccept(rules -> {
          measure(sw, rules.items(), millis, thresholdKbps);
          sw.sampled.clear();
          context.switchOf(dpid).ifPresent(connected -> sample(connected, sw, busy));
          publish(dpid, sw);
        });
  }

  /** A flow's packets meet its counting rule at first, and later the rule that steers it. */
  private void measure(Watched sw, List<FlowCounters> rules, double millis, double thresholdKbps) {
    Map<Match, Double> kbps = new HashMap<>();
    for (FlowCounters now : rules) {
      ConnectPoint port = LargeFlow.entranceOf(now.rule());
      if (now.rule().priority() != SAMPLING_PRIORITY
          && !isAcknowledgements(now)
          && context.paths().isEdge(port)) {
        FlowCounters last = sw.rules.get(now.rule().key());
        boolean isNew = last == null || last.bytes() > now.bytes();
        double bits = 8.0 * (isNew ? now.bytes() : now.bytes() - last.bytes());
        Match headers = LargeFlow.headersOf(now.rule());
        kbps.merge(
            headers,
            bits / Math.max(isNew ? now.durationMillis() : 1, Math.max(1, millis)),
            Double::sum);
        sw.flows.computeIfAbsent(headers, _ -> new Rate(port));
      }
    }
    sw.rules =
        rules.stream()
            .collect(Collectors.toMap(each -> each.rule().key(), each -> each, (a, _) -> a));
    sw.flows.forEach((headers, rate) -> rate.add(kbps.getOrDefault(headers, 0.0), thresholdKbps));
    sw.flows
        .entrySet()
        .removeIf(each -> !each.getValue().isLarge && !kbps.containsKey(each.getKey()));
  }

  /** The acknowledgements of a fast flow can add up, but they would not use more room. */
  private static boolean isAcknowledgements(FlowCounters counted) {
    return counted.rule().match().fields().contains(MatchField.TCP)
        && counted.bytes() < MAX_ACKNOWLEDGEMENT_BYTES * counted.packets();
  }

  private static void sample(Switch connected, Watched sw, List<ConnectPoint> ports) {
    Set<Match> present = sw.rules.keySet().stream().map(FlowKey::match).collect(Collectors.toSet());
    ports.stream()
        .flatMap(Detector::samplingRules)
        .filter(rule -> !present.contains(rule.match()))
        .forEach(connected::installEphemeral);
  }

  private static Stream<FlowRule> samplingRules(ConnectPoint port) {
    return SAMPLED.stream()
        .map(match ->
            LargeFlow.ruleAt(port, match)
                .priority(SAMPLING_PRIORITY)
                .cookie(SAMPLE_COOKIE)
                .hardTimeoutSeconds(RULE_SECONDS)
                .output(PortNumbers.CONTROLLER)
                .allow()
                .build());
  }

  /**
   * Counts the flow of a sample. A host with too many new flows is left alone until the next poll.
   */
  boolean onSample(PacketIn packet, Switch from) {
    Watched sw = switches.get(packet.dpid());
    if (sw == null || (packet.cookie() & 0xff_ffff) != SAMPLE_COOKIE) {
      return false;
    }
    Set<Match> seen = sw.sampled.computeIfAbsent(packet.receivedAt(), _ -> new HashSet<>());
    Match headers = LargeFlow.headersOf(new PacketFields(packet));
    if (seen.size() < NEW_FLOWS_PER_PORT_AND_POLL && seen.add(headers)) {
      from.installEphemeral(
          LargeFlow.ruleAt(packet.receivedAt(), headers)
              .priority(COUNTING_PRIORITY)
              .idleTimeoutSeconds(RULE_SECONDS / 3)
              .hardTimeoutSeconds(RULE_SECONDS)
              .count()
              .build());
      if (seen.size() == NEW_FLOWS_PER_PORT_AND_POLL) {
        samplingRules(packet.receivedAt()).forEach(from::removeEphemeral);
      }
    }
    return false;
  }

  /** Commits the list only if a flow has come or gone, or a rate has changed by a fifth. */
  private void publish(DatapathId dpid, Watched sw) {
    List<LargeFlow> large =
        sw.flows.entrySet().stream()
            .filter(each -> each.getValue().isLarge)
            .limit(LARGE_FLOWS_PER_SWITCH)
            .map(each ->
                new LargeFlow(
                    each.getValue().ingress, each.getKey(), Math.round(each.getValue().kbps)))
            .toList();
    List<LargeFlow> old = published.get(dpid.toString()).orElse(List.of());
    boolean isSimilar =
        old.size() == large.size()
            && IntStream.range(0, old.size())
                .allMatch(i ->
                    old.get(i).headers().equals(large.get(i).headers())
                        && Math.abs(old.get(i).kbps() - large.get(i).kbps())
                            <= old.get(i).kbps() / 5);
    if (!isSimilar) {
      var _ =
          large.isEmpty()
              ? published.remove(dpid.toString())
              : published.put(dpid.toString(), large);
    }
  }
}
