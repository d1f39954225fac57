package io.vantage.server.rest;

import io.vantage.network.NetworkCommand;
import io.vantage.network.Receipt;
import io.vantage.runtime.Apps;
import io.vantage.seer.elector.SeerSettings;
import io.vantage.server.openapi.Bounds;
import io.vantage.server.openapi.Description;
import io.vantage.server.openapi.Header;
import io.vantage.server.openapi.Route;
import io.vantage.server.openapi.Sent;
import io.vantage.server.openapi.Tagged;
import java.util.List;
import java.util.Optional;

/** Configuration values shared by all replicas, except those that are internal to the cluster. */
@Description("Configuration values that all replicas share.")
record ConfigurationResource(ApiContext backend) {
  private static final String ONE = "configuration/{key}";

  @Description("The new value of a configuration key.")
  @Sent(examples = "{\"value\": \"native\"}")
  private record ConfigurationSent(@Description("The value.") @Bounds(max = 4096) String value) {}

  @Description("A configuration key and its value.")
  private record ConfigurationAnswer(
      @Description("The key.") String key, @Description("The value.") String value) {}

  @Route("GET configuration")
  @Description("Lists the configuration values that all replicas share")
  List<ConfigurationAnswer> listConfiguration() {
    return backend.view().configuration().entrySet().stream()
        .filter(entry -> !backend.hiddenKeys().test(entry.getKey()))
        .map(entry -> new ConfigurationAnswer(entry.getKey(), entry.getValue()))
        .toList();
  }

  @Route("GET " + ONE)
  @Description("Returns a configuration value")
  Tagged<ConfigurationAnswer> getConfiguration(Json.Key key) {
    ConfigurationAnswer entry =
        Problem.find(
            "no configuration key", key.name(), listConfiguration(), ConfigurationAnswer::key);
    return new Tagged<>(ETag.of(entry.value()).text(), entry);
  }

  @Route("PUT " + ONE)
  @Description("Sets a configuration value")
  Receipt putConfiguration(
      Json.Key key, @Header("If-Match") Optional<ETag> version, ConfigurationSent body) {
    requireOpen(key.name());
    if (key.name().equals(SeerSettings.STRATEGY_KEY)) {
      SeerResource.requireStrategy(backend, "value", body.value);
    }
    return change(key.name(), version, Optional.of(body.value));
  }

  @Route("DELETE " + ONE)
  @Description("Removes a configuration value")
  Receipt removeConfiguration(Json.Key key, @Header("If-Match") Optional<ETag> version) {
    requireOpen(key.name());
    getConfiguration(key);
    return change(key.name(), version, Optional.empty());
  }

  /** Fails if clients may not change a key. */
  private void requireOpen(String key) {
    if (backend.hiddenKeys().test(key)) {
      throw Problem.conflict(key + " is internal to the cluster");
    } else if (key.startsWith(Apps.KEY_PREFIX)) {
      throw Problem.conflict(key + " belongs to an app; change it through the apps API");
    }
  }

  private Receipt change(String key, Optional<ETag> version, Optional<String> wanted) {
    Optional<String> now = Optional.ofNullable(backend.view().configuration().get(key));
    if (version.isPresent()) {
      String before = version.get().require(key, now);
      return backend.commit(new NetworkCommand.ReplaceConfiguration(key, before, wanted));
    }
    return backend.commit(
        wanted.isPresent()
            ? new NetworkCommand.SetConfiguration(key, wanted.get())
            : new NetworkCommand.RemoveConfiguration(key));
  }
}
