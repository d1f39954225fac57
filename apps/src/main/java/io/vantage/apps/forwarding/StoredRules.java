package io.vantage.apps.forwarding;

import io.vantage.apps.facts.Detour;
import io.vantage.apps.forwarding.plan.Installed;
import io.vantage.apps.forwarding.plan.PortRole;
import io.vantage.apps.forwarding.plan.Transition;
import io.vantage.apps.forwarding.protection.DetourRules;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Port;
import io.vantage.model.SwitchInfo;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.network.NetworkEvent;
import io.vantage.network.ProtectedPorts;
import io.vantage.network.topology.HostKey;
import io.vantage.northbound.ExpiringSet;
import io.vantage.northbound.InternalContext;
import io.vantage.northbound.OwnRules;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Reads what is {@link Installed} from the rules and groups in the replicated state. Thread-safe.
 */
final class StoredRules implements Installed {
  private static final int MAX_DRAINING = 65_536;

  private final InternalContext context;
  private final OwnRules rules;
  private final Function<DatapathId, SortedMap<Integer, Order<PortRole>>> roles;
  private final Function<DatapathId, Boolean> mayFloodUnknownHosts;
  private final ExpiringSet<HostKey> draining;
  private volatile long detoursChangedNanos;
  private volatile Object version = new Object();

  StoredRules(InternalContext context) {
    this.context = context;
    rules = context.rules();
    roles = rules.cache(FloodPort::isStoredIn, this::readRoles);
    Predicate<FlowRule> floodsUnicast = rule -> rule.priority() == ForwardingLayout.TO_UNKNOWN_HOST;
    // A switch without any flood rules may get them at any moment.
    mayFloodUnknownHosts =
        rules.cache(
            floodsUnicast.or(FloodPort::isStoredIn),
            dpid ->
                !rules.entries(dpid, entry -> floodsUnicast.test(entry.rule())).isEmpty()
                    || rules.on(dpid, FloodPort::isStoredIn).findAny().isEmpty());
    draining = new ExpiringSet<>(MAX_DRAINING, Transition.DRAIN_TIME, context::nanoTime);
    detoursChangedNanos = context.nanoTime();
    context.onEvent((partition, index, event) -> {
      rules
          .changedBy(event)
          .flatMap(entry -> ForwardingLayout.destinationOf(entry.rule()))
          .ifPresent(draining::renew);
      if (rules.changedBy(event).map(FlowEntry::rule).filter(DetourRules::isOfDetour).isPresent()) {
        detoursChangedNanos = context.nanoTime();
      }
      if (mayChangeFlooding(event)) {
        version = new Object();
      }
    });
  }

  /** Returns whether an event may change the roles of ports, or the detours of failed links. */
  boolean mayChangeFlooding(NetworkEvent event) {
    return event instanceof NetworkEvent.PartitionRestored
        || event instanceof NetworkEvent.PortChanged
        || ProtectedPorts.isChangedBy(event)
        || rules
            .changedBy(event)
            .map(FlowEntry::rule)
            .filter(rule -> FloodPort.isStoredIn(rule) || DetourRules.includes(rule))
            .isPresent();
  }

  /** Returns another object after each such event. */
  Object version() {
    return version;
  }

  @Override
  public SortedMap<Integer, Order<PortRole>> roles(DatapathId dpid) {
    return roles.apply(dpid);
  }

  private SortedMap<Integer, Order<PortRole>> readRoles(DatapathId dpid) {
    SortedMap<Integer, Order<PortRole>> byPort = new TreeMap<>();
    for (FlowEntry entry : rules.entries(dpid, each -> FloodPort.isStoredIn(each.rule()))) {
      FloodPort stored = FloodPort.of(entry.rule());
      Port port = context.network().topology().ports().get(stored.port());
      if (entry.state() != FlowState.PENDING_REMOVE
          && port != null
          && stored.equals(new FloodPort(port, stored.role()))) {
        byPort.put(port.number(), new Order<>(stored.role(), entry.isPending()));
      } else {
        byPort.putIfAbsent(stored.port().port(), new Order<>(PortRole.NONE, /* isPending= */ true));
      }
    }
    return Collections.unmodifiableSortedMap(byPort);
  }

  @Override
  public Optional<Order<List<Integer>>> route(SwitchInfo sw, HostKey host) {
    return ForwardingLayout.storedRuleTo(rules, sw, host)
        .map(entry -> new Order<>(DestinationRules.portsOf(entry.rule()), entry.isPending()));
  }

  @Override
  public Optional<Long> drainingUntilNanos(HostKey host) {
    return draining.expiryOf(host);
  }

  @Override
  public boolean mayFloodUnknownHosts(DatapathId dpid) {
    return mayFloodUnknownHosts.apply(dpid);
  }

  @Override
  public Optional<GroupUse> groupUse(ConnectPoint port) {
    return DetourRules.groupAt(port, context.network())
        .filter(entry -> entry.state() != FlowState.PENDING_REMOVE)
        .map(any -> {
          Set<String> owners = ProtectedPorts.users(port, context.network());
          if (owners.isEmpty()) {
            return GroupUse.NOBODY;
          }
          return owners.contains(context.name()) ? GroupUse.OWN_RULES : GroupUse.OTHERS_ONLY;
        });
  }

  @Override
  public boolean isChosen(Detour detour) {
    return DetourRules.groupInto(detour, context.network())
        .filter(entry -> entry.state() != FlowState.PENDING_REMOVE)
        .isPresent();
  }

  @Override
  public Optional<DatapathId> unconfirmedSwitch(Detour detour) {
    return DetourRules.of(detour)
        .filter(rule -> !rules.isInstalled(rule.key()))
        .map(FlowRule::dpid)
        .findFirst();
  }

  @Override
  public boolean isOnDetour(DatapathId dpid) {
    return !rules.entries(dpid, entry -> DetourRules.isOfDetour(entry.rule())).isEmpty();
  }

  @Override
  public long detoursChangedNanos() {
    return detoursChangedNanos;
  }

  @Override
  public boolean dropsStrayTags(DatapathId dpid) {
    return rules.get(DetourRules.guard(dpid).key()).isPresent();
  }
}
