package io.vantage.apps.traffic;

import com.google.auto.service.AutoService;
import io.vantage.northbound.App;
import io.vantage.northbound.InternalApp;
import io.vantage.northbound.InternalContext;
import java.util.List;
import java.util.Optional;

/** Registers {@link TrafficEngineering} as a built-in app, so that it needs no installation. */
@AutoService(App.class)
public final class TrafficEngineeringApp extends TrafficEngineering implements InternalApp {
  public static final String NAME = "traffic-engineering";

  public TrafficEngineeringApp() {
    super(NAME, new Annealing());
  }

  @Override
  public boolean isOrdinary() {
    return true;
  }

  @Override
  public List<String> requires() {
    return List.of("forwarding");
  }

  @Override
  public Optional<Record> defaultSettings() {
    return Optional.of(Settings.DEFAULT);
  }

  @Override
  public void start(InternalContext context) {
    super.start(context);
  }
}
