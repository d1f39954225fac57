package io.vantage.testbed.lab;

import static com.google.common.util.concurrent.Uninterruptibles.joinUninterruptibly;
import static com.google.common.util.concurrent.Uninterruptibles.sleepUninterruptibly;

import com.fasterxml.jackson.databind.JsonNode;
import io.vantage.concurrent.Async;
import io.vantage.model.MacAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Clients that add flow rules one after the other through the REST API, each rule with a
 * destination address of its own, and record every acknowledgement. A failed request is retried at
 * the next replica until it is acknowledged, so the longest time that a client goes without an
 * acknowledgement is the outage that a user sees.
 */
public final class CommandLoad implements AutoCloseable {
  private static final int PRIORITY = 77;
  private static final long FIRST_ADDRESS = 0x020d_0000_0000L;

  /** Shared, so that loads at the same time add different rules. */
  private static final AtomicInteger SEQUENCE = new AtomicInteger();

  private static final Duration RETRY_PAUSE = Duration.ofMillis(10);
  private static final Duration LAST_REQUEST = Duration.ofSeconds(10);

  /** Also reaches a replica that has just returned. */
  private final RestClient rest;

  private final List<String> switches;
  private final List<Thread> clients = new ArrayList<>();
  private final AtomicInteger retries = new AtomicInteger();
  private final List<LongestGap> gaps = new ArrayList<>();
  private final ConcurrentLinkedQueue<Acknowledged> acknowledged = new ConcurrentLinkedQueue<>();
  private volatile boolean running = true;

  /** A rule that the cluster has acknowledged. */
  public record Acknowledged(String dpid, String ethDst) {}

  /**
   * Starts the load.
   *
   * @param switches switches that get the rules, in turn
   * @param clients number of concurrent clients
   * @param pause pause of each client between two requests
   */
  public CommandLoad(RestClient rest, List<String> switches, int clients, Duration pause) {
    this.rest = rest;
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
    int replica = client % rest.replicas();
    while (running) {
      int number = SEQUENCE.incrementAndGet();
      String address = new MacAddress(FIRST_ADDRESS + number).toString();
      Acknowledged rule = new Acknowledged(switches.get(number % switches.size()), address);
      Map<String, Object> match = Map.of("eth_dst", rule.ethDst());
      Object body = List.of(Map.of("priority", PRIORITY, "match", match, "actions", List.of()));
      while (running) {
        try {
          rest.post(replica, "/api/v1/switches/" + rule.dpid() + "/flows", body);
          acknowledged.add(rule);
          gap.answered();
          break;
        } catch (IOException e) {
          retries.incrementAndGet();
          replica = (replica + 1) % rest.replicas();
          sleepUninterruptibly(RETRY_PAUSE);
        }
      }
      sleepUninterruptibly(pause);
    }
  }

  /**
   * Returns the longest time that a client went without an acknowledgement since the start or the
   * last call, in milliseconds. Clients whose commands concern other partitions may go on
   * meanwhile.
   */
  public double takeLongestGapMillis() {
    return gaps.stream().mapToDouble(LongestGap::takeMillis).max().orElse(0);
  }

  public int acknowledgedCount() {
    return acknowledged.size();
  }

  /**
   * Returns the number of failed requests that were retried, which a client of one replica would
   * have seen.
   */
  public int retries() {
    return retries.get();
  }

  /** Stops the clients and waits for their last requests. */
  @Override
  public void close() {
    running = false;
    clients.forEach(client -> joinUninterruptibly(client, LAST_REQUEST));
  }

  /**
   * Returns acknowledged rules that some replica does not have.
   *
   * @param catchUp how long each replica may take to get them
   * @throws IOException if a replica does not answer
   */
  public Set<Acknowledged> lost(Duration catchUp) throws IOException {
    return lostAt(rest, catchUp);
  }

  /** Does the same for other replicas than those that got the requests. */
  public Set<Acknowledged> lostAt(RestClient api, Duration catchUp) throws IOException {
    Set<Acknowledged> lost = new HashSet<>();
    for (int i = 0; i < api.replicas(); i++) {
      int replica = i;
      try {
        ClusterProcesses.await("every update", catchUp, () -> missingAt(api, replica).isEmpty());
      } catch (IllegalStateException e) {
        lost.addAll(missingAt(api, replica));
      }
    }
    return lost;
  }

  private Set<Acknowledged> missingAt(RestClient api, int replica) throws IOException {
    Set<Acknowledged> missing = new HashSet<>(acknowledged);
    for (String dpid : switches) {
      String path = "/api/v1/switches/" + dpid + "/flows";
      for (JsonNode flow : api.get(replica, path).path("flows")) {
        missing.remove(new Acknowledged(dpid, flow.at("/match/eth_dst").asText()));
      }
    }
    return missing;
  }

  /** Returns the body of a request that adds a flow rule. Each number gives a different rule. */
  public static Map<String, Object> numberedRule(int number) {
    Map<String, String> match =
        Map.of("eth_dst", new MacAddress(0x020d_0000_0000L + number).toString());
    return Map.of("priority", 77, "match", match, "actions", List.of("output:1"));
  }
}
