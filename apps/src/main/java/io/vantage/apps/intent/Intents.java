package io.vantage.apps.intent;

import com.google.auto.service.AutoService;
import io.vantage.northbound.App;
import io.vantage.northbound.InternalApp;
import io.vantage.northbound.InternalContext;

/**
 * Maintains intents, which describe traffic that the network should carry (see {@link Intent}). The
 * replica that leads the system partition compiles them into rules, and compiles them again
 * whenever the network changes. On the other replicas, the app does nothing until their replica
 * becomes that leader.
 */
@AutoService(App.class)
public final class Intents implements InternalApp {
  /** The name of the map of intents. Its keys are the IDs that users have chosen. */
  public static final String MAP = "intents";

  /** The name of the map that holds the {@link IntentStatus} of each intent. */
  public static final String STATUS_MAP = "status";

  /**
   * The name of the counter that gives each new intent a unique {@linkplain IntentId serial
   * number}.
   */
  public static final String NUMBERS = "numbers";

  @Override
  public String name() {
    return Intent.OWNER;
  }

  @Override
  public String description() {
    return "Maintains paths with constraints and backups.";
  }

  @Override
  public void start(InternalContext context) {
    new IntentWorker(context).start();
  }
}
