package io.vantage.apps.forwarding;

import com.google.common.collect.Comparators;
import io.vantage.apps.support.RuleDemand;
import io.vantage.model.Host;
import io.vantage.model.SwitchInfo;
import io.vantage.network.NetworkEvent;
import io.vantage.network.topology.HostKey;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.CoalescingTask;
import io.vantage.northbound.Input;
import io.vantage.northbound.InternalContext;
import io.vantage.northbound.OwnRules;
import io.vantage.northbound.Recomputation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Reports changed hosts like {@link Input#HOSTS}, but gathers new ones, so that they share their
 * commits. The controller forwards for them meanwhile.
 *
 * @param recent returns the topology of the latest plan. Events may arrive on an apply thread,
 *     which must not wait for a newer one
 */
record GatheredHosts(RuleDemand demand, Supplier<Topology> recent) implements Input {
  /** The wait for each known host and switch. */
  private static final Duration DELAY_PER_NODE = Duration.ofMillis(3);

  private static final Duration MAX_DELAY = Duration.ofSeconds(2);

  @Override
  public void watch(InternalContext context, Recomputation rules) {
    Set<HostKey> waiting = ConcurrentHashMap.newKeySet();
    CoalescingTask task =
        new CoalescingTask(
            context,
            () -> delay(recent.get()),
            () -> List.copyOf(waiting).stream().filter(waiting::remove).forEach(rules::request));
    context.reportPendingWork(() -> !waiting.isEmpty());
    context.onEvent((partition, index, event) -> {
      if (event instanceof NetworkEvent.HostChanged changed) {
        if (isUrgent(changed, recent.get(), context.rules())) {
          rules.request(HostKey.of(changed.host()));
        } else if (!demand.isTooLarge()) {
          waiting.add(HostKey.of(changed.host()));
          task.request();
        } else if (demand.mayHaveHosts(changed.host().location().dpid())) {
          // Its first rules on demand may be on their way, and lack this change.
          rules.request(changed.host().location().dpid(), HostKey.of(changed.host()));
        }
      }
    });
  }

  private static Duration delay(Topology topology) {
    return Comparators.min(
        MAX_DELAY,
        DELAY_PER_NODE.multipliedBy(topology.hosts().size() + topology.switches().size()));
  }

  /**
   * A host whose rules lead elsewhere loses packets until they are updated. An address that another
   * host claims too is urgent as well, because it changes the rules of that host.
   */
  private static boolean isUrgent(
      NetworkEvent.HostChanged changed, Topology topology, OwnRules stored) {
    Host host = changed.host();
    SwitchInfo sw = topology.switches().get(host.location().dpid());
    boolean isInPlace =
        topology.entryOf(host).map(Host::location).equals(Optional.of(host.location()));
    return changed.change() == NetworkEvent.Change.REMOVED
        || !changed.before().location().equals(host.location())
        || Stream.concat(host.addresses().stream(), changed.before().addresses().stream())
            .flatMap(address -> topology.hostsWith(address).stream())
            .anyMatch(owner -> !owner.mac().equals(host.mac()))
        || (!isInPlace
            && sw != null
            && ForwardingLayout.storedRuleTo(stored, sw, HostKey.of(host)).isPresent());
  }
}
