package io.vantage.apps.support;

import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.rule.FailureCause;
import io.vantage.model.rule.FlowKey;
import io.vantage.network.NetworkEvent;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.Input;
import io.vantage.northbound.InternalContext;
import io.vantage.northbound.OwnRules;
import io.vantage.northbound.Recomputation;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which hosts get rules on which switches. Normally, all do on all. But if the network is
 * too large, a table is full or a port has very many hosts, a switch gets a host's rules only on
 * demand, and loses them when they are idle. Thread-safe.
 */
public final class RuleDemand implements Input {
  private static final int IDLE_TIMEOUT_SECONDS = 300;

  private static final Logger LOG = LoggerFactory.getLogger(RuleDemand.class);

  /** Spoofed addresses at one port must not cost the other hosts their rules. */
  private static final int MAX_HOSTS_PER_PORT = 256;

  private final InternalContext context;
  private final IntSupplier limit;
  private final Set<DatapathId> switchesWithNeeds = ConcurrentHashMap.newKeySet();
  private final Set<DatapathId> fullSwitches = ConcurrentHashMap.newKeySet();
  private volatile Set<ConnectPoint> crowdedPorts = Set.of();
  private volatile boolean isTooLarge;

  /**
   * Creates the demand of one app, which must declare it as an input, and {@link #update} it in its
   * planner.
   *
   * @param limit returns the value of the {@link io.vantage.apps.facts.RuleLimit}
   */
  public RuleDemand(InternalContext context, IntSupplier limit) {
    this.context = context;
    this.limit = limit;
  }

  @Override
  public void watch(InternalContext app, Recomputation rules) {
    app.onEvent((partition, index, event) -> {
      if (event instanceof NetworkEvent.SwitchChanged changed
          && fullSwitches.remove(changed.sw().id())) {
        rules.request(changed.sw().id());
      }
      app.rules()
          .changedBy(event)
          .filter(entry -> entry.cause() == FailureCause.REJECTED_TEMPORARILY)
          .map(entry -> entry.rule().dpid())
          .filter(fullSwitches::add)
          .ifPresent(rules::request);
    });
  }

  /** Counts the hosts, and returns whether other hosts are served on demand than before. */
  public boolean update(Topology topology) {
    int maxRules = limit.getAsInt();
    long hosts = topology.hosts().size();
    Set<ConnectPoint> crowded = new HashSet<>();
    if (hosts > MAX_HOSTS_PER_PORT && hosts <= maxRules) {
      for (Map.Entry<ConnectPoint, Integer> port : topology.hostCounts().entrySet()) {
        if (port.getValue() > MAX_HOSTS_PER_PORT) {
          crowded.add(port.getKey());
          hosts -= port.getValue();
        }
      }
    }
    boolean wasTooLarge = isTooLarge;
    // The margin keeps one host that comes and goes from changing all rules each time.
    isTooLarge = hosts * topology.switches().size() > (wasTooLarge ? maxRules * 0.9 : maxRules);
    if (isTooLarge && !wasTooLarge) {
      LOG.warn(
          "Hosts times switches exceeds maxRules={}. New conversations now need the app {}",
          maxRules,
          context.name());
    }
    boolean hasChanged =
        isTooLarge != wasTooLarge || (!isTooLarge && !crowded.equals(crowdedPorts));
    crowdedPorts = crowded;
    return hasChanged;
  }

  public boolean isOnDemand(DatapathId dpid, Host host) {
    return isTooLarge || fullSwitches.contains(dpid) || crowdedPorts.contains(host.location());
  }

  /** Returns whether all hosts get rules, and there is room for at least one host per switch. */
  public boolean hasRoomForAll(Topology topology) {
    long switches = topology.switches().size();
    return !isTooLarge && crowdedPorts.isEmpty() && switches * switches <= limit.getAsInt();
  }

  public Set<DatapathId> fullSwitches() {
    return Set.copyOf(fullSwitches);
  }

  public boolean isTooLarge() {
    return isTooLarge;
  }

  /**
   * Returns whether a switch should have a rule for a host.
   *
   * @param isNeeded whether a packet has just missed the rule
   */
  public boolean wants(FlowKey rule, Host host, boolean isNeeded, OwnRules stored) {
    if (!isOnDemand(rule.dpid(), host)) {
      return true;
    }
    boolean isInUse =
        isNeeded || stored.get(rule).filter(entry -> entry.rule().hasTimeout()).isPresent();
    if (isInUse) {
      switchesWithNeeds.add(rule.dpid());
    }
    return isInUse;
  }

  /** Returns the idle timeout for such a rule, or 0 for none. */
  public int timeoutSeconds(DatapathId dpid, Host host) {
    return isOnDemand(dpid, host) ? IDLE_TIMEOUT_SECONDS : 0;
  }

  /** Returns whether a switch may have wanted any rule. */
  public boolean mayHaveHosts(DatapathId dpid) {
    return !isTooLarge || switchesWithNeeds.contains(dpid);
  }
}
