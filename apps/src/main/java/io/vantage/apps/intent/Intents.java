package io.vantage.apps.intent;

import com.google.auto.service.AutoService;
import io.vantage.northbound.App;
import io.vantage.northbound.AppContext;

/**
 * Maintains intents. The replica that leads the cluster compiles them into rules, and compiles them
 * again whenever the network changes. The instances on other replicas only wait to become leader.
 */
@AutoService(App.class)
public final class Intents implements App {
  /** Name of the map of intents, by the ids that their owners have chosen. */
  public static final String MAP = "intents";

  /** Name of the map of their status; see {@link IntentStatus}. */
  public static final String STATUS_MAP = "status";

  /** Name of the counter that provides the numbers of intents. */
  public static final String NUMBERS = "numbers";

  @Override
  public String name() {
    return Intent.OWNER;
  }

  @Override
  public void start(AppContext context) {
    new IntentWorker(context).start();
  }
}
