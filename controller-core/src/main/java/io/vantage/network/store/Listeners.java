package io.vantage.network.store;

import io.vantage.network.AppliedBatch;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkListener;
import io.vantage.network.NetworkView;
import java.util.List;
import java.util.ListIterator;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The subscribers to network events. An exception in one listener is logged, and does not affect
 * the others. Thread-safe.
 */
final class Listeners {
  private static final Logger log = LoggerFactory.getLogger(Listeners.class);

  private final CopyOnWriteArrayList<NetworkListener> all = new CopyOnWriteArrayList<>();

  NetworkView.Subscription add(NetworkListener listener) {
    all.add(listener);
    return () -> all.remove(listener);
  }

  void publish(AppliedBatch batch) {
    List<NetworkEvent> events = batch.events();
    for (NetworkListener listener : all) {
      ListIterator<NetworkEvent> rest = events.listIterator();
      while (rest.hasNext()) {
        try {
          listener.onEvents(batch, rest);
        } catch (RuntimeException | LinkageError | AssertionError | StackOverflowError e) {
          log.error(
              "{}: listener failed on {} at index {}",
              batch.partition(),
              events.get(rest.previousIndex()),
              batch.index(),
              e);
        }
      }
    }
  }
}
