package io.vantage.apps.forwarding;

import io.vantage.apps.facts.Detour;
import io.vantage.apps.forwarding.plan.Installed;
import io.vantage.apps.forwarding.plan.PortRole;
import io.vantage.apps.forwarding.protection.DetourRules;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Port;
import io.vantage.model.SwitchInfo;
import io.vantage.model.rule.FlowEntry;
import io.vantage.model.rule.FlowRule;
import io.vantage.model.rule.FlowState;
import io.vantage.network.NetworkView;
import io.vantage.network.ProtectedPorts;
import io.vantage.network.topology.HostKey;
import io.vantage.northbound.InternalContext;
import io.vantage.northbound.OwnRules;
import io.vantage.northbound.SwitchMemo;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Reads what is {@link Installed} from the app's rules and groups. Thread-safe.
 *
 * @param rules shows one image to a planner, and the latest state to packets
 */
record StoredRules(OwnRules rules, RuleHistory history, SwitchMemo<Flooding> flooding)
    implements Installed {

  /** What a switch has been told about floods. */
  record Flooding(SortedMap<Integer, Order<PortRole>> roles, boolean mayFloodUnknownHosts) {}

  StoredRules(InternalContext context) {
    this(context.rules(), new RuleHistory(context), new SwitchMemo<>(StoredRules::readFlooding));
  }

  StoredRules in(NetworkView image) {
    return new StoredRules(new OwnRules(image, rules.owner()), history, flooding);
  }

  @Override
  public SortedMap<Integer, Order<PortRole>> roles(DatapathId dpid) {
    return flooding.get(rules, dpid).roles;
  }

  private static Flooding readFlooding(OwnRules rules, DatapathId dpid) {
    List<FlowEntry> entries = FloodPort.entriesOn(dpid, rules);
    SortedMap<Integer, Order<PortRole>> byPort = new TreeMap<>();
    for (FlowEntry entry : entries) {
      FloodPort stored = FloodPort.of(entry.rule());
      Port port = rules.view().topology().ports().get(stored.port());
      if (entry.state() != FlowState.PENDING_REMOVE
          && port != null
          && stored.equals(new FloodPort(port, stored.role()))) {
        byPort.put(port.number(), new Order<>(stored.role(), entry.isPending()));
      } else {
        byPort.putIfAbsent(stored.port().port(), new Order<>(PortRole.NONE, /* isPending= */ true));
      }
    }
    int floodsUnicast = ForwardingLayout.TO_UNKNOWN_HOST;
    // A switch without any flood rules may get them at any moment.
    return new Flooding(
        Collections.unmodifiableSortedMap(byPort),
        !rules.entries(dpid, floodsUnicast, floodsUnicast).isEmpty()
            || entries.stream().allMatch(entry -> entry.state() == FlowState.PENDING_REMOVE));
  }

  @Override
  public Optional<Order<List<Integer>>> route(SwitchInfo sw, HostKey host) {
    return ForwardingLayout.storedRuleTo(rules, sw, host)
        .map(entry -> new Order<>(DestinationRules.portsOf(entry.rule()), entry.isPending()));
  }

  @Override
  public Optional<Long> drainingUntilNanos(HostKey host) {
    return history.drainingUntilNanos(host);
  }

  @Override
  public boolean mayFloodUnknownHosts(DatapathId dpid) {
    return flooding.get(rules, dpid).mayFloodUnknownHosts;
  }

  @Override
  public Optional<GroupUse> groupUse(ConnectPoint port) {
    return DetourRules.groupAt(port, rules.view())
        .filter(entry -> entry.state() != FlowState.PENDING_REMOVE)
        .map(any -> {
          Set<String> owners = ProtectedPorts.users(port, rules.view());
          if (owners.isEmpty()) {
            return GroupUse.NOBODY;
          }
          return owners.contains(rules.owner()) ? GroupUse.OWN_RULES : GroupUse.OTHERS_ONLY;
        });
  }

  @Override
  public boolean isChosen(Detour detour) {
    return DetourRules.groupInto(detour, rules.view())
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
    return DetourRules.entriesOn(dpid, rules).stream()
        .anyMatch(entry -> DetourRules.isOfDetour(entry.rule()));
  }

  @Override
  public long detoursChangedNanos() {
    return history.detoursChangedNanos();
  }

  @Override
  public boolean dropsStrayTags(DatapathId dpid) {
    return rules.get(DetourRules.guard(dpid).key()).isPresent();
  }
}
