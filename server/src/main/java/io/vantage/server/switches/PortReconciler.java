package io.vantage.server.switches;

import com.google.common.base.Throwables;
import io.vantage.concurrent.Async;
import io.vantage.concurrent.Repeater;
import io.vantage.concurrent.WarningLimiter;
import io.vantage.model.ConnectPoint;
import io.vantage.model.DatapathId;
import io.vantage.model.Port;
import io.vantage.network.Masters;
import io.vantage.network.NetworkEvent;
import io.vantage.network.names.PortRef;
import io.vantage.network.topology.Topology;
import io.vantage.southbound.SwitchChannel;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the ports of this replica's switches their stored {@linkplain PortSetting settings}. It
 * does so whenever a setting changes, a switch connects or a port returns. Ports for which nothing
 * is stored are left as they are. Thread-safe.
 */
public final class PortReconciler implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PortReconciler.class);

  /** After this time, a failed change is repeated, and a new master takes over. */
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);

  /** What has been sent for a port. Another connection or MAC address means that it may be lost. */
  private record Sent(SwitchChannel channel, Port port, Optional<String> value) {}

  private final Masters masters;
  private final Function<DatapathId, Optional<SwitchChannel>> channels;
  private final SwitchRequests requests;
  private final Queues queues;
  private final ScheduledExecutorService thread = Async.thread("ports");
  private final Repeater soon = new Repeater(thread, Duration.ZERO, this::reconcileOnce);
  private final Repeater later = new Repeater(thread, RETRY_INTERVAL, this::reconcile);
  private final WarningLimiter warnings = new WarningLimiter(LOG, 5, Duration.ofMinutes(10));
  private final List<Tracker> trackers = Stream.of(PortSetting.values()).map(Tracker::new).toList();
  private volatile boolean hasSettings;

  /**
   * Creates the reconciler, which starts at once.
   *
   * @param channels returns this replica's connection to a switch
   */
  public PortReconciler(
      Masters masters,
      Function<DatapathId, Optional<SwitchChannel>> channels,
      SwitchRequests requests,
      Queues queues) {
    this.masters = masters;
    this.channels = channels;
    this.requests = requests;
    this.queues = queues;
    masters
        .view()
        .subscribe((partition, index, event) -> {
          if ((event instanceof NetworkEvent.ConfigurationChanged each
                  && PortSetting.isKey(each.key()))
              || (hasSettings
                  && (event instanceof NetworkEvent.PortChanged
                      || event instanceof NetworkEvent.SwitchChanged))) {
            soon.wake();
          }
        });
    soon.wake();
  }

  private boolean reconcileOnce() {
    if (reconcile()) {
      later.wake();
    }
    return false;
  }

  /** Returns whether there is anything to keep track of. */
  private boolean reconcile() {
    hasSettings = true;
    trackers.forEach(Tracker::reconcile);
    hasSettings = trackers.stream().anyMatch(tracker -> !tracker.tracked.isEmpty());
    return hasSettings;
  }

  /** The state for one kind of setting. */
  private final class Tracker {
    private final PortSetting setting;

    /** The ports that have the setting, and those from which it must still be removed. */
    private final Set<PortRef> tracked = new HashSet<>();

    private final Map<ConnectPoint, Sent> sent = new ConcurrentHashMap<>();

    Tracker(PortSetting setting) {
      this.setting = setting;
    }

    void reconcile() {
      Map<PortRef, String> stored = setting.all(masters.view().configuration());
      Topology topology = masters.view().topology();
      tracked.addAll(stored.keySet());
      Set<ConnectPoint> own = new HashSet<>();
      for (PortRef ref : tracked) {
        Optional<Port> port = ref.resolve(topology).map(topology.ports()::get);
        Optional<SwitchChannel> channel = channelOfMaster(ref.dpid(), topology);
        if (port.isPresent() && channel.isPresent() && own.add(port.get().connectPoint())) {
          Optional<String> value =
              PortRef.allOf(port.get().connectPoint(), topology).stream()
                  .filter(stored::containsKey)
                  .findFirst()
                  .map(stored::get);
          if (setting == PortSetting.DISABLED && value.isPresent() && port.get().up()) {
            sent.remove(port.get().connectPoint()); // Someone else may have brought it up.
          }
          send(new Sent(channel.get(), port.get().withUp(false), value));
        }
      }
      sent.keySet().retainAll(own);
      tracked.removeIf(ref -> !stored.containsKey(ref) && !isAway(ref.dpid(), topology));
    }

    private void send(Sent change) {
      ConnectPoint at = change.port.connectPoint();
      if (!change.equals(sent.put(at, change))) {
        var _ =
            (setting == PortSetting.DISABLED
                    ? requests.enable(change.port, change.value.isEmpty())
                    : queues.set(
                        change.port, PortQueue.parseAll(at.port(), change.value.orElse(""))))
                .whenComplete((done, error) -> {
                  if (error != null) {
                    sent.remove(at, change);
                    warnings.warn(
                        "port {} lacks its stored setting {}: {}",
                        at,
                        setting,
                        Throwables.getRootCause(error).getMessage());
                  }
                });
      }
    }
  }

  private static boolean isAway(DatapathId dpid, Topology topology) {
    return topology.switches().containsKey(dpid) && !topology.switches().get(dpid).connected();
  }

  private Optional<SwitchChannel> channelOfMaster(DatapathId dpid, Topology topology) {
    return masters
        .of(dpid)
        .filter(master -> master.equals(masters.cluster().local()) && !isAway(dpid, topology))
        .flatMap(master -> channels.apply(dpid));
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
