package io.vantage.apps.forwarding;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Lists;
import com.google.common.collect.Multiset;
import io.vantage.apps.support.ForwardingLayout;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Host;
import io.vantage.model.SwitchInfo;
import io.vantage.model.rule.FlowRule;
import io.vantage.network.topology.HostKey;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.AppContext;
import io.vantage.northbound.DesiredRules;
import io.vantage.northbound.ExpiringSet;
import io.vantage.northbound.PortRateLimiter;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which hosts get rules on which switches. Normally, all do on all. But if the network is
 * too large, a table is full or a port has very many hosts, a switch gets a host's rules only on
 * demand, and loses them when they are idle. Thread-safe.
 */
final class RuleDemand {
  static final int IDLE_TIMEOUT_SECONDS = 300;

  private static final Logger LOG = LoggerFactory.getLogger(RuleDemand.class);

  /** Spoofed addresses at one port must not cost the other hosts their rules. */
  private static final int MAX_HOSTS_PER_PORT = 256;

  private static final int MAX_NEEDS = 65_536;

  private final AppContext context;
  private final PortRateLimiter rateLimiter;
  private final ExpiringSet<Need> needs;
  private final Set<DatapathId> switchesWithNeeds = ConcurrentHashMap.newKeySet();
  private final Set<DatapathId> fullSwitches = ConcurrentHashMap.newKeySet();
  private volatile Set<ConnectPoint> crowdedPorts = Set.of();
  private volatile boolean isTooLarge;
  private volatile int hostCount;

  private record Need(DatapathId dpid, HostKey host) {}

  RuleDemand(AppContext context) {
    this.context = context;
    this.rateLimiter =
        new PortRateLimiter("rules on demand", 200, Duration.ofMillis(20), context::nanoTime);
    this.needs = new ExpiringSet<>(MAX_NEEDS, Duration.ofSeconds(2), context::nanoTime);
  }

  /** Counts the hosts, and returns whether other hosts are served on demand than before. */
  boolean update(int maxRules) {
    Topology topology = context.network().topology();
    hostCount = topology.hosts().size();
    long hosts = hostCount;
    Set<ConnectPoint> crowded = new HashSet<>();
    if (hosts > MAX_HOSTS_PER_PORT && hosts <= maxRules) {
      for (Multiset.Entry<ConnectPoint> port :
          HashMultiset.create(Lists.transform(topology.hosts(), Host::location)).entrySet()) {
        if (port.getCount() > MAX_HOSTS_PER_PORT) {
          crowded.add(port.getElement());
          hosts -= port.getCount();
        }
      }
    }
    boolean wasTooLarge = isTooLarge;
    // The margin keeps one host that comes and goes from changing all rules each time.
    isTooLarge = hosts * topology.switches().size() > (wasTooLarge ? maxRules * 0.9 : maxRules);
    if (isTooLarge && !wasTooLarge) {
      LOG.warn(
          "Hosts times switches exceeds maxRules={} of the app forwarding. New conversations now need the controller",
          maxRules);
    }
    boolean hasChanged =
        isTooLarge != wasTooLarge || (!isTooLarge && !crowded.equals(crowdedPorts));
    crowdedPorts = crowded;
    return hasChanged;
  }

  /** Records whether a switch has no room for all hosts. Returns whether that is news. */
  boolean setFull(DatapathId dpid, boolean isFull) {
    return isFull ? fullSwitches.add(dpid) : fullSwitches.remove(dpid);
  }

  boolean isOnDemand(DatapathId dpid, Host host) {
    return isTooLarge || fullSwitches.contains(dpid) || crowdedPorts.contains(host.location());
  }

  /**
   * Records that a packet from or to a host has arrived at a port. Returns whether that needs new
   * rules.
   */
  boolean add(ConnectPoint port, Host host) {
    Need need = new Need(port.dpid(), HostKey.of(host));
    return isOnDemand(port.dpid(), host)
        && !needs.contains(need)
        && rateLimiter.tryAcquire(port)
        && needs.add(need);
  }

  /** Returns whether a switch should have the rules of a host. */
  boolean wants(SwitchInfo sw, Host host) {
    if (!isOnDemand(sw.id(), host)) {
      return true;
    }
    HostKey key = HostKey.of(host);
    boolean isNeeded =
        needs.contains(new Need(sw.id(), key))
            || ForwardingLayout.storedRuleTo(context.network(), sw, key)
                .filter(entry -> entry.rule().hasTimeout())
                .isPresent();
    if (isNeeded) {
      switchesWithNeeds.add(sw.id());
    }
    return isNeeded;
  }

  /** Returns the switches that may have rules for hosts. */
  Set<DatapathId> switches() {
    Topology topology = context.network().topology();
    return isTooLarge || topology.hosts().isEmpty()
        ? switchesWithNeeds
        : topology.switches().keySet();
  }

  /** Returns the hosts that a switch may want, apart from those that it has just begun to need. */
  Collection<HostKey> hostsOn(SwitchInfo sw) {
    return isTooLarge
        ? DesiredRules.rulesOn(context.network(), sw.id(), FlowRule::hasTimeout)
            .flatMap(rule -> ForwardingLayout.destinationOf(rule).stream())
            .toList()
        : Lists.transform(context.network().topology().hosts(), HostKey::of);
  }

  /** Returns the number of hosts at the last update. */
  int hostCount() {
    return hostCount;
  }

  boolean isTooLarge() {
    return isTooLarge;
  }
}
