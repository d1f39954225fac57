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
 * Generates load with clients that add distinct flow rules through the REST API, and records every
 * acknowledgement.
 *
 * <p>A failed request is retried at the next replica until it succeeds. So the longest time without
 * an acknowledgement is the outage that a user would see.
 */
public final class CommandLoad implements AutoCloseable {
  private static final int PRIORITY = 77;
  private static final long FIRST_ADDRESS = 0x020d_0000_0000L;

  /** This counter is shared, so that concurrent loads add different rules. */
  private static final AtomicInteger SEQUENCE = new AtomicInteger();

  private static final Duration RETRY_PAUSE = Duration.ofMillis(10);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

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
   * @param switches the switches that get the rules, in turn
   * @param clients the number of concurrent clients
   * @param pause the pause between two requests of a client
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
   * @throws IOException if a replica does not respond
   */
  public Set<Acknowledged> lost(Duration catchUp) throws IOException {
    return lostAt(rest, catchUp);
  }

  /** Returns the acknowledged rules that are missing on at least one of the given replicas. */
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
        Map.of("eth_dst", new MacAddress(FIRST_ADDRESS + number).toString());
    return Map.of("priority", PRIORITY, "match", match, "actions", List.of("output:1"));
  }
}
