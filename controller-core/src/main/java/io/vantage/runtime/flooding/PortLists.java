package io.vantage.runtime.flooding;

import com.google.common.base.Suppliers;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Port;
import io.vantage.model.packet.Frames;
import io.vantage.model.rule.Action;
import io.vantage.model.rule.Field;
import io.vantage.network.topology.Topology;
import io.vantage.path.FloodTree;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Computes the output actions for flooding and broadcasting on one switch. The port lists are
 * cached until the topology or the state of discovery changes. Thread-safe.
 */
public final class PortLists {
  private final DatapathId dpid;
  private final Edges edges;

  /**
   * The cached lists, or null before the first use. They are computed lazily, because the paths
   * change with every switch that connects.
   */
  private volatile Ports cached;

  public PortLists(DatapathId dpid, Edges edges) {
    this.dpid = dpid;
    this.edges = edges;
  }

  /** Returns whether flooded frames that arrive at a port are copies from outside the tree. */
  public boolean blocksFloodsFrom(int inPort) {
    ConnectPoint ingress = new ConnectPoint(dpid, inPort);
    return (!edges.paths().isEdge(ingress) || edges.mayBeReused(ingress))
        && !edges.carriesFloods(ingress);
  }

  /** Returns outputs that flood without a loop, except to the ingress port. */
  public List<Action> floodActions(int inPort) {
    Ports ports = current();
    List<Action> outputs = new ArrayList<>();
    for (ConnectPoint port : ports.flooded.get()) {
      if (port.port() != inPort) {
        outputs.add(ports.flooding.tree().output(port));
      }
    }
    return outputs;
  }

  /**
   * Returns outputs to all ports of the switch that may have hosts, except one. Frames to unmanaged
   * switches get the controller's source address. Otherwise the unmanaged switch would learn the
   * sender on the wrong port. Also, the other managed switches that are attached to it could not
   * recognise the frame as a copy.
   */
  public List<Action> edgeActions(ConnectPoint except) {
    Map<Boolean, List<ConnectPoint>> ports = current().edgeByShared.get();
    List<Action> outputs = outputs(ports.get(false), except);
    List<Action> shared = outputs(ports.get(true), except);
    if (!shared.isEmpty()) {
      outputs.add(new Action.SetField(Field.ETH_SRC.is(Frames.CONTROLLER)));
      outputs.addAll(shared);
    }
    return outputs;
  }

  private static List<Action> outputs(List<ConnectPoint> ports, ConnectPoint except) {
    List<Action> outputs = new ArrayList<>();
    for (ConnectPoint port : ports) {
      if (!port.equals(except)) {
        outputs.add(new Action.Output(port.port()));
      }
    }
    return outputs;
  }

  /** Returns the ports that link discovery has not classified yet, except the given port. */
  public List<ConnectPoint> undecidedPorts(ConnectPoint except) {
    return current().undecided.stream().filter(port -> !port.equals(except)).toList();
  }

  private Ports current() {
    Ports known = cached;
    // Comparing references is enough, because a topology stays the same object until it changes.
    if (known == null
        || known.version != edges.discovery().version()
        || known.flooding != edges.floodTree().state()
        || known.topology != edges.topology().get()) {
      known = new Ports();
      cached = known;
    }
    return known;
  }

  /** Ports of the switch for one topology and one state of discovery. */
  private final class Ports {
    // Read the version, topology and tree first, so that the lists are never older than these
    // values.
    private final long version = edges.discovery().version();
    private final Topology topology = edges.topology().get();
    private final FloodTree.State flooding = edges.floodTree().state();
    private final List<ConnectPoint> undecided = portsWhere(edges::isUndecided);
    private final Supplier<Map<Boolean, List<ConnectPoint>>> edgeByShared =
        Suppliers.memoize(() ->
            portsWhere(port -> edges.isEdge(port) || edges.mayBeReused(port)).stream()
                .collect(Collectors.partitioningBy(edges::isShared)));
    private final Supplier<List<ConnectPoint>> flooded =
        Suppliers.memoize(() -> portsWhere(port -> edges.carriesFloods(port)));

    private List<ConnectPoint> portsWhere(Predicate<ConnectPoint> condition) {
      return topology.portsOf(dpid).stream().map(Port::connectPoint).filter(condition).toList();
    }
  }
}
