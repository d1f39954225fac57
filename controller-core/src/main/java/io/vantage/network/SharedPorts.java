package io.vantage.network;

import com.google.common.base.Suppliers;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Link;
import io.vantage.model.LinkMedium;
import io.vantage.network.NetworkCommand.PutState;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Records which ports have a link that crosses an unmanaged switch. Only the masters of these ports
 * can tell such a link from a cable, but all replicas must compute the same flood tree.
 * Thread-safe.
 */
public final class SharedPorts {
  private static final String MAP = "shared-ports";
  private static final String COLLECTION = StateKey.ofMap(MAP);

  private final StateMap recorded;
  private volatile Supplier<Set<ConnectPoint>> ports = Suppliers.memoize(this::read);

  public SharedPorts(Network network) {
    recorded = new StateMap(network, StateKey.CORE, MAP);
    network
        .view()
        .subscribe((partition, index, event) -> {
          if (isChangedBy(event)) {
            ports = Suppliers.memoize(this::read);
          }
        });
  }

  public static boolean isChangedBy(NetworkEvent event) {
    return event instanceof NetworkEvent.StateChanged changed
        && changed.entry().key().collection().equals(COLLECTION);
  }

  /** Returns the recorded ports, as the same instance until they change. */
  public Set<ConnectPoint> all() {
    return ports.get();
  }

  private Set<ConnectPoint> read() {
    return read(recorded.network().view());
  }

  /** Returns the recorded ports, without a cache. */
  public static Set<ConnectPoint> read(NetworkView view) {
    return view.states(StateKey.CORE, COLLECTION).keySet().stream()
        .map(key -> key.split("/", 2))
        .map(parts -> new ConnectPoint(DatapathId.parse(parts[0]), Integer.parseInt(parts[1])))
        .collect(Collectors.toSet());
  }

  /** Compares the record with what this replica has discovered. Must be called periodically. */
  public void check(Function<ConnectPoint, LinkMedium> discovery) {
    for (Link link : recorded.network().view().topology().links()) {
      ConnectPoint port = link.from();
      boolean isRecorded = all().contains(port);
      if (discovery.apply(port) == (isRecorded ? LinkMedium.CABLE : LinkMedium.UNMANAGED_SWITCH)) {
        var _ =
            recorded.compareAndSet(
                port.dpid() + "/" + port.port(),
                PutState.ANY_VERSION,
                isRecorded ? Optional.empty() : Optional.of(""));
      }
    }
  }
}
