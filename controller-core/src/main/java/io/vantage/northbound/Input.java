package io.vantage.northbound;

import io.vantage.annotation.PublicApi;
import io.vantage.network.Egress;
import io.vantage.network.NetworkEvent;
import io.vantage.network.topology.HostKey;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Something that the rules or facts of an app depend on. An input knows which rules its changes
 * affect, as in OVN's incremental processing engine. See {@link RuleReconciler#dependsOn}.
 */
@FunctionalInterface
@PublicApi
public interface Input {
  /** All switches, ports, links and hosts. A change affects all rules. */
  Input TOPOLOGY = events(CoalescingTask::isTopologyChange);

  /** All switches, ports and links. A change affects all rules. */
  Input WIRING =
      events(event ->
          CoalescingTask.isTopologyChange(event) && !(event instanceof NetworkEvent.HostChanged));

  /** The ports of a switch, and their links. A change affects the rules of that switch. */
  Input PORTS = events((event, rules) -> event.switchesWithChangedPorts().forEach(rules::request));

  /** The {@link Egress} of a switch. A change affects the rules of that switch. */
  Input EGRESS = events((event, rules) -> Egress.changedBy(event).ifPresent(rules::request));

  /** A host. A change affects the rules for that host. */
  Input HOSTS =
      events((event, rules) -> {
        if (event instanceof NetworkEvent.HostChanged changed) {
          rules.request(HostKey.of(changed.host()));
        }
      });

  /** The state of a host's port. A change affects the rules for that host. */
  Input PORTS_OF_HOSTS =
      (context, rules) ->
          context.onEvent((partition, index, event) -> {
            if (event instanceof NetworkEvent.PortChanged changed) {
              context
                  .network()
                  .topology()
                  .hostsAt(changed.port().connectPoint())
                  .forEach(host -> rules.request(HostKey.of(host)));
            }
          });

  /**
   * Starts to report the changes of this input, until the app stops.
   *
   * @hidden
   */
  void watch(InternalContext context, Recomputation rules);

  /** Returns an input whose events affect all rules. */
  static Input events(Predicate<NetworkEvent> isRelevant) {
    return events((event, rules) -> {
      if (isRelevant.test(event)) {
        rules.request();
      }
    });
  }

  /** Returns an input that finds the affected rules for each event. It must not block. */
  static Input events(BiConsumer<NetworkEvent, Recomputation> scope) {
    return (context, rules) ->
        context.onEvent((partition, index, event) -> scope.accept(event, rules));
  }

  /** Returns a shared map as an input that affects all rules. */
  static Input map(AppMap<?> map) {
    return (context, rules) -> map.onChange((key, value) -> rules.request());
  }
}
