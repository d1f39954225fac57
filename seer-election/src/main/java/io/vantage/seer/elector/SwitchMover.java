package io.vantage.seer.elector;

import io.vantage.model.DatapathId;
import io.vantage.network.NetworkCommand;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkView;
import io.vantage.seer.placement.Placement;
import io.vantage.seer.placement.Reassignment;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves switches between partitions for SEER, one at a time. It records when each switch has moved,
 * whoever has moved it. Thread-safe.
 */
public final class SwitchMover {
  private static final Logger LOG = LoggerFactory.getLogger(SwitchMover.class);

  private final NetworkView view;
  private final Predicate<DatapathId> isRegional;
  private final Function<NetworkCommand, CompletableFuture<?>> submit;
  private final Map<DatapathId, Double> movedAt = new ConcurrentHashMap<>();

  /**
   * Creates the mover.
   *
   * @param isRegional selects the switches whose partition is chosen by distance. Others never
   *     move.
   */
  public SwitchMover(
      NetworkView view,
      Predicate<DatapathId> isRegional,
      Function<NetworkCommand, CompletableFuture<?>> submit) {
    this.view = view;
    this.isRegional = isRegional;
    this.submit = submit;
  }

  void start() {
    var _ =
        view.subscribe((partition, index, event) -> {
          if (event instanceof NetworkEvent.MoveEnded ended) {
            movedAt.put(ended.move().dpid(), Seer.nowMillis());
          }
        });
  }

  /** Asks the placement for a switch to move, and starts that move. */
  void moveNext(Placement placement) {
    double now = Seer.nowMillis();
    movedAt.keySet().retainAll(view.assignments().keySet());
    if (view.moves().isEmpty()) {
      placement
          .reassign(dpid ->
              isRegional.test(dpid)
                  ? now - movedAt.getOrDefault(dpid, Double.NEGATIVE_INFINITY)
                  : Double.NaN)
          .ifPresent(this::move);
    }
  }

  private void move(Reassignment move) {
    movedAt.put(move.dpid(), Seer.nowMillis());
    LOG.info("SEER: switch {} to {}: {}", move.dpid(), move.to(), move.reason());
    var _ =
        submit
            .apply(new NetworkCommand.BeginMove(move.dpid(), move.to()))
            .whenComplete((done, error) -> {
              if (error != null) {
                LOG.info("SEER: switch {} was not moved: {}", move.dpid(), error.toString());
              }
            });
  }
}
