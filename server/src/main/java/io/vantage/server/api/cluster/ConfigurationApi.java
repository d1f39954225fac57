package io.vantage.server.api.cluster;

import io.vantage.server.api.Commit;
import io.vantage.server.api.ETag;
import io.vantage.server.api.Key;
import io.vantage.server.api.schema.Body;
import io.vantage.server.api.schema.Bounds;
import io.vantage.server.api.schema.Description;
import io.vantage.server.api.schema.Header;
import io.vantage.server.api.schema.RequestBody;
import io.vantage.server.api.schema.Route;
import io.vantage.server.api.schema.Tagged;
import java.util.List;
import java.util.Optional;

/** Reads and changes the shared configuration, except the keys that the cluster uses internally. */
@Description("Configuration values that all replicas share.")
public interface ConfigurationApi {
  @Description("The new value of a configuration key.")
  @RequestBody(examples = "{\"value\": \"native\"}")
  record ConfigurationRequest(@Description("The value.") @Bounds(max = 4096) String value) {}

  @Description("A configuration key and its value.")
  record ConfigurationResponse(
      @Description("The key.") String key, @Description("The value.") String value) {}

  @Route("GET configuration")
  @Description("Lists the configuration values that all replicas share")
  List<ConfigurationResponse> listConfiguration();

  @Route("GET configuration/{key}")
  @Description("Returns a configuration value")
  Tagged<ConfigurationResponse> getConfiguration(Key key);

  @Route("PUT configuration/{key}")
  @Description("Sets a configuration value")
  Commit putConfiguration(
      Key key, @Header("If-Match") Optional<ETag> version, @Body ConfigurationRequest value);

  @Route("DELETE configuration/{key}")
  @Description("Removes a configuration value")
  Commit removeConfiguration(Key key, @Header("If-Match") Optional<ETag> version);
}
