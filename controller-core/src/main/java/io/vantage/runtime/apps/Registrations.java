package io.vantage.runtime.apps;

import com.google.common.collect.Maps;
import io.vantage.model.packet.PacketIn;
import io.vantage.network.NetworkView;
import io.vantage.northbound.InternalContext;
import io.vantage.northbound.PacketHandler;
import io.vantage.northbound.PacketKind;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;

/**
 * Holds what one app instance has registered, so that all of it ends when the app stops.
 * Thread-safe.
 */
final class Registrations {
  final Map<PacketKind, List<PacketHandler>> handlers =
      Maps.immutableEnumMap(
          Maps.toMap(List.of(PacketKind.values()), kind -> new CopyOnWriteArrayList<>()));

  final List<PacketFilter> closedFilters = new CopyOnWriteArrayList<>();
  final List<AppOperation> operations = new CopyOnWriteArrayList<>();
  final List<Runnable> stopTasks = new CopyOnWriteArrayList<>();

  final List<BooleanSupplier> workReports = new CopyOnWriteArrayList<>();

  private final Set<NetworkView.Subscription> subscriptions = ConcurrentHashMap.newKeySet();

  private volatile boolean closed;

  boolean isClosed() {
    return closed;
  }

  List<PacketHandler> handlersFor(PacketIn packet) {
    return handlers.get(PacketKind.of(packet));
  }

  NetworkView.Subscription track(NetworkView.Subscription subscription) {
    NetworkView.Subscription tracked =
        () -> {
          subscription.close();
          subscriptions.remove(subscription);
        };
    subscriptions.add(subscription);
    // Checked last, so that either this method or close() closes the subscription.
    if (closed) {
      tracked.close();
    }
    return tracked;
  }

  /**
   * Runs the tasks that the app has registered with {@link InternalContext#onStop}, and then
   * forgets them.
   */
  void runStopTasks() {
    List<Runnable> tasks = List.copyOf(stopTasks);
    stopTasks.clear();
    tasks.forEach(Runnable::run);
  }

  /**
   * Removes the handlers and closes the subscriptions. A subscription that is added later is closed
   * at once.
   */
  void close() {
    closed = true;
    handlers.values().forEach(List::clear);
    workReports.clear();
    operations.clear();
    subscriptions.forEach(NetworkView.Subscription::close);
    subscriptions.clear();
  }
}
