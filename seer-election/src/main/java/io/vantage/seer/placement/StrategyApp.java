package io.vantage.seer.placement;

import io.vantage.annotation.PublicApi;
import io.vantage.northbound.App;
import io.vantage.northbound.AppContext;

/**
 * A custom strategy for leader placement. It is built, installed and upgraded like any app, and
 * selected by its {@link #name}. While it is selected, it is called on the app's thread, one call
 * at a time. It runs only on the elector (the leader of the system partition), unless {@link
 * #learns} returns true. Then it runs on every replica.
 *
 * <p>Leaders stay where they are if the strategy throws, names a replica that is not in the
 * cluster, or needs more than 100 ms for a round of calls. Its transfers obey the same limits as
 * those of every strategy.
 */
@PublicApi
public interface StrategyApp extends App, Strategy {
  /** Does nothing by default. Override it to use settings or shared state. */
  @Override
  default void start(AppContext context) {}
}
