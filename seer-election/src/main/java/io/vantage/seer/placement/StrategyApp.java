package io.vantage.seer.placement;

import io.vantage.northbound.App;
import io.vantage.northbound.AppContext;

/**
 * A strategy of your own. It is built, installed and upgraded like any app, and selected by its
 * {@link #name}. It is called on the app's thread, one call at a time, while it is selected and its
 * replica is the elector, or on every replica if it {@link #learns}.
 *
 * <p>Leaders stay where they are if it throws, names a replica that is not in the cluster, or needs
 * more than 100 ms for a round of calls. Its moves obey the same limits as those of every strategy.
 */
public interface StrategyApp extends App, Strategy {
  /** Does nothing by default. Override it to use settings or shared state. */
  @Override
  default void start(AppContext context) {}
}
