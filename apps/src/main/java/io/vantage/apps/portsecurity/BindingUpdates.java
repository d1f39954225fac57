package io.vantage.apps.portsecurity;

import io.vantage.model.DatapathId;
import io.vantage.model.SwitchInfo;
import io.vantage.network.NetworkEvent;
import io.vantage.network.topology.Topology;
import io.vantage.northbound.CoalescingTask;
import io.vantage.northbound.Input;
import io.vantage.northbound.InternalContext;
import io.vantage.northbound.Recomputation;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/** Keeps the {@link Bindings} of this replica's switches in line with their ports and hosts. */
final class BindingUpdates implements Recomputation {
  /** An address can also become free by a change at another switch, or when an alarm ends. */
  private static final Duration AUDIT_INTERVAL = Duration.ofSeconds(5);

  private final InternalContext context;
  private final Bindings bindings;
  private final Set<DatapathId> outdated = ConcurrentHashMap.newKeySet();
  private final CoalescingTask task;

  BindingUpdates(InternalContext context, Bindings bindings) {
    this.context = context;
    this.bindings = bindings;
    this.task = CoalescingTask.paced(context, Duration.ZERO, this::update);
    Input.PORTS.watch(context, this);
    context.onEvent((partition, index, event) -> {
      if (event instanceof NetworkEvent.HostChanged changed) {
        request(changed.host().location().dpid());
      }
    });
    context.onMastered(this::request);
    context.every(AUDIT_INTERVAL, this::request);
    context.reportPendingWork(task::isRequested);
  }

  @Override
  public void request() {
    context.network().topology().connected().forEach(this::request);
  }

  @Override
  public void request(DatapathId dpid) {
    outdated.add(dpid);
    task.request();
  }

  private void update() {
    for (DatapathId dpid : new TreeSet<>(outdated)) {
      outdated.remove(dpid);
      Topology topology = context.network().topology();
      SwitchInfo sw = topology.switches().get(dpid);
      if (sw != null && sw.hasOvsExtensions() && context.isMasterOf(dpid)) {
        bindings.update(dpid, topology);
      }
    }
  }
}
