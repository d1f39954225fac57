package io.vantage.openflow.connection;

import io.vantage.southbound.SwitchError;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Remembers who wants to know if a switch refuses a message that has no reply. Thread-safe. */
final class ErrorHandlers {
  private static final int CAPACITY = 8192;

  /** The handlers by transaction ID, oldest first. */
  private final Map<Integer, Consumer<SwitchError>> handlers = new LinkedHashMap<>();

  synchronized void put(int xid, Consumer<SwitchError> handler) {
    handlers.put(xid, handler);
    if (handlers.size() > CAPACITY) {
      handlers.remove(handlers.keySet().iterator().next());
    }
  }

  synchronized Optional<Consumer<SwitchError>> take(int xid) {
    return Optional.ofNullable(handlers.remove(xid));
  }

  /** Forgets the messages before an answered one, because the switch has accepted them. */
  synchronized void forgetBefore(int answeredXid) {
    Iterator<Integer> oldest = handlers.keySet().iterator();
    while (oldest.hasNext() && answeredXid - oldest.next() > 0) {
      oldest.remove();
    }
  }
}
