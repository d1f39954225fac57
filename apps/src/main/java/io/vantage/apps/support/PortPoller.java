package io.vantage.apps.support;

import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Port;
import io.vantage.model.SwitchInfo;
import io.vantage.model.counters.Counters;
import io.vantage.model.counters.PortCounters;
import io.vantage.northbound.AppContext;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls the port counters of the switches whose master is this replica, and reports their rates.
 * Each switch has at most one request in flight. A rate needs two replies, so the first reply gives
 * none. The rates are not replicated, so a new master starts over.
 */
public final class PortPoller {
  private static final Logger LOG = LoggerFactory.getLogger(PortPoller.class);

  private final AppContext context;
  private final IntSupplier pollSeconds;
  private final Listener listener;
  private final ConcurrentMap<DatapathId, PortSample> samples = new ConcurrentHashMap<>();
  private final Set<DatapathId> inFlight = ConcurrentHashMap.newKeySet();
  private volatile long polledNanos;

  /**
   * Receives the rates of a switch. Calls for one switch never overlap, and run on the thread that
   * receives the reply.
   */
  @FunctionalInterface
  public interface Listener {
    /**
     * Reports the rates of one switch.
     *
     * @param rates the rates by port. They are empty for a switch's first reply, and after it has
     *     reset its counters
     */
    void onRates(DatapathId dpid, Map<Port, Optional<PortRates>> rates);
  }

  private PortPoller(AppContext context, IntSupplier pollSeconds, Listener listener) {
    this.context = context;
    this.pollSeconds = pollSeconds;
    this.listener = listener;
    this.polledNanos = context.nanoTime();
  }

  /**
   * Starts to poll, until the app is stopped.
   *
   * @param pollSeconds returns the interval between requests to a switch, and is called before each
   *     poll
   */
  public static void start(AppContext context, IntSupplier pollSeconds, Listener listener) {
    context.every(Duration.ofSeconds(1), new PortPoller(context, pollSeconds, listener)::poll);
  }

  private void poll() {
    long now = context.nanoTime();
    if (now - polledNanos < TimeUnit.SECONDS.toNanos(pollSeconds.getAsInt())) {
      return;
    }
    polledNanos = now;
    Set<DatapathId> ledSwitches = new HashSet<>();
    for (SwitchInfo sw : context.network().topology().switches().values()) {
      if (sw.connected() && context.leads(sw.id())) {
        ledSwitches.add(sw.id());
        request(sw.id());
      }
    }
    samples.keySet().retainAll(ledSwitches);
  }

  private void request(DatapathId dpid) {
    if (!inFlight.add(dpid)) {
      return; // the previous request is still unanswered
    }
    context
        .portCounters(dpid)
        .thenApply(Counters::items)
        .whenComplete(
            (counters, error) -> {
              try {
                if (error == null) {
                  onCounters(dpid, counters);
                } else {
                  LOG.debug("switch {} did not report its counters", dpid, error);
                }
              } finally {
                inFlight.remove(dpid);
              }
            });
  }

  private void onCounters(DatapathId dpid, List<PortCounters> counters) {
    PortSample now = PortSample.of(counters, context.nanoTime());
    Optional<PortSample> before = Optional.ofNullable(samples.put(dpid, now));
    Map<ConnectPoint, Port> ports = context.network().topology().ports();
    Map<Port, Optional<PortRates>> rates = new HashMap<>();
    for (PortCounters each : counters) {
      Optional.ofNullable(ports.get(new ConnectPoint(dpid, each.port())))
          .ifPresent(
              port -> rates.put(port, before.flatMap(old -> now.ratesSince(old, each.port()))));
    }
    listener.onRates(dpid, rates);
  }
}
