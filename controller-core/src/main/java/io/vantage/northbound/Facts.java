package io.vantage.northbound;

import com.google.common.base.Suppliers;
import io.vantage.network.FactStore;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkView;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * The facts of one type that any app has {@linkplain FactPublisher published}. While one of them
 * cannot be read, the rules that have them as an input stay as they are. Thread-safe.
 */
public final class Facts<F extends Record> implements Input {
  private final NetworkView view;
  private final Class<F> type;
  private volatile Supplier<Set<F>> current;
  private volatile Supplier<Boolean> isIncomplete;

  /** Starts to follow the facts, until the app stops. */
  public Facts(InternalContext context, Class<F> type) {
    this.view = context.network();
    this.type = type;
    context.onEvent((partition, index, event) -> {
      if (isChangedBy(event)) {
        forget();
      }
    });
    forget();
  }

  private void forget() {
    current = Suppliers.memoize(() -> FactStore.read(view, type).keySet());
    isIncomplete = Suppliers.memoize(() -> !FactStore.unreadable(view, type).isEmpty());
  }

  private boolean isChangedBy(NetworkEvent event) {
    return FactStore.isChangedBy(event, type);
  }

  /** Returns the facts as applied on this replica. It is cheap enough for each packet. */
  public Set<F> all() {
    return current.get();
  }

  @Override
  public void watch(InternalContext context, Recomputation rules) {
    affecting((fact, all) -> all.request()).watch(context, rules);
  }

  /**
   * Returns these facts as an input of which each affects only some rules, such as those of one
   * host.
   */
  public Input affecting(BiConsumer<F, Recomputation> scope) {
    Input changes =
        Input.events((event, rules) -> {
          if (isChangedBy(event)) {
            FactStore.changedBy(event, type)
                .ifPresentOrElse(fact -> scope.accept(fact, rules), rules::request);
          }
        });
    return (context, rules) -> {
      rules.holdWhile(() -> isIncomplete.get());
      changes.watch(context, rules);
    };
  }
}
