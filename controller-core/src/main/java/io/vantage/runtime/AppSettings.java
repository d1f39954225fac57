package io.vantage.runtime;

import io.vantage.cluster.PartitionId;
import io.vantage.network.NetworkEvent;
import io.vantage.network.NetworkListener;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * The settings of an app, which follow the configuration that the cluster shares. Thread-safe;
 * changes are delivered one at a time.
 */
final class AppSettings<C extends Record> implements NetworkListener {
  final C defaults;
  private final AppRuntime app;
  private final Consumer<C> onChange;
  private final AtomicBoolean changed = new AtomicBoolean();
  private C current;

  /**
   * False while the app cannot read its stored settings, for example after an upgrade. It must not
   * replace its rules by those that follow from its defaults.
   */
  volatile boolean readable;

  AppSettings(AppRuntime app, C defaults, Consumer<C> onChange) {
    this.app = app;
    this.defaults = defaults;
    this.onChange = onChange;
    this.current = defaults;
  }

  @Override
  public void onEvent(PartitionId partition, long index, NetworkEvent event) {
    boolean ours =
        event instanceof NetworkEvent.ConfigurationChanged setting
                && setting.key().equals(Apps.settingsKey(app.name))
            || event instanceof NetworkEvent.PartitionRestored;
    if (ours && changed.compareAndSet(false, true)) {
      app.thread.execute(
          () -> {
            changed.set(false);
            apply();
          });
    }
  }

  /** Delivers the settings to the app. If they cannot be read, it keeps its current ones. */
  void apply() {
    app.guarded("its settings", this::deliver);
  }

  /** Reads the newest settings under the lock, so that no call delivers older ones than before. */
  private synchronized void deliver() {
    readable = false;
    try {
      Map<String, String> stored = app.dispatcher.view.configuration();
      String text = stored.getOrDefault(Apps.settingsKey(app.name), "{}");
      current = app.dispatcher.settings.read(text, defaults);
      readable = true;
    } finally {
      onChange.accept(current);
    }
  }
}
