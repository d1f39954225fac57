package io.vantage.server.admin;

import io.vantage.cluster.Cluster;
import io.vantage.network.Confirmations;
import io.vantage.runtime.Dispatcher;
import io.vantage.runtime.hosts.ReplyProbes;
import io.vantage.seer.elector.Seer;
import io.vantage.server.apps.AppControl;
import io.vantage.server.config.ReplicaSettings;
import io.vantage.server.switches.Queues;
import io.vantage.server.switches.SwitchRequests;
import io.vantage.southbound.SwitchChannel;
import java.util.function.Supplier;

/**
 * Creates and connects the services of this package. They need no sockets, so they also run in a
 * simulation.
 */
public final class Administration {
  public final ReplicatedState state;
  public final AppControl apps;
  public final SwitchConnections switches;
  public final SwitchAccess access;
  public final SwitchRequests requests;
  public final Queues queues;
  public final PortCounterReader counters;
  public final FlowRules flows;
  public final FlowLists flowLists;
  public final Tracers tracers;
  public final HostFinder hosts;
  final ReplyProbes replyProbes;
  public final IntentStore intents;
  public final AppLogs appLogs;
  public final ClusterCapture capture;
  public final AppMaps appMaps;
  public final SeerControl seer;
  public final ManualMoves moves;
  public final ClusterHealth health;
  public final Maintenance maintenance;
  public final Alarms alarms;
  public final AuditLog auditLog;

  /**
   * Creates the services, which start to answer other replicas at once. A replica must do this only
   * once.
   */
  public Administration(
      ReplicaSettings settings,
      ReplicatedState state,
      Seer elector,
      AppControl apps,
      Dispatcher dispatcher,
      SwitchConnections switches,
      Supplier<Health> ownHealth) {
    this.state = state;
    this.apps = apps;
    this.switches = switches;
    Cluster cluster = state.cluster();
    RulesOnSwitches rules = new RulesOnSwitches(state, switches::rules);
    access = new SwitchAccess(state, switches::connectivity, settings.openflow());
    requests = new SwitchRequests(state.masters(), switches::channel);
    queues =
        new Queues(
            cluster.messaging(),
            dpid -> switches.connectivity(dpid).connected(),
            dpid -> switches.channel(dpid).flatMap(SwitchChannel::origin),
            Queues.defaultSocket());
    counters = new PortCounterReader(state, switches::portCounters);
    flows = new FlowRules(state, new Confirmations(state.view()), rules, requests, apps);
    flowLists = new FlowLists(state, rules, apps);
    tracers = new Tracers(state, apps, rules);
    hosts = new HostFinder(state, apps, dispatcher.probes());
    replyProbes = dispatcher.replyProbes();
    intents = new IntentStore(state);
    appLogs = new AppLogs(cluster);
    capture = new ClusterCapture(cluster, switches.captures());
    appMaps = new AppMaps(state.network());
    seer = new SeerControl(state, elector, apps::strategies);
    moves = new ManualMoves(state, access, elector::movesLeaders, settings.transferTimeout());
    health = new ClusterHealth(cluster, ownHealth, access, switches::isUnreachable, apps::lostJars);
    maintenance = new Maintenance(state, health, access);
    alarms = new Alarms(state, apps, health, access, switches);
    auditLog = new AuditLog(cluster, settings.dataDirectory());
  }
}
