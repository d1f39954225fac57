package io.vantage.apps.support;

import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Port;
import io.vantage.model.PortCounters;
import io.vantage.model.SwitchInfo;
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
 * Polls the port counters of the switches that this replica leads, with at most one request in
 * flight per switch, and reports how fast they grow. Rates are known from the second answer on, and
 * only on this replica: the next leader of a switch starts over.
 */
public final class PortPoller {
  private static final Logger LOG = LoggerFactory.getLogger(PortPoller.class);

  private final AppContext context;
  private final IntSupplier pollSeconds;
  private final Listener listener;
  private final ConcurrentMap<DatapathId, PortSample> samples = new ConcurrentHashMap<>();
  private final Set<DatapathId> asked = ConcurrentHashMap.newKeySet();
  private volatile long polledNanos;

  /**
   * Receives the answers of switches, one at a time per switch, on the thread on which they arrive.
   */
  @FunctionalInterface
  public interface Listener {
    /**
     * @param rates rates of the reported ports; empty in a switch's first answer, or if it has
     *     reset its counters
     */
    void onAnswer(DatapathId dpid, Map<Port, Optional<PortRates>> rates);
  }

  private PortPoller(AppContext context, IntSupplier pollSeconds, Listener listener) {
    this.context = context;
    this.pollSeconds = pollSeconds;
    this.listener = listener;
    this.polledNanos = context.nanoTime();
  }

  /**
   * Polls until the app is stopped.
   *
   * @param pollSeconds interval between requests to a switch; read before each poll
   */
  public static void begin(AppContext context, IntSupplier pollSeconds, Listener listener) {
    context.every(Duration.ofSeconds(1), new PortPoller(context, pollSeconds, listener)::poll);
  }

  private void poll() {
    long now = context.nanoTime();
    if (now - polledNanos < TimeUnit.SECONDS.toNanos(pollSeconds.getAsInt())) {
      return;
    }
    polledNanos = now;
    Set<DatapathId> mine = new HashSet<>();
    for (SwitchInfo sw : context.network().topology().switches().values()) {
      if (sw.connected() && context.leads(sw.id())) {
        mine.add(sw.id());
        ask(sw.id());
      }
    }
    samples.keySet().retainAll(mine);
  }

  private void ask(DatapathId dpid) {
    if (!asked.add(dpid)) {
      return; // It has not answered yet: one request at a time.
    }
    context
        .portCounters(dpid)
        .whenComplete(
            (counters, error) -> {
              try {
                if (error == null) {
                  look(dpid, counters);
                } else {
                  LOG.debug("switch {} did not report its counters", dpid, error);
                }
              } finally {
                asked.remove(dpid);
              }
            });
  }

  private void look(DatapathId dpid, List<PortCounters> counters) {
    PortSample now = PortSample.of(counters, context.nanoTime());
    Optional<PortSample> before = Optional.ofNullable(samples.put(dpid, now));
    Map<ConnectPoint, Port> ports = context.network().topology().ports();
    Map<Port, Optional<PortRates>> rates = new HashMap<>();
    for (PortCounters each : counters) {
      Optional.ofNullable(ports.get(new ConnectPoint(dpid, each.port())))
          .ifPresent(
              port -> rates.put(port, before.flatMap(old -> now.ratesSince(old, each.port()))));
    }
    listener.onAnswer(dpid, rates);
  }
}
