package io.vantage.testbed.lab;

import static com.google.common.util.concurrent.Uninterruptibles.joinUninterruptibly;
import static com.google.common.util.concurrent.Uninterruptibles.sleepUninterruptibly;

import io.vantage.concurrent.Async;
import io.vantage.model.DatapathId;
import io.vantage.model.MacAddress;
import io.vantage.model.rule.Field;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.Match;
import io.vantage.model.text.TargetSwitch;
import io.vantage.server.api.ApiException;
import io.vantage.server.api.AwaitedState;
import io.vantage.server.api.rules.EntryFilter;
import io.vantage.server.api.rules.FlowApi;
import io.vantage.server.api.rules.FlowApi.FlowRequest;
import io.vantage.server.api.schema.OneOrMany;
import io.vantage.server.client.ApiClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Generates load with clients that add distinct flow rules through the REST API, and records every
 * acknowledgement.
 *
 * <p>A failed request is retried at the next replica until it succeeds. So the longest time without
 * an acknowledgement is the outage that a user would see.
 */
public final class CommandLoad implements AutoCloseable {
  /** The owner that the REST API gives to rules that name none. */
  public static final String OWNER = "rest";

  private static final int PRIORITY = 77;
  private static final long FIRST_ADDRESS = 0x020d_0000_0000L;

  /** Numbers the rules. The counter is shared, so that concurrent loads add different rules. */
  private static final AtomicInteger SEQUENCE = new AtomicInteger();

  private static final Duration RETRY_PAUSE = Duration.ofMillis(10);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

  private final List<ApiClient> replicas;
  private final List<DatapathId> switches;
  private final List<Thread> clients = new ArrayList<>();
  private final AtomicInteger retries = new AtomicInteger();
  private final List<LongestGap> gaps = new ArrayList<>();
  private final ConcurrentLinkedQueue<Acknowledged> acknowledged = new ConcurrentLinkedQueue<>();
  private volatile boolean running = true;

  /** A rule that the cluster has acknowledged. */
  public record Acknowledged(DatapathId dpid, Match match) {}

  /**
   * Starts the load.
   *
   * @param replicas a client for each replica that gets requests
   * @param switches the switches to add the rules to, round robin
   * @param clients the number of concurrent clients
   * @param pause the pause between two requests of a client
   */
  public CommandLoad(
      List<ApiClient> replicas, List<DatapathId> switches, int clients, Duration pause) {
    this.replicas = List.copyOf(replicas);
    this.switches = List.copyOf(switches);
    for (int i = 0; i < clients; i++) {
      int first = i;
      LongestGap gap = new LongestGap();
      gaps.add(gap);
      Thread client = Async.daemon("command-load-" + i, () -> run(first, pause, gap));
      client.start();
      this.clients.add(client);
    }
  }

  private void run(int client, Duration pause, LongestGap gap) {
    int replica = client % replicas.size();
    while (running) {
      int number = SEQUENCE.incrementAndGet();
      FlowRule rule = dropRule(switches.get(number % switches.size()), number).build();
      while (running) {
        try {
          addRules(replicas.get(replica), List.of(rule), Optional.empty());
          acknowledged.add(new Acknowledged(rule.dpid(), rule.match()));
          gap.answered();
          break;
        } catch (ApiException e) {
          retries.incrementAndGet();
          replica = (replica + 1) % replicas.size();
          sleepUninterruptibly(RETRY_PAUSE);
        }
      }
      sleepUninterruptibly(pause);
    }
  }

  /**
   * Returns the longest time in milliseconds that any client went without an acknowledgement since
   * the last call. Other clients may have been served during that time.
   */
  public double takeLongestGapMillis() {
    return gaps.stream().mapToDouble(LongestGap::takeMillis).max().orElse(0);
  }

  public int acknowledgedCount() {
    return acknowledged.size();
  }

  /**
   * Returns the number of failed requests that were retried. A client of a single replica would
   * have seen them as errors.
   */
  public int retries() {
    return retries.get();
  }

  /** Stops the clients and waits for their last requests. */
  @Override
  public void close() {
    running = false;
    clients.forEach(client -> joinUninterruptibly(client, STOP_TIMEOUT));
  }

  /**
   * Returns the acknowledged rules that are missing on at least one replica.
   *
   * @param catchUp how long each replica may take to catch up
   * @throws ApiException if a replica does not respond
   */
  public Set<Acknowledged> lost(Duration catchUp) {
    return lostAt(replicas, catchUp);
  }

  /** Returns the acknowledged rules that are missing on at least one of the given replicas. */
  public Set<Acknowledged> lostAt(List<ApiClient> asked, Duration catchUp) {
    Set<Acknowledged> lost = new HashSet<>();
    for (ApiClient replica : asked) {
      try {
        ClusterProcesses.await("every update", catchUp, () -> missingAt(replica).isEmpty());
      } catch (IllegalStateException e) {
        lost.addAll(missingAt(replica));
      }
    }
    return lost;
  }

  private Set<Acknowledged> missingAt(ApiClient replica) {
    Set<Acknowledged> missing = new HashSet<>(acknowledged);
    FlowApi api = replica.of(FlowApi.class);
    for (DatapathId dpid : switches) {
      api.listFlows(Optional.of(dpid), EntryFilter.ALL, Optional.empty(), false, false)
          .forEach(flow ->
              missing.remove(
                  new Acknowledged(dpid, flow.rule().match().toMatch(TargetSwitch.ANY))));
    }
    return missing;
  }

  /** Returns a different rule for each number from {@code from} up to, but without, {@code to}. */
  public static List<FlowRule> numberedRules(DatapathId dpid, int from, int to) {
    return IntStream.range(from, to)
        .mapToObj(number -> dropRule(dpid, number).output(1).build())
        .toList();
  }

  private static FlowRule.Builder dropRule(DatapathId dpid, int number) {
    return FlowRule.on(dpid)
        .table(0)
        .priority(PRIORITY)
        .match(Field.ETH_DST.is(new MacAddress(FIRST_ADDRESS + number)))
        .owner(OWNER);
  }

  /**
   * Adds rules with one request.
   *
   * @param wait the state that the rules must reach before the replica responds
   */
  public static void addRules(
      ApiClient replica, List<FlowRule> rules, Optional<AwaitedState> wait) {
    OneOrMany<FlowRequest> body = new OneOrMany<>(rules.stream().map(FlowRequest::of).toList());
    replica.of(FlowApi.class).addFlows(Optional.empty(), wait, Optional.empty(), body);
  }
}
