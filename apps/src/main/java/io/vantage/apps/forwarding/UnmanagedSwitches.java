package io.vantage.apps.forwarding;

import com.google.common.collect.Sets;
import io.vantage.apps.forwarding.plan.ForwardingGraph;
import io.vantage.model.ConnectPoint;
import io.vantage.model.Host;
import io.vantage.model.packet.Frames;
import io.vantage.northbound.CoalescingTask;
import io.vantage.northbound.InternalContext;
import io.vantage.path.SpanningTree;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/**
 * Shows the unmanaged switches where the hosts are after the tree has changed. They would otherwise
 * send frames to a blocked port for minutes.
 */
final class UnmanagedSwitches {

  /** The time that the ports need to follow a new tree. */
  private static final Duration TREE_CHANGE_TIME = Duration.ofSeconds(1);

  /**
   * The Ethertype of the Configuration Testing Protocol (Ethernet 2.0, section 8), whose replies
   * hosts ignore.
   */
  private static final int LOOPBACK = 0x9000;

  private static final byte[] LOOPBACK_REPLY = {0, 0, 1, 0, 0, 0};

  private final InternalContext context;

  private final CoalescingTask teachTask;

  UnmanagedSwitches(InternalContext context, Supplier<ForwardingGraph> graph) {
    this.context = context;
    this.teachTask = new CoalescingTask(context, TREE_CHANGE_TIME, () -> teach(graph.get()));
  }

  void follow(SpanningTree before, SpanningTree now) {
    if (now != before && !now.shared.isEmpty() && !now.differences(before).isEmpty()) {
      teachTask.request();
    }
  }

  /** Each frame goes from a host to itself, so they learn from it without forwarding it. */
  private void teach(ForwardingGraph graph) {
    for (ConnectPoint port : Sets.intersection(graph.tree.shared, graph.tree.ports)) {
      for (Host host :
          context.isMasterOf(port.dpid())
              ? context.network().topology().hosts()
              : List.<Host>of()) {
        List<Integer> towardsHost = graph.ports(port.dpid(), host.location());
        if (!towardsHost.isEmpty() && !towardsHost.contains(port.port())) {
          context.send(
              port, Frames.ethernet(host.mac(), host.mac(), host.vlan(), LOOPBACK, LOOPBACK_REPLY));
        }
      }
    }
  }
}
