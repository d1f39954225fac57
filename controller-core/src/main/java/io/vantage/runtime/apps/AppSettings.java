package io.vantage.runtime.apps;

import io.vantage.cluster.PartitionId;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkListener;
import io.vantage.network.NetworkView;
import io.vantage.northbound.InvalidSettingException;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Delivers an app's settings to the app whenever they change in the cluster's configuration.
 * Changes are delivered one at a time. Thread-safe.
 */
final class AppSettings<C extends Record> implements NetworkListener {
  final C defaults;
  private final AppRuntime app;
  private final NetworkView view;
  private final AppSettingsReader reader;
  private final Consumer<C> onChange;
  final AtomicBoolean isDeliveryPending = new AtomicBoolean();
  private C current;

  /**
   * Whether the stored settings could be read. This may be false after an upgrade of the app. The
   * app must then keep its flow rules, and not replace them with rules for the default settings.
   */
  volatile boolean readable;

  AppSettings(
      AppRuntime app,
      NetworkView view,
      AppSettingsReader reader,
      C defaults,
      Consumer<C> onChange) {
    this.view = view;
    this.reader = reader;
    this.app = app;
    this.defaults = defaults;
    this.onChange = onChange;
    this.current = defaults;
  }

  @Override
  public void onEvent(PartitionId partition, long index, NetworkEvent event) {
    boolean affectsApp =
        event instanceof NetworkEvent.ConfigurationChanged change
            && change.key().equals(Apps.settingsKey(app.name));
    if (affectsApp && isDeliveryPending.compareAndSet(false, true)) {
      app.thread.execute(() -> {
        isDeliveryPending.set(false);
        apply();
      });
    }
  }

  /**
   * Delivers the settings to the app. If the stored settings cannot be read, the app gets its
   * current settings again.
   */
  void apply() {
    app.callSafely("its settings", this::deliver);
  }

  /**
   * Reads and delivers the settings under one lock, so that older settings never overtake newer
   * ones.
   */
  private synchronized void deliver() {
    readable = false;
    try {
      Map<String, String> stored = view.configuration();
      String text = stored.getOrDefault(Apps.settingsKey(app.name), "{}");
      current = read(text);
      readable = true;
    } finally {
      onChange.accept(current);
    }
  }

  /** Viewers can read an app's failures and its log, so the error must not quote a secret value. */
  private C read(String text) {
    try {
      return reader.read(text, defaults);
    } catch (IllegalArgumentException e) {
      if (!app.isolated) {
        throw e;
      }
      throw withoutValues(e);
    }
  }

  private static IllegalArgumentException withoutValues(IllegalArgumentException error) {
    String what =
        error instanceof InvalidSettingException invalid
            ? "the stored setting " + invalid.path().replaceFirst("(?s)[.\\[].*", "")
            : "a stored setting";
    return new IllegalArgumentException(
        what + " is invalid. 'vantage app list' shows an operator why");
  }
}
